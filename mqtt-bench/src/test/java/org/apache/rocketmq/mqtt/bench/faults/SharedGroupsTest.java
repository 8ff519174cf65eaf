// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.apache.rocketmq.mqtt.bench.mqtt.Transport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without a gateway: the tests report what happens to the clients. */
class SharedGroupsTest {
    private static final long KILLED = TimeUnit.SECONDS.toNanos(1_000);

    private EventLog log;
    private MqttServers servers;
    private FaultRun run;

    @BeforeEach
    void makeRun(@TempDir Path folder) throws Exception {
        List<InetSocketAddress> nowhere = List.of(new InetSocketAddress("127.0.0.1", 1));
        log = new EventLog(folder.resolve("history.jsonl"));
        servers = new MqttServers(nowhere, MqttServers.Login.ANONYMOUS, Transport.TCP, 1_000, 1, false);
        run = new FaultRun(Options.of("faults"), servers, log, 1);
    }

    @AfterEach
    void close() throws Exception {
        run.close();
        servers.close();
        log.close();
    }

    private String report() {
        Report report = new Report("groups");
        run.groups.describe(report);
        return report.text();
    }

    private static ByteBuf message(int flow, long sequence) {
        ByteBuf payload = Unpooled.buffer();
        new Stamp(1, flow, sequence, 0).write(payload);
        return payload;
    }

    @Test
    void aMemberReportsWhatItReceivesAndCompletes() {
        SharedGroup group = run.groups.groups.get(0);
        Connect connect = servers.connect("m", 0, true);
        SharedMember member = new SharedMember(run.scene, group.kind, group.checker, connect, () -> connect);
        run.groups.message("", "published", new Stamp(1, 0, 0, 0));
        run.groups.message("p0", "acknowledged", new Stamp(1, 0, 0, 0));
        member.connected(false);
        member.received(5, 1, false, false, message(0, 0));
        assertThat(group.checker.unfinished()).isEqualTo(1);
        member.completed(5);
        assertThat(group.checker.unfinished()).isZero();
        member.received(6, 1, true, false, message(0, 0));
        assertThat(report()).contains("FAULT: group qos1: 1 messages delivered again without the end of a connection");
        member.disconnected("the server closed the connection");
        assertThat(report()).endsWith("\nok\n");
    }

    @Test
    void aMemberReportsAWrongQosAndARefusedSubscription() {
        SharedGroup group = run.groups.groups.get(1);
        Connect connect = servers.connect("m", 0, false);
        SharedMember member = new SharedMember(run.scene, group.kind, group.checker, connect, () -> connect);
        member.received(5, 1, false, false, message(0, 0));
        assertThat(member.isSubscribed()).isFalse();
        member.subscribed(group.kind.subscription(), 2);
        assertThat(member.isSubscribed()).isTrue();
        member.subscribed(group.kind.subscription(), 0x8F);
        assertThat(member.isSubscribed()).isFalse();
        assertThat(member.faults())
                .containsExactlyInAnyOrder(
                        "m: 1 times a message of QoS 1 (expected: QoS 2)",
                        "m: 1 times subscription refused: " + group.kind.subscription());
    }

    /** Publishes a message a second after the kill of a gateway, which arrives so many seconds after the kill. */
    private void killAndReceiveAfter(int seconds) {
        Fault fault = new Fault(1, 0, 0, Fault.Kind.KILL, "gateway-1", 0, 0);
        InjectedFault kill = new InjectedFault(fault, "gateway-1", KILLED);
        kill.healed = KILLED;
        run.scene.faults.add(kill);
        for (SharedGroup group : run.groups.groups) {
            group.checker.published(0, 0, KILLED + TimeUnit.SECONDS.toNanos(1));
            group.checker.received("m", 1, false, 0, 0, KILLED + TimeUnit.SECONDS.toNanos(seconds));
        }
    }

    @Test
    void acceptsAGroupThatGoesOnWhenTheLeaseOfItsGatewayIsOver() {
        killAndReceiveAfter(11);
        assertThat(report()).contains("11000").endsWith("\nok\n");
    }

    @Test
    void reportsAGroupThatStandsStillAfterAKill() {
        killAndReceiveAfter(12);
        assertThat(report()).contains("FAULT: 1 kills of a gateway after which group ordered got nothing for too long");
        Fault other = new Fault(2, 0, 0, Fault.Kind.PAUSE, "meta-leader", 0, 0);
        run.scene.faults.add(new InjectedFault(other, "meta-1", KILLED + 1));
        assertThat(report()).endsWith("\nok\n");
    }
}
