// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.FleetClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MobileLink;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.jspecify.annotations.Nullable;

/** The MQTT client of one device, which tells the checkers what it sees. Its event loop owns it. */
final class Device extends FleetClient<MqttClient> {
    static final String REPORTS = "up";
    static final String WILLS = "gone";
    static final String WRONG_SESSION = "connections with a wrong Session Present";
    static final int MESSAGE_BYTES = 100;

    private static final int KEEP_ALIVE_SECONDS = 60;
    private static final int WINDOW = 10;

    /** The devices of a killed node return within this time. */
    private static final int RETRY_MILLIS = 10_000;

    final DeviceType type;

    private final EventLoop loop;
    private final Checks checks;
    private final Rollout rollout;
    private final MqttServers servers;
    private final boolean mqtt5;
    private final int bytesPerSecond;
    private final int reportFlow;

    // valid for session
    private final Set<Stamp> inFlight = new HashSet<>();
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private int dueReports;
    private @Nullable Stamp retainedImage;
    private @Nullable Runnable afterReconnect;
    private @Nullable MobileLink brokenLink;
    private boolean subscribed;

    // valid for connection
    private ConnectionChecker.@Nullable Attempt attempt;
    private @Nullable MobileLink link;
    private int node;
    private long connectedNanos;

    /** It is connected, and all its packets reach the server. Any thread may read this. */
    private volatile boolean healthy;

    Device(int number, SplittableRandom random, MqttServers servers, Checks checks, Rollout rollout) {
        super(DeviceType.of(number).clientId(number));
        this.checks = checks;
        this.rollout = rollout;
        this.servers = servers;
        type = DeviceType.of(number);
        loop = servers.loop(number);
        mqtt5 = random.nextBoolean();
        bytesPerSecond = type == DeviceType.CAR ? random.nextInt(8_000, 16_001) : 0;
        reportFlow = checks.messages().addFlow(id, type.topic(id, REPORTS), type.qos);
        checks.messages().expect(MessageChecker.BACKEND, reportFlow);
        use(new MqttClient(servers, number, () -> node = random.nextInt(servers.size()), this::newConnect, WINDOW, this)
                .over(() -> link = new MobileLink(bytesPerSecond))
                .retryingAfter(() -> random.nextInt(RETRY_MILLIS))
                .lettingTheServerClose());
    }

    private Connect newConnect() {
        attempt = checks.connections().attempt(id, checks.crashes().linkTo(node));
        Publish will = new Publish(type.topic(id, WILLS), 1, false, attempt.will, Stamp.BYTES);
        Connect connect = servers.connect(id, KEEP_ALIVE_SECONDS, type == DeviceType.PLUG)
                .withWill(will)
                .mqtt5(mqtt5 ? checks.receiveMaximum() : 0);
        event(attempt + " to server " + (node + 1) + " with MQTT " + connect.version()
                + (bytesPerSecond > 0 ? " at " + bytesPerSecond + " B/s" : ""));
        return connect;
    }

    /** Runs a task on the event loop. Any thread may call this. */
    void after(double seconds, Runnable task) {
        loop.schedule(task, (long) (seconds * 1_000), TimeUnit.MILLISECONDS).addListener(done -> {
            if (!done.isSuccess() && !done.isCancelled()) {
                checks.history()
                        .finding(id, "errors of the load program", done.cause().toString());
            }
        });
    }

    /** Completes on the event loop when the first subscriptions are answered. */
    CompletableFuture<Void> ready() {
        return ready;
    }

    boolean isHealthy() {
        return healthy;
    }

    /** A clean session has no subscriptions from the end of a connection to its next SUBACK. */
    boolean isSubscribed() {
        return subscribed;
    }

    /** Whether it is connected, and waits for no acknowledgement. */
    boolean isIdle() {
        return healthy && dueReports == 0 && inFlight.isEmpty();
    }

    void subscribe(String filter) {
        subscribe(filter, type.qos);
    }

    void fetch(Publish image) {
        event("subscribes to " + image.topic());
        retainedImage = image.stamp();
        subscribe(image.topic());
    }

    /** Publishes a message, now or on the next connection. */
    void report() {
        dueReports++;
        sendReports();
    }

    private void sendReports() {
        mqtt().publish(this::nextReport, dueReports);
    }

    private Publish nextReport() {
        dueReports--;
        Publish message = checks.messages().next(reportFlow, MESSAGE_BYTES, false);
        inFlight.add(message.stamp());
        return message;
    }

    void sleep() {
        healthy = false;
        event("sends DISCONNECT");
        checks.connections().leaving(Objects.requireNonNull(attempt));
        var _ = disconnect();
    }

    /** One direction fails, and the device does not notice it yet. */
    void breakLink(boolean input) {
        ConnectionChecker.Attempt broken = Objects.requireNonNull(attempt);
        MobileLink dead = Objects.requireNonNull(link);
        healthy = false;
        event("link loses all packets " + (input ? "from" : "to") + " the server");
        checks.connections().broken(broken, KEEP_ALIVE_SECONDS, System.nanoTime());
        if (input) {
            dead.loseInput();
        } else {
            dead.loseOutput();
        }
        brokenLink = dead;
        afterReconnect = () -> {
            checks.connections().replaced(broken);
            dead.release();
        };
    }

    /** The other direction of the broken link fails too, and the device stays away, unless a crash has ended that link. */
    void giveUpLink() {
        if (link != null && link == brokenLink) {
            link.loseInput();
            link.loseOutput();
            mqtt().abandon();
        }
    }

    @Override
    protected void onConnected(boolean sessionPresent) {
        event("connected");
        checks.connections().accepted(Objects.requireNonNull(attempt));
        boolean hasSession = wasAccepted() && type != DeviceType.PLUG;
        if (hasSession ? !sessionPresent : sessionPresent && type == DeviceType.PLUG) { // [MQTT-3.2.2-1, MQTT-3.2.2-2]
            checks.history().finding(id, WRONG_SESSION, Boolean.toString(sessionPresent));
        }
        healthy = true;
        connectedNanos = System.nanoTime();
        if (afterReconnect != null) {
            afterReconnect.run();
            afterReconnect = null;
        }
        sendReports();
    }

    @Override
    public void disconnected(String reason) {
        healthy = false;
        inFlight.forEach(report -> checks.messages().allowRepeat(MessageChecker.BACKEND, report));
        if (retainedImage != null && ungranted().contains(Rollout.RETAINED)) {
            checks.messages().allowRepeat(id, retainedImage); // the device subscribes again [MQTT-3.8.4-3]
        }
        if (type == DeviceType.PLUG) {
            subscribed = false;
            checks.messages().sessionEnded(id, System.nanoTime());
        }
        onFailed(reason);
    }

    @Override
    protected void onFailed(String reason) {
        checks.connections().ended(Objects.requireNonNull(attempt), reason, System.nanoTime());
    }

    @Override
    protected void onSubscribed(String filter, int granted) {
        event("SUBACK for " + filter);
        if (granted != type.qos) {
            checks.history().finding(id, Checks.REFUSED, filter + ": code " + granted);
        }
        if (ungranted().isEmpty()) {
            subscribed = true;
            ready.complete(null);
        }
    }

    @Override
    public void acknowledged(Publish message) {
        inFlight.remove(message.stamp());
        checks.messages().acknowledged(message);
        sendReports();
    }

    @Override
    public void withdrawn(Publish message, String reason) {
        inFlight.remove(message.stamp());
        checks.history().finding(id, Checks.REFUSED, message.topic() + ": " + reason);
    }

    @Override
    public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
        long now = System.nanoTime();
        Stamp stamp = checks.stampOf(id, payload);
        if (stamp == null) {
            return;
        }
        boolean first = checks.messages().arrived(id, stamp, qos, dup);
        if (!healthy) {
            checks.messages().allowRepeat(id, stamp);
        } else if (type != DeviceType.PLUG) {
            Objects.requireNonNull(attempt).link.delivered(id, stamp, now);
        }
        if (first && type == DeviceType.CAR) {
            rollout.arrived(id, stamp, payload);
        } else if (first && stamp.dueNanos() - connectedNanos > 0) {
            checks.times().record(stamp.dueNanos(), now);
        }
    }

    @Override
    public void violated(String how) {
        checks.history().finding(id, Checks.VIOLATED, how);
    }

    private void event(String what) {
        checks.history().event(id, what);
    }
}
