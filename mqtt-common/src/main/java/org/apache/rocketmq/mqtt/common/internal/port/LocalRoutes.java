// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;

/** The base of a table that exists only in this process. It is no copy, so it knows each route and is never behind. */
public abstract class LocalRoutes implements RouteTable {

    private static final long ONLY_RUN = 1;

    @Override
    public void removeForGood(TopicFilter filter) {
        remove(filter);
    }

    @Override
    public RouteTable ofSession(Claim claim) {
        return this;
    }

    @Override
    public CompletionStage<Void> afterReplacement() {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public boolean hasSummaries() {
        return false;
    }

    @Override
    public boolean knows(TopicName topic) {
        return true;
    }

    @Override
    public boolean knows(TopicFilter filter) {
        return true;
    }

    @Override
    public boolean knows(ClientId client) {
        return true;
    }

    @Override
    public boolean matchIfKnown(TopicName topic, Consumer<TopicFilter> found) {
        match(topic, found);
        return true;
    }

    @Override
    public boolean lists(ClientId client) {
        return hasPeer(client);
    }

    @Override
    public CompletionStage<Boolean> catchUp() {
        return CompletableFuture.completedStage(true);
    }

    @Override
    public CompletionStage<Void> requireLatest() {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> knownToAll() {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void othersOfUnlisted(Consumer<String> node) {}

    @Override
    public boolean canBeBehind() {
        return false;
    }

    @Override
    public boolean hasAllFilters() {
        return true;
    }

    @Override
    public long run() {
        return ONLY_RUN;
    }

    @Override
    public CompletionStage<Boolean> hasEnded(String node, long run) {
        return CompletableFuture.completedStage(run != ONLY_RUN);
    }

    @Override
    public void keepFiltersWhile(Predicate<String> mayServeClients) {}
}
