// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TenantTest {
    private static final Tenant ACME = new Tenant("acme");
    private static final List<Tenant> ALL = List.of(Tenant.DEFAULT, ACME, new Tenant("acme2"));

    @ParameterizedTest
    @CsvSource({
        "a/b, $tenant:acme/a/b",
        "'#', $tenant:acme/#",
        "/, $tenant:acme//",
        "$SYS/#, $tenant:acme$SYS/#",
        "$share/g/+/b, $share/g/$tenant:acme/+/b",
        "$oshare/g/$SYS/x, $oshare/g/$tenant:acme$SYS/x",
        "$queue/a/b, $queue/$tenant:acme/a/b",
        "$sp/earliest/a, $sp/earliest/$tenant:acme/a"
    })
    void aFilterKeepsItsPrefixInFront(String local, String qualified) {
        assertThat(ACME.qualify(new TopicFilter(local)).value()).isEqualTo(qualified);
        assertThat(Tenant.of(qualified)).isEqualTo(ACME);
        assertThat(Tenant.local(qualified)).isEqualTo(local);
        assertThat(Tenant.faultOfLocal(qualified)).isNotNull();
    }

    @Test
    void onlyTheDelayStaysInFrontOfATopic() {
        assertThat(ACME.qualify(new TopicName("$delayed/5/a"))).hasToString("$delayed/5/$tenant:acme/a");
        assertThat(ACME.qualify(new TopicName("$share/g/a"))).hasToString("$tenant:acme$share/g/a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"#", "+", "+/#", "+/+", "a/#", "/#", "$SYS/#", "$SYS/+", "a/b"})
    void aFilterMatchesWhatItDoesWithoutTenantsAndNothingOfOthers(String text) {
        TopicFilter filter = new TopicFilter(text);
        for (String local : List.of("a", "a/b", "/", "/a", "$SYS", "$SYS/x", "$x/b", "acme/a")) {
            TopicName topic = new TopicName(local);
            for (Tenant reader : ALL) {
                for (Tenant writer : ALL) {
                    assertThat(reader.qualify(filter).matches(writer.qualify(topic)))
                            .as("%s of %s, %s of %s", filter, reader, topic, writer)
                            .isEqualTo(reader.equals(writer) && filter.matches(topic));
                }
            }
        }
    }

    @Test
    void aMessageToOneClientStaysInItsTenant() {
        assertThat(ACME.qualify(new TopicName("a/p2p/car")).addressee()).isEqualTo(ACME.qualify(new ClientId("car")));
        assertThat(ACME.qualify(new TopicName("p2p/car")).addressee()).isNull();
        assertThat(new TopicName("a/p2p/$tenant:acme/car").addressee()).isNull();
        assertThat(ACME.qualify(new TopicName("$reply/x")).isReply()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "$tenant:", "$tenant:acme", "$tenant:/a", "$tenant:A/a", "$tenant:default/a"})
    void otherNamesBelongToTheDefaultTenant(String name) {
        assertThat(Tenant.of(name)).isEqualTo(Tenant.DEFAULT);
        assertThat(Tenant.local(name)).isEqualTo(name);
    }
}
