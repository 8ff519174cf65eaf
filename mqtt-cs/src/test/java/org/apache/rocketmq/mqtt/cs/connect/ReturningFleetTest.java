// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.connect;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.ConnectQueue.PERMITS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.ConnectQueue;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** More clients connect than the metadata can take at once. */
final class ReturningFleetTest {

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());

    @AfterEach
    void leavesNoClientWaiting() {
        gateway.close();
        assertThat(waiting()).isZero();
    }

    private TestClient begin(String id) {
        TestClient client = gateway.open();
        client.send(connect(id));
        return client;
    }

    private List<TestClient> begin(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> begin(prefix + i)).toList();
    }

    private void takeAllPermits() {
        fakes.claims.shut();
        var _ = begin("early-", PERMITS);
    }

    private void answerOldestClaim() {
        fakes.claims.carryOut(0);
        gateway.run();
    }

    private void waitUntilAClientGivesUp() {
        TestClient impatient = begin("impatient");
        gateway.pass(Duration.ofSeconds(4));
        impatient.drop();
    }

    private long waiting() {
        return fakes.meters.gauge("mqtt_connects_waiting");
    }

    @Test
    void sendsClaimsAtThePaceOfTheAnswers() {
        fakes.claims.shut();
        List<TestClient> fleet = begin("device-", PERMITS + 10);
        gateway.pass(Duration.ofSeconds(2));
        assertThat(fakes.claims.size()).isEqualTo(PERMITS);
        assertThat(waiting()).isEqualTo(10);

        answerOldestClaim();
        assertThat(fakes.claims.size()).isEqualTo(PERMITS);
        assertThat(waiting()).isEqualTo(9);

        fakes.claims.open();
        gateway.run();
        assertThat(fleet).allSatisfy(client -> assertThat(client.received()).containsExactly("CONNACK 0"));
    }

    @Test
    void aClientThatGivesUpCostsNeitherALoginNorAClaim() {
        takeAllPermits();
        fakes.logins.shut();
        begin("impatient").drop();

        fakes.claims.open();
        gateway.run();

        assertThat(fakes.logins.size()).isZero();
        assertThat(fakes.meters.count("mqtt_connects", "result", "accepted")).isEqualTo(PERMITS);
    }

    @Test
    void aClaimKeepsItsPermitWhenItsClientHasLeft() {
        fakes.claims.shut();
        begin("gone-", PERMITS).forEach(TestClient::drop);

        begin("next");

        assertThat(fakes.claims.size()).isEqualTo(PERMITS);
        assertThat(waiting()).isOne();
    }

    @Test
    void admitsTheOldestFirstWhileNoClientGivesUp() {
        takeAllPermits();
        TestClient old = begin("old");
        gateway.pass(Duration.ofSeconds(8));
        TestClient fresh = begin("fresh");

        answerOldestClaim();
        fakes.claims.carryOut(PERMITS - 1);
        gateway.run();

        assertThat(old.received()).containsExactly("CONNACK 0");
        assertThat(fresh.received()).isEmpty();
    }

    @Test
    void admitsTheNewestFirstWhenTheOldestIsAboutToGiveUp() {
        takeAllPermits();
        TestClient old = begin("old");
        waitUntilAClientGivesUp();
        TestClient fresh = begin("fresh");

        answerOldestClaim();
        fakes.claims.carryOut(PERMITS - 1);
        gateway.run();

        assertThat(fresh.received()).containsExactly("CONNACK 0");
        assertThat(old.received()).isEmpty();
    }

    @Test
    void aPatientClientGetsInWhileNewOnesKeepComing() {
        takeAllPermits();
        TestClient patient = begin("patient");
        waitUntilAClientGivesUp();

        for (int i = 0; i < 2 * PERMITS; i++) {
            begin("new-" + i);
            gateway.pass(Duration.ofMillis(200));
            answerOldestClaim();
        }

        assertThat(patient.received()).containsExactly("CONNACK 0");
    }

    @Test
    void anAttemptThatHasWaitedDoesNotTakeOverALaterOne() {
        takeAllPermits();
        TestClient abandoned = begin("device");
        waitUntilAClientGivesUp();
        TestClient present = begin("device");
        answerOldestClaim();
        fakes.claims.carryOut(PERMITS - 1);
        gateway.run();

        fakes.claims.open();
        gateway.run();

        assertThat(present.received()).containsExactly("CONNACK 0");
        assertThat(present.isOpen()).isTrue();
        assertThat(abandoned.received()).isEmpty();
        assertThat(abandoned.isOpen()).isFalse();
    }

    @Test
    void anAttemptThatHasWaitedDoesNotTakeOverOneWhoseClaimIsUnderWay() {
        takeAllPermits();
        TestClient abandoned = begin("device");
        waitUntilAClientGivesUp();
        TestClient present = begin("device");
        answerOldestClaim();
        answerOldestClaim();

        fakes.claims.open();
        gateway.run();

        assertThat(present.received()).containsExactly("CONNACK 0");
        assertThat(present.isOpen()).isTrue();
        assertThat(abandoned.received()).isEmpty();
        assertThat(abandoned.isOpen()).isFalse();
    }

    @Test
    void theWaitForATurnAfterASlowLoginIsNoTimeOut() {
        fakes.logins.shut();
        fakes.claims.shut();
        List<TestClient> fleet = begin("device-", 2 * PERMITS);
        gateway.pass(Duration.ofMillis(60));
        fakes.logins.open();

        for (int round = 0; round < 2; round++) {
            gateway.pass(Duration.ofSeconds(7));
            IntStream.range(0, PERMITS).forEach(i -> answerOldestClaim());
        }

        assertThat(fleet).allSatisfy(client -> assertThat(client.received()).containsExactly("CONNACK 0"));
    }

    @Test
    void aClientThatLeavesAfterItsLoginLeavesTheQueue() {
        fakes.logins.shut();
        TestClient leaving = begin("leaving");
        gateway.pass(Duration.ofMillis(60));
        var _ = begin("device-", PERMITS);
        fakes.claims.shut();
        IntStream.range(0, PERMITS).forEach(i -> fakes.logins.carryOut(1));
        gateway.run();
        fakes.logins.open();
        gateway.run();
        assertThat(waiting()).isOne();

        leaving.drop();

        assertThat(waiting()).isZero();
        fakes.claims.open();
    }

    @Test
    void aLaterAttemptTakesOverOneThatWasAdmittedBeforeIt() {
        takeAllPermits();
        TestClient abandoned = begin("device");
        gateway.pass(Duration.ofMillis(100));
        TestClient present = begin("device");
        gateway.pass(Duration.ofSeconds(2));
        answerOldestClaim();
        fakes.claims.carryOut(PERMITS - 1);
        gateway.run();

        fakes.claims.open();
        gateway.run();
        gateway.pass(Duration.ofSeconds(1));

        assertThat(present.received()).containsExactly("CONNACK 0");
        assertThat(abandoned.isOpen()).isFalse();
    }

    @Test
    void theWaitDoesNotCountForTheTimeOut() {
        takeAllPermits();
        TestClient patient = begin("patient");
        gateway.pass(Duration.ofSeconds(15));

        fakes.claims.open();
        gateway.run();

        assertThat(patient.received()).containsExactly("CONNACK 0");
    }

    @Test
    void silentClientsAndWaitingLoginsLetOthersIn() {
        IntStream.range(0, 2 * PERMITS).forEach(i -> gateway.open());
        fakes.logins.shut();
        var _ = begin("checked-", PERMITS);
        TestClient next = begin("next");
        assertThat(fakes.logins.size()).isEqualTo(PERMITS);

        gateway.pass(Duration.ofMillis(60));
        fakes.logins.carryOut(PERMITS);
        gateway.run();

        assertThat(next.received()).containsExactly("CONNACK 0");
    }

    @Test
    void loginsThatEndTogetherStillWaitForPermits() {
        fakes.logins.shut();
        fakes.claims.shut();
        var _ = begin("device-", 2 * PERMITS);
        gateway.pass(Duration.ofMillis(60));
        gateway.pass(Duration.ofMillis(60));

        fakes.logins.open();
        gateway.run();

        assertThat(fakes.claims.size()).isEqualTo(PERMITS);
        assertThat(waiting()).isEqualTo(PERMITS);
        fakes.claims.open();
    }

    @ParameterizedTest
    @CsvSource({"false, 5", "true, 0"})
    void newClientsWaitWhileManySessionsWaitForABrokerThatHasNotFailed(boolean hasFailed, int waiting) {
        List<byte[]> connects = IntStream.range(0, ConnectQueue.MOST_RESUMES + 5)
                .mapToObj(i -> connect("MQTT", 4, 0, 0, text("device-" + i)))
                .toList();
        for (byte[] connect : connects) {
            TestClient device = gateway.connect(connect);
            device.subscribe("t", 1);
            device.drop();
        }
        fakes.store.setReadsAtOnce(false);
        long position = fakes.store.recentPoint().at("broker-0");
        gateway.store("t", "missed", 1);
        fakes.store.queue(fakes.store.queueOf(new TopicFilter("t"))).announce(position, null);
        fakes.brokersHaveFailed = hasFailed;

        connects.forEach(connect -> gateway.open().send(connect));
        assertThat(waiting()).isEqualTo(waiting);

        gateway.pass(Duration.ofSeconds(3));
        assertThat(waiting()).isZero();
    }

    @Test
    void servesConnectedClientsMeanwhile() {
        TestClient connected = gateway.connect("connected");
        takeAllPermits();
        var _ = begin("waiting-", 10);

        connected.subscribe("t", 0);
        connected.send(publish("t", "hello"));

        assertThat(connected.payloads()).containsExactly("hello");
    }

    @Test
    void aClientThatLeavesWhileItsClaimWaitsSendsNoClaim() {
        fakes.logins.shut();
        TestClient leaving = begin("leaving");
        gateway.pass(Duration.ofMillis(60));
        takeAllPermits();
        IntStream.range(0, PERMITS).forEach(i -> fakes.logins.carryOut(1));
        gateway.run();
        fakes.logins.open();
        gateway.run();

        leaving.drop();

        assertThat(fakes.claims.size()).isEqualTo(PERMITS);
        fakes.claims.open();
    }

    @Test
    void aClaimThatWaitsForAPermitTimesOutWithoutTheMetadata() {
        fakes.logins.shut();
        TestClient waiting = begin("waiting");
        gateway.pass(Duration.ofMillis(60));
        takeAllPermits();
        IntStream.range(0, PERMITS).forEach(i -> fakes.logins.carryOut(1));
        fakes.logins.open();
        gateway.run();
        fakes.member.leaseIsSure(false);

        gateway.pass(Duration.ofSeconds(20));

        assertThat(waiting.received()).containsExactly("CONNACK 3");
        fakes.claims.open();
    }
}
