// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.DottedFilters;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.topic.FilterIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class QueuesOfTenantsTest {
    private static final Tenant ACME = new Tenant("acme");
    private static final List<Tenant> ALL = List.of(Tenant.DEFAULT, ACME, new Tenant("acme2"));

    @ParameterizedTest
    @ValueSource(strings = {"orders", "$x", "/a/+/#", "%23"})
    void aSessionIsQualifiedLikeAnyClientId(String name) {
        ClientId session = QueueIds.sessionOf(ACME.qualify(name));

        assertThat(session).isEqualTo(ACME.qualify(QueueIds.sessionOf(name)));
        assertThat(session.value()).startsWith(QueueIds.prefixOf(ACME)).doesNotStartWith(QueueIds.PREFIX);
        assertThat(QueueIds.nameOf(session)).isEqualTo(ACME.qualify(name));
        assertThat(Forward.isSession(session)).isFalse();
    }

    @Test
    void theDefaultTenantKeepsItsSessions() {
        assertThat(QueueIds.sessionOf("a#").value()).isEqualTo("$share//queue/a%23");
        assertThat(Forward.sessionOf("f").value()).isEqualTo("$share//forward/f");
        assertThat(Forward.sessionOf(ACME.qualify("f")))
                .isEqualTo(ACME.qualify(Forward.sessionOf("f")))
                .matches(Forward::isSession);
    }

    @Test
    void aDottedFilterMatchesOnlyInItsTenant() {
        FilterIndex index = new FilterIndex();
        ALL.forEach(each -> index.add(each.qualify(DottedFilters.of("+/b/#"))));

        for (Tenant each : ALL) {
            List<TopicFilter> found = new ArrayList<>();
            index.match(each.qualify(new TopicName("a.b/c")), found::add);
            index.match(each.qualify(new TopicName("a/b/c.d")), found::add); // the plain filter has it
            index.match(each.qualify(new TopicName("$a.b/c")), found::add);
            assertThat(found).containsExactly(each.qualify(DottedFilters.of("+/b/#")));
        }
    }

    private static QueueDefinition bound(Tenant tenant, Binding binding) {
        QueueDefinition declared = new QueueDefinition(
                new QueueSettings(true, false, "", 0, 0),
                List.of(tenant.qualify(new TopicFilter("$amqp/amq.default/q"))),
                List.of());
        return declared.following(List.of(declared.ways().get(0), binding), StartPoint.EARLIEST);
    }

    @Test
    void aQueueReadsOnlyItsTenantWithTheSameBindings() {
        Binding binding = new Binding("amq.topic", null, new Binding.Key("a/+"));
        QueueDefinition plain = bound(Tenant.DEFAULT, binding);
        QueueDefinition queue = bound(ACME, binding);

        assertThat(queue.ways()).isEqualTo(plain.ways());
        assertThat(queue.filters())
                .isEqualTo(plain.filters().stream().map(ACME::qualify).toList());
        assertThat(queue.pseudoFilters().stream().map(Tenant::local)).containsExactlyElementsOf(plain.pseudoFilters());
        assertThat(queue.pseudoFilters())
                .filteredOn(mark -> QueueDefinition.periodIn(mark) != null)
                .extracting(Tenant::of)
                .containsExactly(ACME, ACME);
        assertThat(QueueDefinition.FORMAT.decode(QueueDefinition.FORMAT.encode(queue)))
                .isEqualTo(queue);
    }

    @Test
    void bindingsCompareLocalNames() {
        Message message = new Message(
                ACME.qualify(new TopicName("a/1")),
                Payload.EMPTY,
                Qos.AT_LEAST_ONCE,
                false,
                ACME.qualify(new ClientId("car")));
        RoutedMessage routed = new RoutedMessage(message, RoutingNote.NONE);

        assertThat(routed.keys()).containsExactly("a/1");
        assertThat(routed.header(RoutedMessage.CLIENT_HEADER)).isEqualTo("scar");
        assertThat(routed.header(RoutedMessage.TOPIC_HEADER)).isEqualTo("sa/1");
    }
}
