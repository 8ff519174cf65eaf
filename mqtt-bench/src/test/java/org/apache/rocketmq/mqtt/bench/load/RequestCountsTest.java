// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RequestCountsTest {
    private static final String SECTION = "requests_per_message";

    private final Report report = new Report("test");

    @Test
    void dividesTheGrowthAtAllGatewaysByTheMessages() {
        MetricsPage before = MetricsPage.parse("mqtt_broker_requests_total{kind=\"send\"} 100");
        MetricsPage one = MetricsPage.parse("""
                mqtt_broker_requests_total{kind="send"} 130
                mqtt_broker_requests_total{kind="pull"} 5
                mqtt_pulls_total{kind="tail"} 4
                mqtt_meta_commands_total{kind="WriteSession"} 20
                mqtt_meta_commands_total{kind="RenewNode"} 1
                mqtt_meta_entries_total 7
                """);
        MetricsPage other = MetricsPage.parse("mqtt_broker_requests_total{kind=\"send\"} 20");

        new RequestCounts(before, one.plus(other)).describe(report, 100);

        assertThat(Stream.of(
                                "sends",
                                "pulls",
                                "other_requests",
                                "session_writes",
                                "other_metadata_changes",
                                "metadata_entries")
                        .map(name -> report.number(SECTION, "", name)))
                .containsExactly(0.5, 0.05, 0.0, 0.2, 0.01, 0.07);
    }

    @Test
    void hasNoFigureForRequestsThatAServerDoesNotCount() {
        new RequestCounts(MetricsPage.EMPTY, MetricsPage.parse("mqtt_meta_commands_total{kind=\"WriteSession\"} 4"))
                .describe(report, 2);

        assertThat(report.find(SECTION, "", "session_writes")).hasValue(2);
        assertThat(report.find(SECTION, "", "sends")).isEmpty();
    }
}
