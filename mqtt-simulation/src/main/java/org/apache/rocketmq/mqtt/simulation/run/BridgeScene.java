// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.simulation.bridge.OtherServer;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance;
import org.apache.rocketmq.mqtt.simulation.checks.Finding;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.World;

/**
 * Performs an {@link AddBridge}. The checks of forwards judge the outbound messages, which are those of the clients. The
 * inbound ones have a topic that no client reads, and this class judges them.
 */
final class BridgeScene {

    private static final TopicFilter OUTBOUND = new TopicFilter("a/x/#");
    private static final TopicFilter BOTH = new TopicFilter("$old/#");
    private static final TopicName INBOUND = new TopicName("$old/device");
    private static final Pattern NUMBER = Pattern.compile("inbound (\\d+)");

    private static final int MEAN_PAUSE_MILLIS = 400;

    private final AddBridge step;
    private final Cluster cluster;
    private final World world;
    private final History history;
    private final Supplier<List<Disturbance>> faults;
    private final Machine machine;
    private final OtherServer server;
    final ForwardMember member;
    private final List<Finding> findings = new ArrayList<>();
    private final BitSet stored = new BitSet();
    private int published;
    private int acknowledged;
    private boolean hadOutage;

    BridgeScene(AddBridge step, Cluster cluster, History history, Supplier<List<Disturbance>> faults) {
        this.step = step;
        this.cluster = cluster;
        this.world = cluster.world();
        this.history = history;
        this.faults = faults;
        this.machine = world.newMachine("other-server", "10.0.0.4");
        this.server = new OtherServer(cluster.network(), machine);
        this.member = new ForwardMember(history, "other server", "bridge", OUTBOUND);
    }

    void begin() {
        server.observe(this::arrived, this::acknowledged);
        cluster.bridgeTo(server::clientIn);
        cluster.rocketMq().onStored(message -> stored(message.topic(), message.body()));
        Bridge bridge = new Bridge(
                List.of(BOTH),
                List.of(),
                "",
                "",
                Qos.AT_LEAST_ONCE,
                true,
                new ClientId("bridge"),
                Bridge.Credentials.NONE,
                true,
                false);
        member.add(
                cluster,
                OUTBOUND,
                filters -> version -> Forward.ofBridge(
                        "bridge",
                        URI.create("mqtt://other.invalid"),
                        Stream.concat(filters.stream(), Stream.of(BOTH)).toList(),
                        version,
                        bridge),
                status -> status.bridge() != null);
        step.outages().forEach(outage -> world.after(outage.after(), () -> disturb(outage)));
        publish();
    }

    private void disturb(AddBridge.Outage outage) {
        world.note("FAULT of the bridge: " + outage);
        hadOutage = true;
        member.fails();
        if (outage.how() == AddBridge.How.LINK_CUT) {
            cluster.network().isolate(machine, outage.lasts());
        } else {
            server.kill();
            world.after(outage.lasts(), server::restart);
        }
    }

    private void publish() {
        if (world.nanos() < step.end().toNanos()) {
            RandomGenerator random = world.random("bridge");
            for (int burst = server.hasSubscriber() ? 1 + random.nextInt(3) : 0; burst > 0; burst--) {
                member.subscription.connection.ask("PUBLISH", false, history.now());
                server.publish(new Message(
                        INBOUND,
                        Payload.ofUtf8("inbound " + published++),
                        Qos.AT_LEAST_ONCE,
                        random.nextInt(5) == 0,
                        null));
            }
            world.after(Duration.ofMillis(random.nextInt(2 * MEAN_PAUSE_MILLIS)), this::publish);
        }
    }

    private void arrived(Message outbound, Duration inTransit) {
        if (outbound.topic().equals(INBOUND)) {
            findings.add(new Finding("bridge-loop", outbound.payload().utf8() + " came back to the other server."));
        }
        history.find(outbound.payload().bytes())
                // A server without a session also gets the values that were retained before the bridge.
                .filter(message -> !message.retain || message.sent >= member.subscription.granted)
                // The other server's outages are unknown to the checks, and excuse a repetition.
                .filter(message -> !hadOutage || message.deliveries.stream().noneMatch(member.subscription::explains))
                .ifPresent(message -> {
                    world.note("the bridge sends m" + message.number + ";");
                    member.receive(message, Duration.ZERO).left -= inTransit.toNanos();
                });
    }

    /** A broker stores a message. Those in the gateway's other topics are copies. */
    private void stored(String topic, byte[] body) {
        Matcher number = NUMBER.matcher(new String(body, StandardCharsets.ISO_8859_1));
        if (!topic.equals("MQTT_DEFAULT") || !number.matches()) {
            return;
        }
        int index = Integer.parseInt(number.group(1));
        if (stored.get(index) && !hadOutage && faults.get().stream().allMatch(BridgeScene::isPlanned)) {
            findings.add(new Finding("bridge-repeated", number.group() + " was stored twice without a fault."));
        }
        if (index > stored.nextClearBit(0)) {
            findings.add(new Finding(
                    "bridge-out-of-order", number.group() + " was stored before " + stored.nextClearBit(0) + "."));
        }
        stored.set(index);
    }

    private static boolean isPlanned(Disturbance fault) {
        return fault.kind() == Disturbance.Kind.GATEWAY_STOPPED
                || fault.kind() == Disturbance.Kind.LAYOUT_CHANGED
                || fault.kind() == Disturbance.Kind.GATEWAY_ENDED;
    }

    private void acknowledged(Message inbound) {
        member.subscription.connection.requests.get(acknowledged).answered = history.now();
        if (!stored.get(acknowledged++)) {
            findings.add(new Finding("bridge-lost", inbound.payload().utf8() + " was acknowledged, but not stored."));
        }
    }

    boolean isSettled() {
        return acknowledged >= published;
    }

    int acknowledged() {
        return acknowledged;
    }

    List<Finding> findings() {
        return isSettled()
                ? findings
                : Stream.concat(
                                findings.stream(),
                                Stream.of(new Finding(
                                        "bridge-stuck", "inbound " + acknowledged + " was never acknowledged.")))
                        .toList();
    }
}
