// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FilterLimitsTest {

    @Test
    void theFirstMatchingRuleDecides() {
        FilterLimits ages =
                FilterLimits.ofAges(List.of("car/+/update:NONE", "car/+/door : 30 s", "car/#:2H", "aa:bb:7d"));

        assertThat(ages.find(new TopicName("car/1/update"))).isNull();
        assertThat(ages.find(new TopicName("car/1/door")).limit()).isEqualTo(30_000);
        assertThat(ages.find(new TopicName("car")).limit()).isEqualTo(7_200_000);
        assertThat(ages.find(new TopicName("aa:bb")).limit()).isEqualTo(604_800_000);
        assertThat(ages.find(new TopicName("bus/1"))).isNull();
    }

    @Test
    void appliesToTheLocalNamesOfAllTenants() {
        FilterLimits counts = FilterLimits.ofCounts(List.of("car/#:10", "#:20"));
        Tenant acme = new Tenant("acme");

        assertThat(counts.find(acme.qualify(new TopicName("car/1"))).limit()).isEqualTo(10);
        assertThat(counts.find(acme.qualify(new TopicName("$SYS/x")))).isNull();
        assertThat(counts.ofAll(acme.qualify(new TopicFilter("#")))).hasSize(2);
        assertThat(counts.mayLimit(acme.qualify(new TopicFilter("car/+")))).isTrue();
    }

    @Test
    void knowsWhetherAllOrAnyTopicsOfAFilterAreLimited() {
        FilterLimits counts = FilterLimits.ofCounts(List.of("car/7/#:none", "car/+/news:10", "car/#:1000"));

        assertThat(counts.ofAll(new TopicFilter("car/1/#")))
                .map(FilterLimits.Rule::limit)
                .containsExactly(10L, 1_000L);
        assertThat(counts.ofAll(new TopicFilter("car/1/news"))).hasSize(1);
        assertThat(counts.ofAll(new TopicFilter("car/+/news"))).isEmpty();
        assertThat(counts.ofAll(new TopicFilter("+/1/news"))).isEmpty();
        assertThat(counts.mayLimit(new TopicFilter("+/1/news"))).isTrue();
        assertThat(counts.mayLimit(new TopicFilter("car/7/news"))).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a/#|a time from 1s
            a/#:30|a time from 1s
            a/#:0s|a time from 1s
            a/#:1.5h|a time from 1s
            a/#:9999d|a time from 1s
            a/#:1h # doors|a time from 1s
            :1h|empty
            a/#/b:1h|only as the whole last level
            a:1h; b:2h|commas between the rules
            a:1h b:2h|commas between the rules
            a:1h，b:2h|commas between the rules
            "a":1h|commas between the rules
            cmd/%c:1h|+ for such a level
            $share/g/a:1h|without $share
            a:1h,,b:1h|an empty rule
            a/#:1h,a/b:1s|a/b:1s never applies
            a:1h,a:2h|each filter once
            """)
    void refusesMistakes(String rules, String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FilterLimits.ofAges(List.of(rules.split(","))))
                .withMessageContaining(text);
    }

    @Test
    void refusesValuesThatWouldDiscardAllOrNothing() {
        assertThatIllegalArgumentException().isThrownBy(() -> FilterLimits.ofCounts(List.of("a:0")));
        assertThatIllegalArgumentException().isThrownBy(() -> FilterLimits.ofFilters(List.of("a:true")));
    }
}
