// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LateRetainedTest {
    private static final Tenant ACME = new Tenant("acme");
    private static final long PUBLISHED_AT = System.currentTimeMillis();

    private final AccessStore access = new MemoryAccessStore();
    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final CountingMeters meters = new CountingMeters();
    private final Tenants outdated = newCopy();
    private final LateRetained late =
            new LateRetained(metadata, outdated, meters.discard("retain_failed"), Host.system());

    @ParameterizedTest
    @CsvSource({"false, false, 1", "true, false, 0", "true, true, 0"})
    void retainsAValueOnlyForTheTenantThatHasPublishedIt(boolean isDeleted, boolean hasNamesake, int expected) {
        TenantEntry first = new TenantEntry(ACME, TenantEntry.State.ACTIVE, PUBLISHED_AT - 1, List.of());
        TenantEntry namesake = new TenantEntry(ACME, TenantEntry.State.ACTIVE, PUBLISHED_AT + 1, List.of());
        assertThat(outdated.replace(ACME, null, first)).isCompletedWithValue(true);
        if (isDeleted) {
            assertThat(newCopy().replace(ACME, first, hasNamesake ? namesake : null))
                    .isCompletedWithValue(true);
        }
        String topic = ACME.qualify("lamp");

        late.add(new Message(new TopicName(topic), Payload.ofUtf8("on"), Qos.AT_MOST_ONCE, true, null), PUBLISHED_AT);

        await().until(() -> retainedIn(topic) + meters.discarded("retain_failed") == 1);
        assertThat(retainedIn(topic)).isEqualTo(expected);
    }

    private int retainedIn(String topic) {
        return Host.system()
                .join(metadata.find(new TopicFilter(topic), null, 1_000))
                .messages()
                .size();
    }

    private Tenants newCopy() {
        return Tenants.of(new AccessFeed(access, Runnable::run, () -> 0));
    }
}
