// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ForwardedForTest {

    private final ForwardedFor header =
            new ForwardedFor(List.of(Network.parse("10.0.0.0/8"), Network.parse("127.0.0.1")));

    /** A semicolon begins a further line of the header. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            203.0.113.9                        | 203.0.113.9
            192.0.2.1, 203.0.113.9, 10.0.0.2   | 203.0.113.9
            192.0.2.1; 203.0.113.9; 10.0.0.2   | 203.0.113.9
            203.0.113.9:4711                   | 203.0.113.9
            [2001:db8::7]:4711                 | 2001:db8:0:0:0:0:0:7
            2001:db8::7                        | 2001:db8:0:0:0:0:0:7
            10.0.0.3, 10.0.0.2                 | 10.0.0.3
            192.0.2.1, unknown, 10.0.0.2       | 10.0.0.2
            192.0.2.1, localhost               | forwarded:127.0.0.1
            127.0.0.8                          | forwarded:127.0.0.8
            ::ffff:127.0.0.8                   | forwarded:127.0.0.8
            ::1                                | forwarded:0:0:0:0:0:0:0:1
            """)
    void takesTheRightmostAddressThatIsNoProxy(String lines, String client) {
        assertThat(header.clientOf("127.0.0.1", List.of(lines.split(";", -1)))).isEqualTo(client);
    }

    @Test
    void aForwardedLoopbackAddressIsNoAddressForLoginsAndRules() {
        assertThat(Network.addressOf(header.clientOf("10.0.0.1", List.of("127.0.0.1"))))
                .isNull();
        assertThat(Network.addressOf(header.clientOf("10.0.0.1", List.of("::1"))))
                .isNull();
    }
}
