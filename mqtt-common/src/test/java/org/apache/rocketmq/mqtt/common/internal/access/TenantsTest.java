// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry.State;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.junit.jupiter.api.Test;

final class TenantsTest {
    private static final Tenant ACME = new Tenant("acme");

    private final AccessStore store = new MemoryAccessStore();
    private final Tenants here = Tenants.of(new AccessFeed(store, Runnable::run, () -> 0));
    private final Tenants there = Tenants.of(new AccessFeed(store, Runnable::run, () -> 0));

    @Test
    void namesTheWayOutIfTheNameServerListsNoTopics() {
        here.namespaces().findTopicsWith(tenant -> CompletableFuture.failedStage(new IllegalStateException("disable")));

        assertThatThrownBy(here.namespaces().earlierUseOf(ACME).toCompletableFuture()::join)
                .hasMessageContainingAll("disable", "--adoptTopics");
    }

    @Test
    void eachGatewayFollowsTheLifeOfATenant() {
        TenantEntry active = new TenantEntry(ACME, State.ACTIVE, 7, List.of("a.example", "b.example"));
        TenantEntry suspended = new TenantEntry(ACME, State.SUSPENDED, 7, List.of());
        assertThat(there.isActive(ACME)).isFalse();

        assertThat(here.replace(ACME, null, active)).isCompletedWithValue(true);
        assertThat(there.replace(ACME, null, suspended)).isCompletedWithValue(false);
        assertThat(there.all()).containsExactly(active);
        assertThat(there.isActive(ACME)).isTrue();
        assertThat(List.of("B.example", "b.example.", "b.example:8883", "b.example.:8883", "\uFF42.example"))
                .allMatch(name -> ACME.equals(there.ofServerName(name)));
        assertThat(List.of("", ".", "::1", "b..example", "b.example.org", "b.example:x"))
                .allMatch(name -> there.ofServerName(name) == null);

        assertThat(there.replace(ACME, active, suspended)).isCompletedWithValue(true);
        assertThat(here.find(ACME)).isEqualTo(suspended);
        assertThat(here.isActive(ACME)).isFalse();

        assertThat(here.replace(ACME, suspended, null)).isCompletedWithValue(true);
        assertThat(there.all()).isEmpty();
    }
}
