// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.port.LocalRoutes;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.jspecify.annotations.Nullable;

/** Routes for which a test decides whether they are behind, and what the metadata answers. */
public final class LaggingRoutes extends LocalRoutes {

    public volatile boolean hasAllFilters = true;
    public volatile long run = NO_RUN;
    public volatile boolean haveRunsEnded;
    /** If not null, all other clients are assumed. */
    public volatile @Nullable ClientId onlyListed;

    volatile Supplier<CompletionStage<Boolean>> catchUp = () -> CompletableFuture.completedStage(true);

    final CompletableFuture<Void> metadataReturns = new CompletableFuture<>();
    private final RouteTable known;

    public LaggingRoutes(RouteTable known) {
        this.known = known;
    }

    void cutOff() {
        hasAllFilters = false;
        catchUp = () -> CompletableFuture.completedStage(false);
    }

    @Override
    public boolean canBeBehind() {
        return true;
    }

    @Override
    public boolean hasAllFilters() {
        return hasAllFilters;
    }

    @Override
    public CompletionStage<Boolean> catchUp() {
        return catchUp.get();
    }

    @Override
    public CompletionStage<Void> requireLatest() {
        return catchUp().thenCompose(hasAll -> hasAll ? CompletableFuture.completedStage(null) : metadataReturns);
    }

    @Override
    public CompletionStage<Void> knownToAll() {
        return requireLatest();
    }

    @Override
    public boolean knows(ClientId client) {
        return onlyListed == null;
    }

    @Override
    public boolean lists(ClientId client) {
        return client.equals(onlyListed);
    }

    @Override
    public long run() {
        return run;
    }

    @Override
    public CompletionStage<Boolean> hasEnded(String node, long asked) {
        return CompletableFuture.completedStage(haveRunsEnded);
    }

    @Override
    public CompletionStage<Void> add(TopicFilter filter) {
        return known.add(filter);
    }

    @Override
    public void remove(TopicFilter filter) {
        known.remove(filter);
    }

    @Override
    public void match(TopicName topic, Consumer<TopicFilter> found) {
        known.match(topic, found);
    }

    @Override
    public boolean mayHave(TopicFilter filter) {
        return true;
    }

    @Override
    public boolean hasPeer(ClientId client) {
        return onlyListed != null || known.hasPeer(client);
    }

    @Override
    public void others(TopicFilter filter, Consumer<String> node) {
        known.others(filter, node);
    }

    @Override
    public void others(ClientId client, Consumer<String> node) {
        known.others(client, node);
    }

    @Override
    public void listen(RouteTable.RouteListener listener) {
        known.listen(listener);
    }
}
