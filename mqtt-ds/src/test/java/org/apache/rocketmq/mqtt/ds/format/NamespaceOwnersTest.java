// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NamespaceOwnersTest {
    private static final Tenant ACME = new Tenant("acme");
    private static final String QUEUE = "%LMQ%demo%1%";

    private final MemoryAccessStore store = new MemoryAccessStore();
    private final Tenants tenants = Tenants.of(store.newFeed());

    @Test
    void aMessageOfADeletedTenantsServiceStaysOutOfTheDefaultTenant() {
        TenantEntry entry = new TenantEntry(ACME, TenantEntry.State.DELETING, 1, List.of());
        assertThat(reachesDefaultTenant(tenants))
                .as("a namespace of another application")
                .isTrue();

        assertThat(tenants.replace(ACME, null, entry)).isCompletedWithValue(true);
        assertThat(reachesDefaultTenant(tenants)).isFalse();

        assertThat(tenants.replace(ACME, entry, null)).isCompletedWithValue(true);
        assertThat(tenants.all()).isEmpty();
        assertThat(reachesDefaultTenant(tenants)).isFalse();
        assertThat(reachesDefaultTenant(Tenants.of(store.newFeed())))
                .as("at a new gateway")
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"99, 99, true, false", "100, 99, false, true", "99, 100, true, true", "99, 100, false, false"})
    void hidesMessagesFromBeforeTheTenant(long storedAt, long bornAt, boolean isOfGateway, boolean isShown) {
        assertThat(tenants.replace(ACME, null, new TenantEntry(ACME, TenantEntry.State.ACTIVE, 100, List.of())))
                .isCompleted();
        MessageExt stored = new MessageExt();
        stored.setTopic("acme%demo");
        stored.setStoreTimestamp(storedAt);
        stored.setBornTimestamp(bornAt);
        MessageAccessor.setProperties(stored, new HashMap<>());
        if (isOfGateway) {
            GatewayStamp.put(stored.getProperties(), "key");
        }

        new NamespaceOwners(Set.of(), tenants).assign(stored, false);

        assertThat(MessageCodec.decode(stored) != null).isEqualTo(isShown);
        assertThat(Namespaces.mayEnter(
                        stored, LmqNames.of(ACME.qualify(new TopicFilter("#"))).value()))
                .isEqualTo(isShown);
    }

    private static boolean reachesDefaultTenant(Tenants known) {
        MessageExt stored = new MessageExt();
        stored.setTopic("acme%demo");
        MessageAccessor.putProperty(stored, MessageConst.PROPERTY_INNER_MULTI_DISPATCH, QUEUE);
        new NamespaceOwners(Set.of(), known).assign(stored, false);
        return Namespaces.mayEnter(stored, QUEUE);
    }
}
