// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.Tenants;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.junit.jupiter.api.Test;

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

    private static boolean reachesDefaultTenant(Tenants known) {
        MessageExt stored = new MessageExt();
        stored.setTopic("acme%demo");
        MessageAccessor.putProperty(stored, MessageConst.PROPERTY_INNER_MULTI_DISPATCH, QUEUE);
        new NamespaceOwners(Set.of(), known).assign(stored, false);
        return Namespaces.mayEnter(stored, QUEUE);
    }
}
