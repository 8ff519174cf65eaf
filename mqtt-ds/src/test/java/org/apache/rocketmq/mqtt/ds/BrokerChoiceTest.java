// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.send.BrokerChoice;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BrokerChoiceTest {

    private static int hash(BrokerChoice choice, String topic, @Nullable String publisher) {
        return choice.hashOf(new TopicName(topic), publisher == null ? null : new ClientId(publisher), true);
    }

    @Test
    void keepsAllTopicsAndPublishersOfAFirstLevelTogether() {
        assertThat(hash(BrokerChoice.FIRST_LEVEL, "a/1", "one"))
                .isEqualTo(hash(BrokerChoice.FIRST_LEVEL, "a/2/x", "other"))
                .isEqualTo(hash(BrokerChoice.FIRST_LEVEL, "a", null))
                .isNotEqualTo(hash(BrokerChoice.FIRST_LEVEL, "b/1", "one"));
    }

    @Test
    void usesTheLocalLevelsOfATenant() {
        Tenant acme = new Tenant("acme");
        assertThat(hash(BrokerChoice.FIRST_LEVEL, acme.qualify("a/1"), null))
                .isEqualTo(hash(BrokerChoice.FIRST_LEVEL, acme.qualify("a/2"), null))
                .isNotEqualTo(hash(BrokerChoice.FIRST_LEVEL, acme.qualify("b/1"), null));
        BrokerChoice choice = byDevice("2", "sp:3");
        assertThat(hash(choice, acme.qualify("up/car-7/speed"), null))
                .isEqualTo(hash(choice, acme.qualify("down/p2p/car-7"), null))
                .isEqualTo(hash(choice, acme.qualify("sp/plant/car-7"), null))
                .isNotEqualTo(hash(choice, acme.qualify("up/car-8/speed"), null));
    }

    @Test
    void keepsAllTopicsOfAPublisherTogether() {
        assertThat(hash(BrokerChoice.PUBLISHER, "a/1", "one"))
                .isEqualTo(hash(BrokerChoice.PUBLISHER, "b/2", "one"))
                .isNotEqualTo(hash(BrokerChoice.PUBLISHER, "a/1", "other"));
    }

    @Test
    void aLeadingSlashIsALevelButHidesNoAddressee() {
        assertThat(hash(BrokerChoice.FIRST_LEVEL, "/a/1", null))
                .isEqualTo(hash(BrokerChoice.FIRST_LEVEL, "/b/1", null))
                .isEqualTo("".hashCode());
        BrokerChoice choice = byDevice("3");
        assertThat(hash(choice, "/down/p2p/car-7", null)).isEqualTo(hash(choice, "/up/car-7/speed", null));
        assertThat(choice.hashOf(new TopicName("/down/p2p/car-7"), null, false)).isEqualTo("p2p".hashCode());
    }

    private static BrokerChoice byDevice(String... levels) {
        return BrokerChoice.byDevice(List.of(levels)).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "up/car-7/speed, car-7",
        "down/car-7, car-7",
        "down/p2p/car-7, car-7",
        "down/p2p/depot/car-7, depot/car-7",
        "spBv1.0/plant/NDATA/car-7/door, car-7",
        "spBv1.0/p2p/car-7, car-7",
        "$aws/things/car-7/shadow, car-7",
        "spBv1.0/STATE/host, spBv1.0",
        "news/sport, news",
        "alone, alone",
        "$SYS/brokers/one, $SYS",
        "up//speed, ''"
    })
    void findsTheDeviceOfATopic(String topic, String device) {
        assertThat(hash(byDevice("2", "spBv1.0:4", "news:1", "$aws:3"), topic, "any"))
                .isEqualTo(device.hashCode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "100", "x", ":2", "a/b:2", "a:", "2,3", "a:2,a:3", "+:2"})
    void refusesInvalidLevels(String levels) {
        assertThat(BrokerChoice.byDevice(List.of(levels.split(",", -1)))).isEmpty();
    }

    @Test
    void choosesByTopicLikeEarlierReleases() {
        assertThat(hash(BrokerChoice.TOPIC, "a/1", "one")).isEqualTo("a/1".hashCode());
    }
}
