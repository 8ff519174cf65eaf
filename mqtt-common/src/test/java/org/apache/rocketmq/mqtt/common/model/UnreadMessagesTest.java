// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.InstantSource;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Part;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Messages are named by their log positions. */
final class UnreadMessagesTest {

    private static final long UNLIMITED = Long.MAX_VALUE;

    private final UnreadMessages unread = new UnreadMessages(InstantSource.system());

    @BeforeEach
    void readTheFirstMessageOfTheStream() {
        assertThat(announce(10)).as("earlier ones may not have been announced").isFalse();
        unread.readTo(10);
    }

    @Test
    void tellsWhereToReadAMessageOfABurstAgain() {
        Message message = new Message(new TopicName("a"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null);
        unread.announce(50, new Content(message, 9), Long.MAX_VALUE);
        unread.readTo(50);

        unread.announce(105, new Content(message, 9, new Part(5, 1, 6)), Long.MAX_VALUE);

        StoredMessage early = unread.early().get(unread.early().first()).firstMessage();
        assertThat(early).isEqualTo(StoredMessage.part(message, 5, 105, early.storedAtMillis()));
        assertThat(unread.contents()).containsOnlyKeys(105L);
    }

    @Test
    void messagesWithContentAreAvailableAtOnce() {
        assertThat(announce(30)).isTrue();
        assertThat(announce(20)).isTrue();
        assertThat(available()).containsExactly("m30", "m20");
        assertThat(unread.early().get(1).commitLogOffset()).isEqualTo(20);
    }

    @Test
    void oneWithoutContentHoldsBackTheLaterOnes_MQTT_4_6_0_5() {
        announce(20);
        assertThat(unread.announce(30, null, UNLIMITED)).isFalse();
        assertThat(announce(40)).isFalse();
        assertThat(unread.announce(50, null, UNLIMITED)).isFalse();
        announce(60);
        assertThat(available()).containsExactly("m20");

        unread.readTo(30);
        assertThat(available()).containsExactly("m40");

        unread.readTo(50);
        assertThat(available()).containsExactly("m60");
    }

    @Test
    void ignoresMessagesThatWereReadBefore() {
        unread.readTo(30);
        assertThat(announce(20)).isFalse();
        assertThat(announce(30)).isFalse();
        assertThat(announce(40)).as("nothing holds it back").isTrue();
    }

    @Test
    void numbersHaveNoGaps() {
        announce(20);
        announce(30);
        long end = unread.early().end();
        unread.readTo(30);
        assertThat(unread.early().first()).isEqualTo(end);
        announce(40);
        assertThat(unread.early().get(end).commitLogOffset()).isEqualTo(40);
    }

    @Test
    void theFirstMessageOfEachStreamMustBeRead() {
        assertThat(unread.announce(20, content(20, 2), UNLIMITED)).isFalse();
        unread.readTo(20);
        assertThat(unread.announce(30, content(30, 2), UNLIMITED)).isTrue();
        unread.clear();
        assertThat(unread.announce(40, content(40, 2), UNLIMITED)).isFalse();
    }

    @Test
    void dropsTheContentAboveItsLimits() {
        Content large = content(20, 1);
        assertThat(unread.announce(20, large, large.message().weight() - 1)).isFalse();
        assertThat(unread.weight()).isZero();
        unread.readTo(20);
        for (int i = 0; i < UnreadMessages.MOST; i++) {
            assertThat(announce(100 + i)).isTrue();
        }
        assertThat(announce(5_000)).isFalse();
        assertThat(available()).hasSize(UnreadMessages.MOST);
        unread.readTo(5_000);
        assertThat(unread.weight()).isZero();
    }

    private boolean announce(long position) {
        return unread.announce(position, content(position, 1), UNLIMITED);
    }

    private static Content content(long position, long stream) {
        Payload payload = Payload.ofUtf8("m" + position);
        return new Content(new Message(new TopicName("a"), payload, Qos.AT_LEAST_ONCE, false, null), stream);
    }

    private List<String> available() {
        MessageWindow early = unread.early();
        return LongStream.range(early.first(), early.end())
                .mapToObj(number -> early.get(number).message().payload().utf8())
                .toList();
    }
}
