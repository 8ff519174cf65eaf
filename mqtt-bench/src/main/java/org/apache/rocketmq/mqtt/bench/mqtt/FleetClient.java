// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * One client of a {@link ClientFleet}. It knows whether it is connected and subscribed, why not, and whether it is
 * leaving; subclasses handle the messages. Told by a thread of its client; any thread may call it.
 */
public abstract class FleetClient<C extends SessionClient> implements SessionClient.Listener {

    public final String id;
    private final Set<String> ungranted = ConcurrentHashMap.newKeySet();
    private @Nullable C mqtt;
    private volatile boolean wasAccepted;

    // valid from one call of connect to the next
    volatile Runnable onAnswer = () -> {};
    volatile String failure = "no answer";
    volatile boolean leaving;
    private volatile boolean accepted;
    private volatile boolean ready;
    private volatile boolean answered;

    protected FleetClient(String id) {
        this.id = id;
    }

    /** To be called first, with a client that has this as its listener. */
    public final void use(C client) {
        mqtt = client;
    }

    public final C mqtt() {
        return Objects.requireNonNull(mqtt, id);
    }

    public final void subscribe(String filter, int qos) {
        ungranted.add(filter);
        mqtt().subscribe(filter, qos);
    }

    /** Connects, and tries again after each failure until it leaves. */
    public void connect() {
        accepted = false;
        ready = false;
        answered = false;
        leaving = false;
        mqtt().connect();
    }

    public final CompletableFuture<Void> disconnect() {
        leaving = true;
        return mqtt().disconnect();
    }

    /** Whether it has had a CONNACK and all SUBACKs since {@link #connect}. */
    public final boolean isReady() {
        return ready;
    }

    protected final boolean isLeaving() {
        return leaving;
    }

    /** Ever; in {@link #onConnected}, before this connection. */
    protected final boolean wasAccepted() {
        return wasAccepted;
    }

    /** The filters whose SUBACK has not come. */
    protected final Set<String> ungranted() {
        return ungranted;
    }

    /** It will not become ready, so its fleet need not wait for it. */
    protected final void giveUp(String reason) {
        failure = reason;
        answer(false);
    }

    private void answer(boolean isReady) {
        if (!answered) {
            ready = isReady;
            answered = true;
            onAnswer.run();
        }
    }

    private void answerIfReady() {
        if (accepted && ungranted.isEmpty()) {
            answer(true);
        }
    }

    @Override
    public final void connected(boolean sessionPresent) {
        onConnected(sessionPresent);
        wasAccepted = true;
        accepted = true;
        answerIfReady();
    }

    @Override
    public final void subscribed(String filter, int granted) {
        ungranted.remove(filter);
        onSubscribed(filter, granted);
        answerIfReady();
    }

    @Override
    public final void failed(String reason) {
        failure = reason;
        onFailed(reason);
    }

    protected void onConnected(boolean sessionPresent) {}

    protected void onSubscribed(String filter, int granted) {}

    protected void onFailed(String reason) {}
}
