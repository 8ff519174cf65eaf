// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.ManualHost;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.InterruptedSends;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Once;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class OutgoingTest {

    private final Broker broker = Brokers.knownTo(500);
    private final ManualHost host = new ManualHost();
    private final AtomicLong clock = new AtomicLong();
    private final PauseDetector pauses = new PauseDetector(clock::get);
    private final InMemoryCluster.Member nodes = new InMemoryCluster().join("here");

    private Outgoing pending(@Nullable Once deduplication) {
        return new Outgoing(
                Map.of(),
                new byte[0],
                deduplication,
                false,
                Outgoing.ALWAYS,
                pauses.now(),
                Long.MAX_VALUE,
                Host.system());
    }

    private static Once deduplication(boolean again) {
        return new Once("key", again, () -> true);
    }

    private void tickFor(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            clock.addAndGet(Duration.ofMillis(PauseDetector.TICK_MILLIS).toNanos());
            pauses.tick();
        }
    }

    private String keyToFind(Outgoing message) {
        message.notePauses(pauses, nodes);
        return message.keyToFind();
    }

    private void pause() {
        clock.addAndGet(Duration.ofSeconds(2).toNanos());
    }

    @Test
    void aMessageThatOnlyWaitedNeedsNoSearch() {
        pauses.tick();
        Outgoing message = pending(deduplication(false));
        tickFor(60);
        assertThat(keyToFind(message)).isNull();
    }

    @Test
    void withoutASureLeaseOnlyAMessageThatHasWaitedNeedsASearch() {
        pauses.tick();
        nodes.leaseIsSure(false);
        Outgoing message = pending(deduplication(false));
        assertThat(keyToFind(message)).isNull();

        tickFor(60);

        assertThat(keyToFind(message)).isEqualTo("key");
    }

    @Test
    void aMessageNeedsASearchAfterAPauseOfTheProcess() {
        pauses.tick();
        Outgoing message = pending(deduplication(false));
        tickFor(1);
        pause();
        assertThat(keyToFind(message)).isEqualTo("key");
        tickFor(1);
        long searchedAt = pauses.now();
        assertThat(keyToFind(message)).isEqualTo("key");
        message.notFound(searchedAt);
        assertThat(keyToFind(message)).isNull();
        pause();
        assertThat(keyToFind(message)).isEqualTo("key");
    }

    @Test
    void aMessageThatMayBeStoredNeedsASearchIfItHasAKey() {
        assertThat(keyToFind(pending(deduplication(true)))).isEqualTo("key");
        pauses.tick();
        Outgoing withoutKey = pending(null);
        pause();
        assertThat(keyToFind(withoutKey)).isNull();
    }

    @Test
    void aShortPauseDoesNotVoidASearch() {
        pauses.tick();
        Outgoing message = pending(deduplication(true));
        message.notFound(pauses.now());
        clock.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(keyToFind(message)).isNull();
    }

    @Test
    void namesItsUniqueKeyOnlyInARepeatedSend() {
        Outgoing message = forSubscribers();
        message.addKeysFor(broker);
        assertThat(message.properties).doesNotContainKey("mqttOnce");

        message.unanswered(new QueueAddress(broker, "t", 0));
        Brokers.endsAt(broker, 900);
        message.addKeysFor(broker);
        assertThat(message.properties).containsEntry("mqttOnce", "500,own");
    }

    @Test
    void namesTheKeysOfAnIdentityWithAStartInTheFirstSend() {
        Outgoing message = forSubscribers();
        message.identify(new Outgoing.Identity(() -> List.of("a", "b"), StartPoint.EARLIEST.with(broker.name(), 7)));
        message.addKeysFor(broker);
        assertThat(message.properties).containsEntry("mqttOnce", "7,a,b");
    }

    @Test
    void aSearchFromBeforeAnUnansweredSendIsNotUsed_MQTT_4_3_3_2() {
        Outgoing message = pending(deduplication(true));
        message.searchStarted(new Outgoing.Search(0, CompletableFuture.completedStage(Optional.empty())));

        message.unanswered(new QueueAddress(broker, "t", 0));

        assertThat(message.takeSearch()).isNull();
    }

    @Test
    void aReferenceIsSearchedForOnlyAtItsBroker() {
        Outgoing reference = pending(deduplication(true));
        reference.bindTo(broker);

        assertThat(reference.possibleBrokers(List.of(Brokers.named("other"), broker)))
                .containsOnlyKeys(broker);
    }

    @Test
    void theTimeOfAMessageWithAKeyBeginsWithItsFirstTurn() {
        Outgoing withKey = dueInAMinute(deduplication(false));
        Outgoing withoutKey = dueInAMinute(null);

        host.pass(Duration.ofMinutes(2));
        withKey.beginTurn();
        withoutKey.beginTurn();
        assertThat(withKey.isLate()).isFalse();
        assertThat(withoutKey.isLate()).isTrue();

        host.pass(Duration.ofMinutes(1));
        withKey.beginTurn();
        assertThat(withKey.isLate()).isTrue();
    }

    @Test
    void aWithdrawnMessageEndsOnlyWhenNoSendCanBeOnItsWay_MQTT_4_3_3_2() {
        Outgoing message = dueInAMinute(deduplication(false));
        message.isWithdrawn = () -> true;
        message.beginTurn();
        message.addKeysFor(broker);
        message.unanswered(new QueueAddress(broker, "t", 0));

        message.endIfWithdrawn(false);
        assertThat(message.isLate()).as("its connection is open").isFalse();

        Brokers.loseSends(broker);
        message.endIfWithdrawn(false);
        assertThat(message.isLate()).as("the broker may still read it").isFalse();

        host.pass(Duration.ofNanos(InterruptedSends.READ_NANOS));
        message.endIfWithdrawn(false);
        assertThat(message.isLate()).isTrue();
    }

    @Test
    void aMessageThatWasNeverSentEndsAtOnceIfTheGatewayReachesNoBroker() {
        Outgoing message = dueInAMinute(null);

        message.endIfWithdrawn(false);
        assertThat(message.isLate()).isFalse();

        message.endIfWithdrawn(true);
        assertThat(message.isLate()).isTrue();
    }

    private Outgoing dueInAMinute(@Nullable Once deduplication) {
        long deadline = host.nanos() + Duration.ofMinutes(1).toNanos();
        return new Outgoing(Map.of(), new byte[0], deduplication, false, Outgoing.ALWAYS, 0, deadline, host);
    }

    private Outgoing forSubscribers() {
        Map<String, String> properties =
                new HashMap<>(Map.of(MessageProperties.UNIQUE_KEY, "own", MessageProperties.DISPATCH_LIST, "%LMQ%a"));
        return new Outgoing(properties, new byte[0], null, false, Outgoing.ALWAYS, 0, 0, Host.system());
    }

    @Test
    void countsPropertiesAsMemory() {
        Map<String, String> properties = Map.of("mqttUserProperties", "x".repeat(10_000));
        Outgoing message = new Outgoing(properties, new byte[1_000], null, false, Outgoing.ALWAYS, 0, 0, Host.system());
        assertThat(message.weight()).isGreaterThan(11_000);
    }
}
