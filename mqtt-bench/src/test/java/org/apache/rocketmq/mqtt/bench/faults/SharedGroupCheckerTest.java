// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.bench.faults.SharedGroupChecker.Violation;
import org.junit.jupiter.api.Test;

class SharedGroupCheckerTest {
    private static final int FLOW = 7;

    private boolean faultAtSecond20;
    private boolean topicMoved;
    private int second;

    private final SharedGroupChecker qos1 = checker(1, false);
    private final SharedGroupChecker qos2 = checker(2, false);
    private final SharedGroupChecker ordered = checker(1, true);

    private SharedGroupChecker checker(int qos, boolean isOrdered) {
        return new SharedGroupChecker(
                qos,
                isOrdered,
                (from, to) -> faultAtSecond20 && from <= seconds(20) && to >= seconds(20),
                (publishQos, from, to) -> topicMoved);
    }

    private static long seconds(int seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }

    /** Each event happens a second after the one before. */
    private long now() {
        return seconds(second++);
    }

    private void publish(SharedGroupChecker checker, int messages) {
        for (int i = 0; i < messages; i++) {
            checker.published(FLOW, i, now());
            checker.acknowledged(FLOW, i);
        }
    }

    /** The packet id is the number of the message, and 1 more. */
    private void receive(SharedGroupChecker checker, String client, int... messages) {
        for (int message : messages) {
            checker.received(client, message + 1, false, FLOW, message, now());
        }
    }

    private void complete(SharedGroupChecker checker, String client, int... messages) {
        for (int message : messages) {
            checker.completed(client, message + 1);
        }
    }

    /** The member acknowledges each message before the next arrives. */
    private void handle(SharedGroupChecker checker, String client, int... messages) {
        for (int message : messages) {
            receive(checker, client, message);
            complete(checker, client, message);
        }
    }

    @Test
    void acceptsMessagesThatEachReachOneMember() {
        for (SharedGroupChecker checker : List.of(qos1, qos2, ordered)) {
            publish(checker, 4);
            assertThat(checker.unfinished()).isEqualTo(4);
            handle(checker, "a", 0, 1);
            handle(checker, "b", 2);
            handle(checker, "a", 3);
            assertThat(checker.unfinished()).isZero();
            assertThat(checker.faults()).isEmpty();
        }
    }

    @Test
    void allowsToLoseAMessageThatWasNotAcknowledgedToItsPublisher() {
        qos1.published(FLOW, 0, now());
        assertThat(qos1.unfinished()).isZero();
        assertThat(qos1.faults()).isEmpty();
    }

    @Test
    void reportsAnAcknowledgedMessageThatNoMemberGot() {
        publish(qos1, 3);
        handle(qos1, "a", 0, 2);
        assertThat(qos1.faults()).containsExactly("1 acknowledged messages that no member got");
        assertThat(qos1.violations())
                .containsExactly(
                        new Violation("acknowledged messages that no member got", FLOW, 1, List.of(), seconds(1)));
    }

    @Test
    void reportsAMessageThatNoOtherMemberGotAfterTheFirstDied() {
        publish(qos1, 1);
        receive(qos1, "a", 0);
        qos1.connectionEnded("a", now());
        assertThat(qos1.unfinished()).isEqualTo(1);
        assertThat(qos1.faults()).containsExactly("1 acknowledged messages that a member got, but did not complete");
    }

    @Test
    void acceptsThatAMessageOfADeadMemberGoesToAnother() {
        publish(qos1, 2);
        receive(qos1, "a", 0, 1);
        qos1.connectionEnded("a", now());
        handle(qos1, "b", 0, 1);
        assertThat(qos1.faults()).isEmpty();
        assertThat(qos1.counts()).containsEntry("repeated", 2L);
    }

    @Test
    void reportsAMessageThatTwoMembersGotWithoutAReason() {
        publish(qos1, 1);
        handle(qos1, "c", 0);
        qos1.connectionEnded("c", now());
        handle(qos1, "a", 0);
        handle(qos1, "b", 0);
        assertThat(qos1.faults()).containsExactly("1 messages delivered again without the end of a connection");
        assertThat(qos1.violations().get(0).clients()).containsExactly("a", "b");
    }

    @Test
    void acceptsOneCopyOfAMessageThatItsPublisherSentAgain() {
        publish(qos1, 1);
        qos1.published(FLOW, 1, now());
        qos1.publishesAgain(FLOW);
        handle(qos1, "a", 0, 1);
        handle(qos1, "b", 1);
        assertThat(qos1.faults()).isEmpty();
        handle(qos1, "b", 0, 1);
        assertThat(qos1.faults()).containsExactly("2 messages delivered again without the end of a connection");
    }

    @Test
    void acceptsARepetitionAtQos1AfterAFault() {
        publish(qos1, 1);
        handle(qos1, "a", 0);
        second = 21;
        handle(qos1, "b", 0);
        assertThat(qos1.faults()).hasSize(1);
        faultAtSecond20 = true;
        assertThat(qos1.faults()).isEmpty();
    }

    @Test
    void reportsAMessageOfQos2ThatTwoMembersOrOneMemberCompletedTwice() {
        faultAtSecond20 = true;
        second = 15;
        publish(qos2, 2);
        handle(qos2, "a", 0, 1);
        qos2.connectionEnded("a", now());
        second = 25;
        handle(qos2, "b", 0);
        handle(qos2, "a", 1);
        assertThat(qos2.faults()).containsExactly("2 messages of QoS 2 completed twice");
    }

    @Test
    void acceptsAMessageOfQos2ThatItsMemberCompletesLater() {
        publish(qos2, 1);
        receive(qos2, "a", 0);
        qos2.connectionEnded("a", now());
        assertThat(qos2.unfinished()).isEqualTo(1);
        complete(qos2, "a", 0);
        assertThat(qos2.unfinished()).isZero();
        assertThat(qos2.faults()).isEmpty();
    }

    @Test
    void reportsAMessageOfQos2ThatLeavesTheSessionOfItsMember() {
        publish(qos2, 1);
        receive(qos2, "a", 0);
        qos2.connectionEnded("a", now());
        handle(qos2, "b", 0);
        assertThat(qos2.faults()).containsExactly("1 messages of QoS 2 delivered twice");
    }

    @Test
    void acceptsThatMessagesOfQos2EndWithASession() {
        publish(qos2, 2);
        receive(qos2, "a", 0);
        qos2.connectionEnded("a", now());
        qos2.sessionEnded("a", now());
        assertThat(qos2.faults()).isEmpty(); // the second message may have been on its way
        qos2.published(FLOW, 2, now());
        qos2.acknowledged(FLOW, 2);
        assertThat(qos2.faults()).containsExactly("1 acknowledged messages that no member got");
    }

    @Test
    void reportsAMessageThatOvertookAnotherInAnOrderedGroup() {
        for (SharedGroupChecker checker : List.of(qos1, ordered)) {
            publish(checker, 3);
            handle(checker, "a", 0, 2, 1);
        }
        assertThat(qos1.faults()).isEmpty();
        assertThat(ordered.faults()).containsExactly("1 messages delivered after a later one of their topic");
        topicMoved = true;
        assertThat(ordered.faults()).isEmpty();
    }

    @Test
    void reportsATopicThatTwoMembersHaveInFlightInAnOrderedGroup() {
        for (SharedGroupChecker checker : List.of(qos1, ordered)) {
            publish(checker, 2);
            receive(checker, "a", 0);
            handle(checker, "b", 1);
            complete(checker, "a", 0);
        }
        assertThat(qos1.faults()).isEmpty();
        assertThat(ordered.faults())
                .containsExactly("1 messages delivered while another member had one of their topic in flight");
    }

    @Test
    void acceptsAnotherOrderAfterTheEndOfAConnectionOrAFault() {
        publish(ordered, 3);
        receive(ordered, "a", 0);
        ordered.connectionEnded("a", now());
        handle(ordered, "b", 2, 0, 1);
        assertThat(ordered.faults()).isEmpty();

        SharedGroupChecker other = checker(1, true);
        second = 15;
        publish(other, 3);
        second = 25;
        handle(other, "a", 0, 2, 1);
        assertThat(other.faults()).hasSize(1);
        faultAtSecond20 = true;
        assertThat(other.faults()).isEmpty();
    }

    @Test
    void reportsMessagesThatWereNeverPublished() {
        publish(qos1, 1);
        handle(qos1, "a", 0, 1);
        assertThat(qos1.faults()).containsExactly("1 messages delivered that were never published");
    }

    @Test
    void findsTheFirstMessageAfterAMoment() {
        publish(qos1, 2); // at seconds 0 and 1
        handle(qos1, "a", 0);
        assertThat(qos1.firstArrivalOfNewerThan(0)).isNull();
        handle(qos1, "a", 1);
        assertThat(qos1.firstArrivalOfNewerThan(0)).isEqualTo(seconds(3));
    }

    @Test
    void knowsWhenAGroupHadNothingToDeliver() {
        publish(qos1, 2); // at seconds 0 and 1
        assertThat(qos1.wasPublishedBetween(0, seconds(10))).isTrue();
        assertThat(qos1.wasPublishedBetween(seconds(1), seconds(11))).isFalse();
    }

    @Test
    void theGroupsGetTheirBurstsInTurn() {
        assertThat(IntStream.range(0, 13).map(burst -> SharedGroups.topicOf(burst, 3)))
                .containsExactly(0, 4, 8, 1, 5, 9, 2, 6, 10, 3, 7, 11, 0);
    }
}
