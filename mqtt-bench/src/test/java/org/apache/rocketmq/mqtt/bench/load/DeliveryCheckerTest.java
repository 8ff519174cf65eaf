// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker.Receiver;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker.Violation;
import org.junit.jupiter.api.Test;

class DeliveryCheckerTest {
    private final DeliveryChecker strict = new DeliveryChecker();
    private final DeliveryChecker lenient = new DeliveryChecker((qos, from, to) -> from <= 20 && to >= 8, false);

    /** Publishes a message at each of these times. The server acknowledges them. */
    private static int publish(DeliveryChecker checker, int qos, long... times) {
        int flow = checker.addFlow(qos, true);
        publishMore(checker, flow, times);
        return flow;
    }

    private static void publishMore(DeliveryChecker checker, int flow, long... times) {
        for (long time : times) {
            checker.acknowledged(flow, checker.next(flow, time));
        }
    }

    private static Receiver persistent(DeliveryChecker checker, int flow, int qos) {
        Receiver receiver = checker.addReceiver("s0", false);
        receiver.allow(flow, qos);
        receiver.expect(flow, true);
        return receiver;
    }

    private static Receiver clean(DeliveryChecker checker, int flow, int qos) {
        Receiver receiver = checker.addReceiver("c0", true);
        receiver.allow(flow, qos);
        receiver.expect(flow, false);
        return receiver;
    }

    private static void arrive(Receiver receiver, int flow, int qos, long... sequences) {
        for (long sequence : sequences) {
            receiver.arrived(flow, sequence, qos, false);
        }
    }

    @Test
    void acceptsACompleteHistory() {
        int qos2 = publish(strict, 2, 1, 2, 3);
        int qos1 = publish(strict, 1, 1, 2);
        arrive(persistent(strict, qos2, 2), qos2, 2, 0, 1, 2);
        arrive(persistent(strict, qos1, 2), qos1, 1, 0, 1);
        assertThat(strict.faults()).isEmpty();
        assertThat(strict.violations()).isEmpty();
        assertThat(strict.undelivered(0)).isZero();
        assertThat(strict.unacknowledged()).isZero();
    }

    /** Two topics get a message each, at times 10 and 11. The later one arrives first. */
    private static void swap(DeliveryChecker checker, int laterPublisher, int laterQos, int laterSubscribeQos) {
        int earlier = publish(checker, 1, 10);
        int later = publish(checker, laterQos, 11);
        checker.orderAcrossTopics(earlier, 0);
        checker.orderAcrossTopics(later, laterPublisher);
        Receiver receiver = persistent(checker, earlier, 1);
        receiver.allow(later, laterSubscribeQos);
        receiver.expect(later, true);
        arrive(receiver, later, Math.min(laterQos, laterSubscribeQos), 0);
        arrive(receiver, earlier, 1, 0);
    }

    @Test
    void reportsAMessageBehindALaterOneOfItsPublisher() {
        swap(strict, 0, 1, 1);
        assertThat(strict.faults())
                .containsExactly(
                        "1 messages delivered after a later one of their publisher to another topic (QoS 1 to 1)");
        assertThat(strict.violations()).extracting(Violation::what).containsExactly("out of order across topics");
    }

    @Test
    void otherPublishersAndQosLevelsHaveNoCommonOrder() {
        swap(strict, 1, 1, 1);
        swap(strict, 0, 2, 1);
        swap(strict, 0, 1, 0);
        assertThat(strict.faults()).isEmpty();
    }

    @Test
    void aFailedBrokerMayChangeTheOrderAcrossTopics() {
        swap(lenient, 0, 1, 1);
        assertThat(lenient.faults()).isEmpty();
    }

    @Test
    void aRepeatedMessageDoesNotChangeTheOrderAcrossTopics() {
        int odd = publish(strict, 1, 1, 3);
        int even = publish(strict, 1, 2);
        strict.orderAcrossTopics(odd, 0);
        strict.orderAcrossTopics(even, 0);
        Receiver receiver = persistent(strict, odd, 1);
        receiver.allow(even, 1);
        receiver.expect(even, true);
        arrive(receiver, odd, 1, 0);
        arrive(receiver, even, 1, 0);
        arrive(receiver, odd, 1, 0, 1);
        assertThat(strict.faults()).isEmpty();
    }

    @Test
    void reportsALostMessage() {
        int flow = publish(strict, 1, 1, 2, 3);
        arrive(persistent(strict, flow, 1), flow, 1, 0, 2);
        assertThat(strict.undelivered(1)).isEqualTo(1);
        assertThat(strict.faults()).containsExactly("1 acknowledged messages missing (QoS 1 to 1)");
    }

    @Test
    void reportsAMessageThatOneOfTwoSubscribersMisses() {
        int flow = publish(strict, 2, 1, 2);
        arrive(persistent(strict, flow, 2), flow, 2, 0, 1);
        arrive(persistent(strict, flow, 2), flow, 2, 0);
        assertThat(strict.faults()).containsExactly("1 acknowledged messages missing (QoS 2 to 2)");
    }

    @Test
    void allowsLossAtQos0() {
        int flow = publish(strict, 1, 1, 2);
        arrive(persistent(strict, flow, 0), flow, 0, 1);
        assertThat(strict.undelivered(0)).isEqualTo(1);
        assertThat(strict.undelivered(1)).isZero();
        assertThat(strict.faults()).isEmpty();
    }

    @Test
    void reportsARepeatedMessageAtQos2EvenWithTheDupFlag() {
        int flow = publish(strict, 2, 1, 2);
        Receiver receiver = persistent(strict, flow, 2);
        arrive(receiver, flow, 2, 0, 1, 1);
        assertThat(receiver.arrived(flow, 0, 2, true)).isFalse();
        assertThat(strict.faults()).containsExactly("2 messages delivered twice (QoS 2 to 2)");
    }

    @Test
    void allowsARepeatedMessageAtQos1() {
        int flow = publish(strict, 2, 1, 2, 3);
        arrive(persistent(strict, flow, 1), flow, 1, 0, 1, 0, 1, 2);
        assertThat(strict.faults()).isEmpty();
    }

    @Test
    void reportsARepeatedMessageAtQos0UnlessThereAreFaults() {
        for (DeliveryChecker checker : new DeliveryChecker[] {strict, lenient}) {
            int flow = publish(checker, 0, 1);
            arrive(persistent(checker, flow, 0), flow, 0, 0, 0);
        }
        assertThat(strict.faults()).containsExactly("1 messages delivered twice (QoS 0 to 0)");
        assertThat(lenient.faults()).isEmpty();
    }

    @Test
    void reportsAMessageAfterALaterOne() {
        int flow = publish(strict, 1, 1, 2, 3);
        arrive(persistent(strict, flow, 1), flow, 1, 0, 2, 1);
        assertThat(strict.faults())
                .containsExactly("1 messages delivered after a later one of their topic (QoS 1 to 1)");
    }

    @Test
    void allowsReorderingOnlyAcrossAFaultOfABroker() {
        int across = publish(lenient, 1, 5, 30);
        arrive(persistent(lenient, across, 1), across, 1, 1, 0);
        assertThat(lenient.faults()).isEmpty();
        int before = publish(lenient, 1, 5, 7);
        arrive(persistent(lenient, before, 1), before, 1, 1, 0);
        assertThat(lenient.faults()).hasSize(1);
    }

    @Test
    void reportsLostAndRepeatedMessagesAlsoDuringAFaultOfABroker() {
        int flow = publish(lenient, 2, 10, 11);
        arrive(persistent(lenient, flow, 2), flow, 2, 0, 0);
        assertThat(lenient.faults()).hasSize(2);
    }

    @Test
    void reportsMessagesThatWereNeverPublishedOrAreForOthers() {
        int flow = publish(strict, 1, 1);
        int other = publish(strict, 1);
        Receiver receiver = persistent(strict, flow, 1);
        arrive(receiver, flow, 1, 0, 5, -1);
        arrive(receiver, other, 1, 0);
        arrive(clean(strict, flow, 1), other, 1, 0);
        strict.foreign();
        assertThat(strict.faults())
                .containsExactly(
                        "2 messages delivered that were never published (QoS 1 to 1)",
                        "3 messages delivered to a client that did not subscribe to them");
    }

    @Test
    void reportsAWrongQos() {
        int flow = publish(strict, 2, 1);
        arrive(persistent(strict, flow, 2), flow, 1, 0);
        assertThat(strict.faults()).containsExactly("1 messages delivered at a wrong QoS (QoS 2 to 2)");
    }

    @Test
    void reportsMessagesThatAreNeverAcknowledgedUnlessWithdrawn() {
        int flow = publish(strict, 1);
        strict.next(flow, 1);
        strict.next(flow, 2);
        strict.withdrawn(flow);
        arrive(persistent(strict, flow, 1), flow, 1, 1);
        assertThat(strict.faults()).containsExactly("1 messages never acknowledged");
    }

    /** A kind of subscription without such messages follows, which must not hide the fault. */
    @Test
    void reportsAForbiddenMessage() {
        int will = strict.addFlow(2, false);
        strict.forbidden(will, strict.next(will, 1));
        strict.forbidden(will, strict.next(will, 2));
        arrive(persistent(strict, will, 2), will, 2, 1);
        int flow = publish(strict, 1, 1);
        arrive(persistent(strict, flow, 1), flow, 1, 0);
        assertThat(strict.faults())
                .containsExactly("1 wills of clients that sent DISCONNECT or are connected (QoS 2 to 2)");
    }

    @Test
    void expectsOfACleanSessionWhatIsPublishedWhileItIsSubscribed() {
        int flow = publish(strict, 2, 1, 2, 3);
        Receiver receiver = clean(strict, flow, 2);
        publishMore(strict, flow, 4, 5, 6);
        arrive(receiver, flow, 2, 2, 3, 4);
        receiver.end();
        publishMore(strict, flow, 7);
        assertThat(strict.undelivered(0)).isZero();
        assertThat(strict.faults()).isEmpty();
    }

    @Test
    void reportsAGapOnAnEndedConnectionOfACleanSession() {
        int flow = publish(strict, 1);
        Receiver receiver = clean(strict, flow, 1);
        publishMore(strict, flow, 1, 2);
        strict.next(flow, 3); // never acknowledged, so that it may be lost
        publishMore(strict, flow, 4);
        arrive(receiver, flow, 1, 0, 3);
        receiver.end();
        assertThat(strict.faults())
                .containsExactly(
                        "1 acknowledged messages missing (QoS 1 to 1, clean)", "1 messages never acknowledged");
    }

    @Test
    void reportsTheLastMessageMissingOnAnOpenConnectionOfACleanSession() {
        int flow = publish(strict, 1);
        Receiver receiver = clean(strict, flow, 1);
        publishMore(strict, flow, 1, 2);
        arrive(receiver, flow, 1, 0);
        assertThat(strict.faults()).containsExactly("1 acknowledged messages missing (QoS 1 to 1, clean)");
    }

    @Test
    void namesEachMessageThatBrokeAPromise() {
        int flow = publish(strict, 2, 1, 2, 3, 4);
        arrive(persistent(strict, flow, 2), flow, 2, 2, 1, 2);
        assertThat(strict.violations())
                .extracting(Violation::what, Violation::sequence, Violation::publishedNanos)
                .containsExactly(
                        tuple("out of order", 1, 2L),
                        tuple("duplicated", 2, 3L),
                        tuple("missing", 0, 1L),
                        tuple("missing", 3, 4L));
    }
}
