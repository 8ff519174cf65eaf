// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.store.FirstWillAttempt;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The attempts to store the retained will of a device. */
final class WillPublisherTest {

    private static final ClientId DEVICE = new ClientId("device");
    private static final byte[] CONNECT =
            Bytes.connect("MQTT", 4, 0x26, 0, Bytes.text("device"), Bytes.text("status"), Bytes.text("offline"));

    private final FakePorts fakes = new FakePorts();
    private final SpiedPorts spied = new SpiedPorts(fakes.ports());
    private final TestGateway gateway = new TestGateway(fakes, spied.ports, TestSettings.defaults());
    private final TestClient device = gateway.connect(CONNECT);

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private List<String> stored() {
        return fakes.store.appended().stream()
                .map(message -> message.payload().utf8())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void searchesForTheWillOfItsOwnClientOnlyWithoutASureLease(boolean isLeaseSure, int searches) {
        fakes.member.leaseIsSure(isLeaseSure);

        device.drop();
        assertThat(stored()).hasSize(1 - searches);
        fakes.member.leaseIsSure(true);
        gateway.pass(Duration.ofSeconds(1));

        assertThat(fakes.lookedFor).hasValue(searches);
        assertThat(stored()).containsExactly("offline");
    }

    @Test
    void searchesForAWillThatHasWaitedAfterATakeoverUntilTheNextLease() {
        CompletableFuture<Boolean> isDue = new CompletableFuture<>();
        spied.answer("isDueHere", any -> isDue);
        gateway.open().send(Bytes.connect("device"));
        gateway.pass(Duration.ofSeconds(1));

        fakes.metadata.takenForDead();
        isDue.complete(true);
        gateway.pass(Duration.ofSeconds(1));

        assertThat(fakes.lookedFor).hasValue(1);
        assertThat(stored()).containsExactly("offline");
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void aWillJoinsABurstOnlyIfItFollowsNoUnfinishedMessage(boolean followsMessage, int inBursts) {
        fakes.appends.shut();
        if (followsMessage) {
            device.send(Bytes.publish("a", "last"));
        }

        device.drop();

        assertThat(spied.arguments("appendOnce", Message.class)).hasSize(1);
        assertThat(spied.arguments("appendOnce", FirstWillAttempt.class)).hasSize(inBursts);
        fakes.appends.open();
    }

    @Test
    void aWillIsStoredOnceIfTheAnswerOfTheBrokerIsLost() {
        fakes.appendAnswers.shut();
        device.drop();

        fakes.appendAnswers.fail(0);
        fakes.appendAnswers.open();
        gateway.pass(Duration.ofSeconds(1));

        assertThat(stored()).containsExactly("offline");
        assertThat(fakes.metadata.due()).isEmpty();
    }

    @Test
    void aWillThatHasFailedIsOfferedToTheClientsGatewayAndStaysDueThere() {
        spied.answer("offerToClientsNode", any -> {
            fakes.foreignWills.add(DEVICE);
            return CompletableFuture.completedStage(null);
        });
        fakes.appends.breakDown();
        device.drop();

        fakes.appends.repair();
        gateway.pass(Duration.ofSeconds(1));

        assertThat(stored()).isEmpty();
        assertThat(fakes.metadata.due()).hasSize(1);
    }

    @Test
    void aWillThatTheBrokerRefusesIsGivenUp() {
        fakes.appends.shut();
        device.drop();

        fakes.appends.refuse(0);
        gateway.pass(Duration.ofSeconds(1));

        assertThat(fakes.appends.size()).isZero();
        assertThat(fakes.metadata.due()).isEmpty();
    }

    @Test
    void theTimeOfAWillIsTheEndOfTheInputAndNotOfTheLastRequest() {
        fakes.appends.shut();
        device.send(Bytes.publish("a", "last", 1, 1));
        device.fire(ChannelInputShutdownEvent.INSTANCE);
        long closedAtMillis = Host.system().millis();

        fakes.laterMillis = Duration.ofDays(1).toMillis();
        fakes.appends.open();
        gateway.run();

        assertThat(spied.arguments("put", Origin.OfWill.class))
                .singleElement()
                .matches(will -> will.endedAtMillis() < closedAtMillis + fakes.laterMillis / 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void messagesWaitForAWillThatAnotherGatewayStores(boolean wasDueHere) {
        CompletableFuture<Void> storedElsewhere = new CompletableFuture<>();
        spied.answer("whenNotDue", any -> storedElsewhere);
        fakes.appends.breakDown();
        device.drop();
        long epoch = fakes.metadata.due().get(0).claim().epoch();
        fakes.foreignWills.add(DEVICE);
        fakes.appends.repair();
        if (!wasDueHere) {
            gateway.pass(Duration.ofSeconds(1));
        }
        spied.answer(
                "claim",
                any -> fakes.metadata
                        .claim(DEVICE, true, null)
                        .thenApply(claimed -> new SessionStore.Granted(claimed, List.of(epoch))));

        gateway.connect("device").send(Bytes.publish("status", "online"));
        gateway.pass(Duration.ofSeconds(1));
        assertThat(stored()).isEmpty();
        storedElsewhere.complete(null);
        gateway.run();

        assertThat(stored()).containsExactly("online");
    }

    @Test
    void aWillThatIsReportedWhileItIsBeingStoredGetsNoSecondAttempt() {
        fakes.appends.shut();
        device.drop();

        gateway.publishDueWills();
        gateway.run();

        assertThat(fakes.appends.size()).isOne();
        fakes.appends.open();
    }
}
