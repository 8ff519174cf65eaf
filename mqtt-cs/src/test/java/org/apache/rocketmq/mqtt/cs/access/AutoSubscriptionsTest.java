// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AutoSubscriptionsTest {
    private static List<String> subscriptions(String client, String user, String... texts) {
        return AutoSubscriptions.parse(List.of(texts)).of(new Person(new ClientId(client), user, "")).stream()
                .map(each -> each.filter().value() + ' ' + each.qos().level())
                .toList();
    }

    @Test
    void fillsInNames() {
        assertThat(subscriptions("c", "u", "cmd/%c:2", "${username}/${clientid}/#:0", "time/12:30"))
                .containsExactly("cmd/c 2", "u/c/# 0", "time/12:30 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"#", "+", "a/b"})
    void aClientCannotWidenItsFilterByItsName(String client) {
        assertThat(subscriptions(client, "", "cmd/%c", "users/%u", "all")).containsExactly("all 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a:3", "a/#/b", "a/${host}", "$delayed/%c", "$exclusive/%c"})
    void refusesWhatCannotWork(String text) {
        assertThatThrownBy(() -> AutoSubscriptions.parse(List.of(text))).isInstanceOf(IllegalArgumentException.class);
    }
}
