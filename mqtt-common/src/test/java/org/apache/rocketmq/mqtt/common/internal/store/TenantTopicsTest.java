// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What names mean after a client of a tenant has sent them. */
final class TenantTopicsTest {
    private static final Tenant ACME = new Tenant("acme");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a",
                "/",
                "$x",
                "$SYS/uploadToken",
                "$SYS/brokers/g/clients/c/connected",
                "$SYS/broker/uptime",
                "$SYS/broker/connection/b",
                "$delayed/5/a",
                "$delayed/5/",
                "$delayed/x/a",
                "$delayed/5/$delayed/5/a",
                "$delayed/5/$reply/a",
                "$delayed/5/$events/a",
                "$reply/$api/1",
                "$share/g",
                "$share//a",
                "$share/g/a",
                "$share/g/$s/earliest/a",
                "$queue/",
                "$queue/$exclusive/a",
                "$s/earliest/a",
                "$s/never/a",
                "$s/earliest/$SYS/a",
                "$sp/earliest/+/a",
                "$stream/n/#",
                "$SYS/brokers/#",
                "$amqp/#",
                "$dotted/a/b",
                "#"
            })
    void aNameMeansTheSameInEachTenant(String name) {
        TopicFilter filter = new TopicFilter(name);
        TopicFilter admitted = ACME.admit(filter);
        assertThat(SpecialTopics.faultOfSubscription(admitted, null))
                .isEqualTo(SpecialTopics.faultOfSubscription(filter, null));
        assertThat(SpecialTopics.canBePartial(admitted)).isEqualTo(SpecialTopics.canBePartial(filter));
        assertThat(SystemTopics.showsClients(admitted.value())).isEqualTo(SystemTopics.showsClients(name));
        if (!filter.hasWildcard()) {
            TopicName topic = new TopicName(name);
            assertThat(SpecialTopics.faultOf(ACME.admit(topic))).isEqualTo(SpecialTopics.faultOf(topic));
            assertThat(SpecialTopics.isApiAnswer(ACME.admit(topic))).isEqualTo(SpecialTopics.isApiAnswer(topic));
            assertThat(SystemTopics.hasFigures(ACME.admit(topic).value())).isEqualTo(SystemTopics.hasFigures(name));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$tenant:acme/a",
                "$tenant:other/a",
                "$tenant:acme$SYS/a",
                "$tenant:",
                "a/$tenant:acme/b",
                "$delayed/5/$tenant:acme/a",
                "$share/g/$tenant:acme/a",
                "$share/$tenant:acme/a",
                "$s/earliest/$tenant:acme/a"
            })
    void noClientCanSendAQualifiedName(String name) {
        for (Tenant tenant : List.of(Tenant.DEFAULT, ACME)) {
            assertThat(SpecialTopics.faultOf(tenant.admit(new TopicName(name)))).contains("$tenant: is for gateways");
            assertThat(SpecialTopics.faultOfSubscription(tenant.admit(new TopicFilter(name)), null))
                    .contains("$tenant: is for gateways");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"$tenant:acme/", "$tenant:acme/$SYS/a", "a/$tenant:acme/b", "$tenant:acme/$tenant:b/a"})
    void refusesWhatQualifyingCannotGive(String name) {
        assertThat(SpecialTopics.faultOf(new TopicName(name))).isNotNull();
        assertThat(SpecialTopics.faultOfSubscription(new TopicFilter(name), null))
                .isNotNull();
    }

    @Test
    void refusesANameWithoutRoomForItsTenant() {
        String longest = "a".repeat(65_535 - "$tenant:acme/".length());

        assertThat(SpecialTopics.faultOf(ACME.admit(new TopicName(longest)))).isNull();
        assertThat(SpecialTopics.faultOf(ACME.admit(new TopicName(longest + "a"))))
                .startsWith("too long");
        assertThat(SpecialTopics.faultOfSubscription(ACME.admit(new TopicFilter(longest + "a")), null))
                .startsWith("too long");
    }

    @Test
    void aClientHasOnlyFiltersOfItsTenant() {
        ClientId client = new ClientId("c");
        TopicFilter filter = new TopicFilter("$share/g/#");

        assertThat(SpecialTopics.faultOfSubscription(ACME.qualify(client), ACME.qualify(filter), null))
                .isNull();
        assertThat(SpecialTopics.faultOfSubscription(client, ACME.qualify(filter), null))
                .contains("another tenant");
        assertThat(SpecialTopics.faultOfSubscription(ACME.qualify(client), filter, null))
                .contains("another tenant");
    }

    @Test
    void aReasonHasLocalNames() {
        assertThat(Tenant.localIn("topic=$tenant:acme$SYS/a of $tenant:acme/c: $tenant: is for gateways"))
                .isEqualTo("topic=$SYS/a of c: $tenant: is for gateways");
    }
}
