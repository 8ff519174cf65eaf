// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.compat;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.Sessions;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.jspecify.annotations.Nullable;

/**
 * Completes the store of sessions of a plug-in. It knows no users, tells no node of a claim, and stores each session as
 * a whole. Its connections cannot move, and its wills are not delayed by a drain.
 */
public class PluginSessions implements Sessions {
    private final SessionStore store;

    protected PluginSessions(SessionStore store) {
        this.store = store;
    }

    public static Sessions complete(SessionStore store) {
        return store instanceof Sessions own ? own : new PluginSessions(store);
    }

    @Override
    public CompletionStage<Answer> claim(
            ClaimRequest request, Person holder, long approvedEpoch, BooleanSupplier isWanted) {
        return claim(request).thenApply(Granted::new);
    }

    @Override
    public CompletionStage<Claimed> claimForOperator(ClaimRequest request) {
        return claim(request);
    }

    @Override
    public boolean announcesClaims() {
        return false;
    }

    @Override
    public CompletionStage<Void> claimsKnownToAll() {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public Pack newPack() {
        return this::writeTaken;
    }

    @Override
    public boolean keepsLateEnds() {
        return false;
    }

    @Override
    public CompletionStage<Optional<List<SessionChange>>> findLateEnd(Claim fenced) {
        return CompletableFuture.completedStage(Optional.empty());
    }

    @Override
    public boolean storesParts() {
        return false;
    }

    @Override
    public boolean keepsRoutes(Collection<TopicFilter> filters) {
        return false;
    }

    @Override
    public boolean delaysWills() {
        return false;
    }

    @Override
    public CompletionStage<Void> delayWill(Claim claim, Duration delay) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public boolean canPark() {
        return false;
    }

    @Override
    public CompletionStage<Void> park(Claim claim, List<SessionChange> last, Payload seal, Duration patience) {
        return refuseParking();
    }

    @Override
    public CompletionStage<Claimed> unpark(Claim parked, Payload seal) {
        return refuseParking();
    }

    private static <T> CompletionStage<T> refuseParking() {
        return Stages.failed(GatewayException.Category.REFUSED, "the store parks no sessions");
    }

    @Override
    public CompletionStage<Claimed> claim(ClientId client, boolean clean, @Nullable Will will) {
        return store.claim(client, clean, will);
    }

    @Override
    public CompletionStage<Claimed> claim(ClaimRequest request) {
        return store.claim(request);
    }

    @Override
    public CompletionStage<Void> write(Claim claim, List<SessionChange> changes) {
        return store.write(claim, changes);
    }

    @Override
    public CompletionStage<Set<Integer>> writeTaken(Claim claim, List<SessionChange> changes) {
        return store.writeTaken(claim, changes);
    }

    @Override
    public boolean storesSentAhead() {
        return store.storesSentAhead();
    }

    @Override
    public boolean storesKnownEntries() {
        return store.storesKnownEntries();
    }

    @Override
    public CompletionStage<Void> release(Claim claim, List<SessionChange> last) {
        return store.release(claim, last);
    }

    @Override
    public CompletionStage<Optional<DueWill>> end(Claim claim, List<SessionChange> last) {
        return store.end(claim, last);
    }

    @Override
    public void onLoss(Runnable listener) {
        store.onLoss(listener);
    }
}
