// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.AdminApi;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.jspecify.annotations.Nullable;

/** Publishes delayed messages with MQTT and over HTTP by turns, cancels some, and subscribes to all. */
final class DelayedLoad implements FeatureLoad {
    static final int LONGEST_SECONDS = 10;

    private static final int RETRY_MILLIS = 1_000;

    /** After the end of a lease, another gateway has to take the messages over. */
    private static final long CALM_NANOS = Scene.LEASE.plusSeconds(5).toNanos();

    private final Scene scene;
    private final RovingClients clients;
    private final List<AdminApi> apis;
    private final String topic = Options.newPrefix("delayed");
    private final DelayedChecker checker;
    private final RovingClient publisher;
    private volatile boolean closed;

    DelayedLoad(Scene scene, RovingClients clients, List<AdminApi> apis) {
        this.scene = scene;
        this.clients = clients;
        this.apis = apis;
        this.checker = new DelayedChecker((from, to) -> scene.hadFault(from - CALM_NANOS, to));
        this.publisher = new Publisher();
    }

    @Override
    public void start() {
        clients.addAndAwait(new Subscriber(), publisher);
        publisher.keepMoving();
    }

    @Override
    public void send(long index) {
        int seconds = scene.between(1, LONGEST_SECONDS);
        if (index % 2 == 0) {
            publisher.mqtt.publish(
                    () -> new Publish(
                            "$delayed/" + seconds + "/" + topic, 2, false, stamp(index, seconds), Stamp.BYTES),
                    1);
        } else {
            post(stamp(index, seconds), seconds, 0);
        }
    }

    private Stamp stamp(long index, int seconds) {
        Stamp stamp = new Stamp(0, 0, index, System.nanoTime());
        checker.sent(index, seconds, stamp.dueNanos());
        return stamp;
    }

    /** Repeats the request at one gateway after another. */
    private void post(Stamp stamp, int seconds, int failures) {
        long number = stamp.sequence();
        ByteBuf payload = Unpooled.buffer(Stamp.BYTES);
        stamp.write(payload);
        String path = "/publish?qos=2&delaySeconds=" + seconds + "&topic=" + topic;
        var _ = apis.get((int) ((number / 2 + failures) % apis.size()))
                .send("POST", path, ByteBufUtil.getBytes(payload), "Idempotency-Key", "delayed-" + number)
                .whenComplete((answer, fault) -> {
                    int status = log("posted", number, answer, fault);
                    if (status == 200) {
                        checker.answered(number, true, System.nanoTime());
                        // an earlier request may still arrive, and would add a cancelled message again
                        if (failures == 0 && number % 4 == 1) {
                            scene.later(0, () -> cancelLater(stamp, seconds, answer.body()));
                        }
                    } else if (status >= 400 && status < 500 && status != 429) {
                        checker.answered(number, false, System.nanoTime());
                        scene.violations.add("delayed message " + number + " was refused: " + answer.body());
                    } else if (!closed) {
                        CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS)
                                .execute(() -> post(stamp, seconds, failures + 1));
                    }
                });
    }

    /** At any time, or about when the gateway publishes the message. */
    private void cancelLater(Stamp stamp, int seconds, String published) {
        String id = String.valueOf(AdminApi.fields(published).get("id"));
        int millis = seconds * 1_000;
        int afterSending = scene.between(0, 1) == 0 ? scene.between(0, millis) : millis + scene.between(-50, 50);
        long passed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - stamp.dueNanos());
        scene.later(afterSending - passed, () -> cancel(stamp.sequence(), id));
    }

    private void cancel(long number, String id) {
        checker.cancelling(number);
        var _ = apis.get(scene.between(0, apis.size() - 1))
                .send("DELETE", "/delayed/" + id, new byte[0])
                .whenComplete((answer, fault) -> checker.cancelled(
                        number,
                        switch (log("cancelled", number, answer, fault)) {
                            case 200 -> DelayedChecker.Cancel.DONE;
                            case 404 -> DelayedChecker.Cancel.TOO_LATE;
                            default -> DelayedChecker.Cancel.UNKNOWN;
                        }));
    }

    /** @return the status of the answer; 0 if there is none */
    private int log(String event, long number, @Nullable HttpResponse<String> answer, @Nullable Throwable fault) {
        if (!closed) {
            scene.log.event(
                    event, "delayed", number, "answer", answer == null ? String.valueOf(fault) : answer.toString());
        }
        return answer == null ? 0 : answer.statusCode();
    }

    @Override
    public FeatureChecker checker() {
        return checker;
    }

    @Override
    public void describe(Report report) {
        report.latency("lateness of delayed messages outside faults", checker.lateness());
    }

    @Override
    public void close() {
        closed = true;
    }

    private final class Publisher extends RovingClient {
        Publisher() {
            super(scene, "delayed-publisher", false, Version.BOTH);
        }

        @Override
        public void acknowledged(Publish message) {
            checker.answered(message.stamp().sequence(), true, System.nanoTime());
        }

        @Override
        public void withdrawn(Publish message, String reason) {
            checker.answered(message.stamp().sequence(), false, System.nanoTime());
            log("withdrawn", "reason", reason);
        }
    }

    private final class Subscriber extends RovingClient {
        Subscriber() {
            super(scene, "delayed-subscriber", false, Version.BOTH);
            subscribe(topic, 2);
        }

        @Override
        public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
            Stamp stamp = stampOf(payload);
            if (qos != 2) {
                violated("a message of QoS " + qos + " (expected: QoS 2)");
            } else if (stamp != null) {
                checker.arrived(stamp.sequence(), System.nanoTime());
            }
        }
    }
}
