// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LmqNamesTest {

    @Test
    void usesTheNamesOfRocketmqMqttForPlainTopics() {
        assertThat(name("a")).isEqualTo("%LMQ%a");
        assertThat(name("a/b")).isEqualTo("%LMQ%a%b%");
        assertThat(name("/a/b")).isEqualTo("%LMQ%%a%b%");
        assertThat(name("a/+")).isEqualTo("%LMQ%a%+%");
        assertThat(name("a/#")).isEqualTo("%LMQ%a%#%");
        assertThat(name("#")).isEqualTo("%LMQ%#");
        assertThat(direct("device-1")).isEqualTo("%LMQ%%p2p%device-1%");
    }

    @Test
    void eachFormOfANameShowsItsTenant() {
        for (Tenant tenant : List.of(new Tenant("acme"), Tenant.DEFAULT)) {
            for (String local : List.of("a", "$SYS/a", "~24tenant:beta/a", "x".repeat(300))) {
                assertThat(List.of(name(tenant.qualify(local)), direct(tenant.qualify(local))))
                        .map(LmqNames::tenantOf)
                        .containsOnly(tenant);
            }
        }
        assertThat(name("x".repeat(300))).isEqualTo("%LMQ%~h%" + LmqNames.sha256("x".repeat(300)));
    }

    @Test
    void givesDifferentNamesToFiltersThatRocketmqMqttConfuses() {
        assertThat(name("a/b/")).isNotEqualTo(name("a/b"));
        assertThat(name("x/a%b")).isNotEqualTo(name("x/a/b"));
        assertThat(name("a//b")).isNotEqualTo(name("a/b"));
        assertThat(name("a,b")).doesNotContain(",");
        assertThat(name("é/x")).isEqualTo("%LMQ%~e%~C3~A9%x");
    }

    @Test
    void avoidsNamesOfLiteTopicsThatStopABroker() {
        assertThat(name("$SYS/#")).isEqualTo("%LMQ%~e%~24SYS%#");
        assertThat(QueueName.fault("%LMQ%$SYS%#%")).isNotNull();
    }

    @Test
    void givesNoFilterTheQueueOfAClient() {
        assertThat(name("/p2p/device-1")).isNotEqualTo(direct("device-1"));
        assertThat(name("%p2p%device-1")).isNotEqualTo(direct("device-1"));
        assertThat(LmqNames.isDirect(name("/p2p"))).isFalse();
        assertThat(LmqNames.isDirect(name("/p2p/#"))).isFalse();
        assertThat(LmqNames.isDirect(direct("device-1"))).isTrue();
    }

    @Test
    void escapesOrHashesClientIds() {
        assertThat(direct("dev/1")).isEqualTo("%LMQ%%p2p%dev%1%");
        assertThat(direct("dev%1")).isEqualTo("%LMQ%%p2p%dev~251%");
        assertThat(direct("x".repeat(65_000))).hasSizeLessThanOrEqualTo(QueueName.MAX_LENGTH);
        assertThat(direct("x".repeat(65_000))).isNotEqualTo(direct("x".repeat(64_999)));
        assertThat(direct("~h/" + "A".repeat(64))).isNotEqualTo(direct("x".repeat(65_000)));
    }

    @Test
    void givesEachKindOfClientQueueItsOwnName() {
        ClientId client = new ClientId("dev/1");
        assertThat(LmqNames.ofRetryQueue(new ClientId("device-1")).value()).isEqualTo("%LMQ%%retry%device-1%");
        assertThat(LmqNames.ofDeadLetterQueue(new ClientId("device-1")).value()).isEqualTo("%LMQ%~d%device-1%");
        assertThat(Set.of(
                        LmqNames.ofDirectQueue(client),
                        LmqNames.ofRetryQueue(client),
                        LmqNames.ofDeadLetterQueue(client)))
                .hasSize(3);
        for (String filter : new String[] {"/retry/device-1", "%retry%device-1", "~d/device-1", "~d%device-1"}) {
            assertThat(name(filter)).doesNotStartWith("%LMQ%%retry%").doesNotStartWith("%LMQ%~d%");
        }
        assertThat(LmqNames.topicOf(LmqNames.ofRetryQueue(client).value())).isNull();
        assertThat(LmqNames.topicOf(LmqNames.ofDeadLetterQueue(client).value())).isNull();
        assertThat(LmqNames.isRetry(LmqNames.ofRetryQueue(client).value())).isTrue();
        assertThat(LmqNames.isRetry(name("/retry"))).isFalse();
        assertThat(LmqNames.ofDeadLetterQueue(new ClientId("é".repeat(30_000))).value())
                .hasSizeLessThanOrEqualTo(QueueName.MAX_LENGTH);
    }

    @Test
    void hashesLongFilters() {
        assertThat(name("a/".repeat(32_000) + "a")).hasSize("%LMQ%~h%".length() + 64);
        assertThat(name("é".repeat(32_000))).isNotEqualTo(name("é".repeat(31_999)));
    }

    @Test
    void findsTheTopicOfAQueue() {
        for (String topic :
                new String[] {"a", "a/b", "/a/b", "a/b/", "a//b", "é/x", "a%b", "a,b", "a~b", "/", "$SYS/x"}) {
            assertThat(LmqNames.topicOf(name(topic))).isEqualTo(topic);
        }
        assertThat(LmqNames.topicOf(name("a/+"))).isNull();
        assertThat(LmqNames.topicOf(direct("x"))).isNull();
        assertThat(LmqNames.topicOf("something")).isNull();
    }

    @Test
    void givesDifferentFiltersDifferentNames() {
        long seed = Long.getLong("seed", 1);
        SplittableRandom random = new SplittableRandom(seed);
        Map<String, String> filterByName = new HashMap<>();
        for (int i = 0; i < 200_000; i++) {
            String filter = random(random);
            if (TopicFilter.fault(filter) != null) {
                continue;
            }
            String name = name(filter);
            String other = filterByName.putIfAbsent(name, filter);
            assertThat(other == null || other.equals(filter))
                    .as("seed %d: %s is the name of %s and of %s", seed, name, other, filter)
                    .isTrue();
            assertThat(QueueName.fault(name)).as("seed %d: %s", seed, filter).isNull();
            if (TopicName.fault(filter) == null && name.length() < 70) {
                assertThat(LmqNames.topicOf(name)).as("seed %d", seed).isEqualTo(filter);
            }
        }
    }

    /**
     * Combines few different pieces, to provoke equal names: separators, escapes, prefixes of the three forms, letters
     * to escape.
     */
    private static String random(SplittableRandom random) {
        String[] pieces = {
            "a", "b", "/", "/", "%", "~", "~e", "~h", "p2p", "é", ",", " ", "+", "#", "$", "2F", "retry", "\\", "😀"
        };
        StringBuilder text = new StringBuilder();
        for (int n = random.nextInt(1, 7); n > 0; n--) {
            text.append(pieces[random.nextInt(pieces.length)]);
        }
        return text.toString();
    }

    private static String name(String filter) {
        return LmqNames.of(new TopicFilter(filter)).value();
    }

    private static String direct(String client) {
        return LmqNames.ofDirectQueue(new ClientId(client)).value();
    }

    @Test
    void findsTheFilterOrClientOfAQueue() {
        for (String filter :
                List.of("a", "a/b", "a/+/#", "#", "+", "/a", "a/", "é/x", "a b%c,d", "$share", "p2p/a", "/p2p/a")) {
            QueueName queue = LmqNames.of(new TopicFilter(filter));
            assertThat(LmqNames.filterOf(queue)).isEqualTo(new TopicFilter(filter));
            assertThat(LmqNames.clientOf(queue)).isNull();
        }
        for (String id : List.of("c", "a/b", "é", "~h%", "x%y")) {
            ClientId client = new ClientId(id);
            assertThat(LmqNames.clientOf(LmqNames.ofDirectQueue(client))).isEqualTo(client);
            assertThat(LmqNames.clientOf(LmqNames.ofRetryQueue(client))).isEqualTo(client);
            assertThat(LmqNames.clientOf(LmqNames.ofDeadLetterQueue(client))).isNull();
            assertThat(LmqNames.filterOf(LmqNames.ofDirectQueue(client))).isNull();
        }
        assertThat(LmqNames.filterOf(LmqNames.ofNodeQueue("node/1"))).isNull();
    }

    @Test
    void findsNoFilterOrClientForAHashedName() {
        QueueName filter = LmqNames.of(new TopicFilter("x".repeat(300)));
        QueueName client = LmqNames.ofDirectQueue(new ClientId("x".repeat(300)));
        assertThat(LmqNames.isHashed(filter)).isTrue();
        assertThat(LmqNames.isHashed(client)).isTrue();
        assertThat(LmqNames.filterOf(filter)).isNull();
        assertThat(LmqNames.clientOf(client)).isNull();
    }

    @Test
    void wideBucketsAreAStoredFormat() {
        assertThat(Stream.of(name("dev/1234/cmd"), name("dev/+/up"), direct("device-1"))
                        .map(queue -> LmqNames.wideBucketOf(queue, 0x1234, 500_000)))
                .containsExactly("%LMQ%~s%w1234-700a8", "%LMQ%~s%w1234-da8", "%LMQ%~s%w1234-c8a4");
    }

    /** With the default budget. */
    @Test
    void aMillionDevicesReadFewMessagesOfOthers() {
        Map<String, Integer> sizes = new HashMap<>();
        for (int i = 0; i < 1_000_000; i++) {
            sizes.merge(LmqNames.wideBucketOf("%LMQ%dev%" + i + "%cmd%", 0x1234, 500_000), 1, Integer::sum);
        }

        assertThat(sizes.values().stream().mapToLong(size -> (long) size * size).sum() / 1e6)
                .isLessThan(4.5);
        assertThat(Stream.of("#", "dev/#", "dev/+/up", "v1/site/+/up", "$SYS/#")
                        .map(filter -> LmqNames.wideBucketOf(name(filter), 0x1234, 500_000)))
                .noneMatch(sizes::containsKey);
    }

    @ParameterizedTest
    @CsvSource({
        "dev/+/up, true",
        "+/up, true",
        "dev/1234/+, false",
        "dev1234/#, false",
        "dev/1234/+/set, false",
        "dev/abc/#, false",
        "dev/abc, false"
    })
    void filtersThatSpanDevicesHaveTheFirstShareOfWideBuckets(String filter, boolean spans) {
        assertThat(LmqNames.wideBucketOf(name(filter), 0x1234, 16).equals("%LMQ%~s%w1234-0"))
                .isEqualTo(spans);
    }
}
