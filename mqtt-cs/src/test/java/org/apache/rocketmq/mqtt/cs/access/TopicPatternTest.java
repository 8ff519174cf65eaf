// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import static org.apache.rocketmq.mqtt.cs.access.TestRules.person;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TopicPatternTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            site/%c/#,    p2p,   site/p2p/car,   false
            site/p%c/#,   2p,    site/p2p/car,   false
            %u/#,         phone, ann/p2p/car,    false
            /%u/#,        phone, /ann/p2p/car,   false
            /site/%c/#,   p2p,   /site/p2p/car,  false
            %u/+/car,     phone, ann/p2p/car,    false
            %u/#,         phone, ann/p2p/phone,  true
            %u/#,         phone, ann/door/p2p/a, true
            %u/p2p/#,     phone, ann/p2p/car,    true
            site/p2p/%u,  phone, site/p2p/ann,   true
            site/#,       phone, site/p2p/car,   true
            """)
    void theOwnTopicsOfAClientAddressNoOtherClient(String pattern, String client, String topic, boolean isAllowed) {
        assertThat(TestRules.of("allow both topic=" + pattern).publish(person("ann", client), topic))
                .isEqualTo(isAllowed);
    }

    @ParameterizedTest
    @CsvSource({"%u/#", "%u/p2p/#"})
    void aDenialCoversMessagesToOtherClients(String pattern) {
        assertThat(TestRules.of("deny both topic=" + pattern, "allow both").publish(person("ann", "c"), "ann/p2p/car"))
                .isFalse();
    }
}
