// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.InMemoryQueue;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device has published a report that the broker has not confirmed yet. */
final class AnswerHoldTest {

    private static final byte[] CONNECT = Bytes.connect("MQTT", 4, 0, 0, Bytes.text("device"));

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final AtomicInteger hurried = new AtomicInteger();
    private TestClient device = gateway.connect(CONNECT);

    @AfterEach
    void releasesAllResources() {
        fakes.appends.open();
        fakes.writes.open();
        gateway.close();
    }

    private void report() {
        device.subscribe("command", 2);
        fakes.appends.shut();
        device.send(Bytes.publish("report", "m", 1, 7));
    }

    private void offerReport() {
        fakes.histories.element().offered(hurried::incrementAndGet);
    }

    private void confirm() {
        fakes.appends.open();
        gateway.run();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anAnswerFollowsThePubAckAndHurriesTheWrite(int qos) {
        report();
        offerReport();
        assertThat(hurried).hasValue(0);
        gateway.store("command", "answer", qos);
        assertThat(device.received()).isEmpty();
        assertThat(hurried).hasValue(1);

        confirm();
        assertThat(device.received())
                .containsExactly("PUBACK 7", "PUBLISH q" + qos + (qos == 0 ? "" : " id=1") + " command answer");
    }

    @Test
    void aWriteThatIsOfferedLaterIsHurriedTooAndNeedsNoMetadata() {
        report();
        fakes.writes.shut();
        gateway.store("command", "other", 1);
        offerReport();
        assertThat(hurried).hasValue(1);
        confirm();
        assertThat(device.received()).containsExactly("PUBACK 7", "PUBLISH q1 id=1 command other");
    }

    @Test
    void aReportThatSubscribersHaveIsAwaitedAtASlowBroker() {
        report();
        offerReport();
        device.send(Bytes.publish("report", "next", 1, 8));
        gateway.store("command", "answer", 1);
        gateway.pass(AnswerHold.PATIENCE.multipliedBy(3));
        assertThat(device.received()).isEmpty();

        fakes.appends.carryOut(0);
        gateway.run();
        assertThat(device.received()).containsExactly("PUBACK 7", "PUBLISH q1 id=1 command answer");
    }

    @Test
    void aReportThatCannotBeStoredDoesNotStopDeliveries() {
        report();
        gateway.store("command", "other", 1);
        assertThat(device.received()).isEmpty();
        gateway.pass(AnswerHold.PATIENCE);
        gateway.store("command", "next", 1);
        assertThat(device.payloads()).containsExactly("other", "next");
    }

    @Test
    void aClientThatStreamsIsNotSlowed() {
        report();
        device.send(Bytes.publish("report", "next", 1, 8));
        gateway.store("command", "other", 1);
        assertThat(device.payloads()).containsExactly("other");
    }

    @Test
    void thePubAckOfAResumedSessionComesBetweenItsBacklogAndTheAnswer() {
        device.subscribe("command", 1);
        device.drop();
        long position = fakes.store.recentPoint().at("broker-0");

        fakes.store.setReadsAtOnce(false);
        gateway.store("command", "waiting", 1);
        InMemoryQueue queue = fakes.store.queue(fakes.store.queueOf(new TopicFilter("command")));
        queue.announce(position, null);
        device = gateway.open();
        device.send(CONNECT, Bytes.publish("report", "m", 1, 7));
        gateway.store("command", "answer", 1);
        assertThat(device.received()).containsExactly("CONNACK 0 present");

        queue.read(Integer.MAX_VALUE);
        fakes.store.notifyListeners(queue);
        gateway.run();
        assertThat(device.received())
                .containsExactly("PUBLISH q1 id=1 command waiting", "PUBACK 7", "PUBLISH q1 id=2 command answer");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailureOfTheClusterEndsTheWaitForAReportThatSubscribersHave(boolean isOfBroker) {
        report();
        offerReport();
        gateway.store("command", "answer", 1);
        fakes.brokersHaveFailed = isOfBroker;
        fakes.member.leaseIsSure(isOfBroker);

        gateway.pass(AnswerHold.PATIENCE);

        assertThat(device.payloads()).containsExactly("answer");
    }
}
