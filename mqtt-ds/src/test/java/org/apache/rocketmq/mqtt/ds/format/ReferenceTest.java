// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Lifetimes;
import org.apache.rocketmq.mqtt.ds.format.Reference.OfService;
import org.apache.rocketmq.mqtt.ds.format.Reference.Target;
import org.junit.jupiter.api.Test;

final class ReferenceTest {

    private static final Reference BURST = new Reference(
            "MQTT_DISPATCH.KEY",
            IntStream.range(0, Reference.MOST)
                    .mapToObj(n -> new Target("topic" + n, n % 4, 100L + n, 9_000_000_000L + n, 300))
                    .toList(),
            Map.of("%LMQ%a", (1L << 63) | 1, "%LMQ%b", 6L));

    private static final Reference OF_SERVICES = new Reference(
            "MQTT_DISPATCH.KEY",
            List.of(
                    new Target("t", 1, 2, 3, 4, new OfService(-5, true)),
                    new Target("t", 1, 3, 700, 4, new OfService(6, false))),
            Map.of("%LMQ%a", 3L));

    @Test
    void readsWhatItWrites() {
        assertThat(Reference.decode(stored(BURST))).isEqualTo(BURST);
        assertThat(Reference.decode(stored(OF_SERVICES))).isEqualTo(OF_SERVICES);
    }

    @Test
    void restoresOffsetsThatEarlierReleasesHaveCutTo50Bits() {
        long step = 1L << 50;
        List<Long> whole = List.of(5 * step - 300, 5 * step, 5 * step + 300);
        for (long mask : List.of(step - 1, -1L)) {
            List<Target> targets = whole.stream()
                    .map(offset -> new Target("t", 0, 0, offset & mask, 300))
                    .toList();
            MessageExt stored = stored(new Reference(BURST.id(), targets, Map.of("%LMQ%a", 7L)));
            stored.setCommitLogOffset(5 * step + 600);

            Reference read = Reference.decode(stored);

            assertThat(read.targets()).map(Target::logOffset).isEqualTo(whole);
            assertThat(read.contentId().logOffsets().array())
                    .containsExactly(whole.stream().mapToLong(Long::longValue).toArray());
        }
    }

    @Test
    void readsOnlyTheQueueOfItsReader() {
        assertThat(Reference.decode(stored(BURST), "%LMQ%b"))
                .isEqualTo(new Reference(BURST.id(), BURST.targets(), Map.of("%LMQ%b", 6L)));
    }

    @Test
    void tellsTheSameMessagesInAnotherOrderApart() {
        for (Reference written : List.of(BURST, OF_SERVICES)) {
            List<Target> reversed = new ArrayList<>(written.targets());
            Collections.reverse(reversed);

            assertThat(Reference.decode(stored(written)).contentId())
                    .isEqualTo(written.contentId())
                    .isNotEqualTo(new Reference(written.id(), reversed, written.queues()).contentId());
        }
    }

    @Test
    void numbersTheMessagesOfAQueue() {
        assertThat(BURST.numbersIn("%LMQ%a")).containsExactly(0, 63);
        assertThat(BURST.numbersIn("%LMQ%b")).containsExactly(1, 2);
        assertThat(BURST.numbersIn("%LMQ%c")).isEmpty();
    }

    @Test
    void tellsLifetimesBehindTheBytesThatEarlierReleasesRead() {
        Reference told = new Reference(
                OF_SERVICES.id(),
                OF_SERVICES.targets(),
                OF_SERVICES.queues(),
                List.of(Lifetimes.of(true, 0), Lifetimes.of(false, 70)));

        assertThat(Reference.decode(stored(told))).isEqualTo(told);
        assertThat(stored(told).getBody()).startsWith(stored(OF_SERVICES).getBody());
        assertThat(told.lifetimesIn("%LMQ%a")).isEqualTo(new Lifetimes(1, Lifetimes.FOREVER, 1, 70));
    }

    @Test
    void takesUnknownLifetimesAsEndless() {
        assertThat(BURST.lifetimesIn("%LMQ%a")).isEqualTo(new Lifetimes(0, 0, 2, Lifetimes.FOREVER));
    }

    @Test
    void refusesABodyThatIsCutOff() {
        MessageExt stored = stored(OF_SERVICES);
        byte[] body = stored.getBody();
        for (int length = 0; length < body.length; length++) {
            stored.setBody(Arrays.copyOf(body, length));
            assertThat(Reference.decode(stored)).as("%d bytes", length).isNull();
        }
    }

    private static MessageExt stored(Reference reference) {
        MessageCodec.Encoded encoded = reference.encode();
        MessageExt stored = new MessageExt();
        stored.setTopic(Reference.topicOf(reference.id()));
        stored.setBody(encoded.body().bytes());
        MessageAccessor.setProperties(stored, encoded.properties());
        return stored;
    }
}
