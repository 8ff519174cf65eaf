// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.amqp.mapping.AmqpMessage;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Two gateways with the same metadata. */
final class TenantExchangesTest {
    private static final Tenant ACME = new Tenant("acme");
    private static final Tenant OTHER = new Tenant("other");
    private static final Exchange LOGS = new Exchange(Exchange.Type.TOPIC, true, false, false, null);

    private final FakePorts fakes = new FakePorts();
    private final Tenants tenants = Tenants.of(new MemoryAccessStore().newFeed());
    private final TenantExchanges here = gateway(fakes.ports());
    private final TenantExchanges there = gateway(fakes.ports(fakes.cluster.join("there")));

    private TenantExchanges gateway(Ports ports) {
        return new TenantExchanges(
                Host.system(), fakes.metadata, ports.routes(), ports.nodes(), ports.peers(), tenants);
    }

    private static <T> T finish(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private static @Nullable Routed routeNow(Exchanges exchanges, String exchange) {
        AmqpMessage sent = new AmqpMessage(exchange, "k", new AMQP.BasicProperties(), new byte[0]);
        return exchanges.routeNow(sent, new ClientId("service"), 0, true);
    }

    private static void declareLogs(Exchanges exchanges) throws Exception {
        Topology read = finish(exchanges.latest());
        assertThat(finish(exchanges.save(read, read.declare("logs", LOGS)))).isTrue();
        finish(exchanges.announce());
    }

    @Test
    void eachTenantHasItsOwnBookmarks() throws Exception {
        declareLogs(here.of(ACME));
        assertThat(finish(there.of(Tenant.DEFAULT).find("logs"))).isEmpty();
        declareLogs(here.of(Tenant.DEFAULT));

        assertThat(finish(fakes.metadata.load("")))
                .containsOnlyKeys(
                        "amqp/exchange/logs",
                        "amqp/version",
                        "$tenant:acme/amqp/exchange/logs",
                        "$tenant:acme/amqp/version");
        assertThat(finish(there.of(ACME).find("logs"))).contains(LOGS);
        assertThat(finish(there.of(OTHER).find("logs"))).isEmpty();
    }

    @Test
    void aChangeLeavesTheCopiesOfOtherTenantsValid() throws Exception {
        Topology before = finish(there.of(OTHER).latest());

        declareLogs(here.of(ACME));

        assertThat(routeNow(there.of(OTHER), "amq.fanout")).isNotNull();
        assertThat(finish(there.of(OTHER).latest())).isSameAs(before);
    }

    @Test
    void aQueueWaitsOnlyForThePublishersOfItsTenant() throws Exception {
        finish(there.of(ACME).latest());
        Routed unstored = Objects.requireNonNull(routeNow(there.of(ACME), "amq.fanout"));

        CompletionStage<Void> ofAcme = here.of(ACME).awaitPublishers();
        finish(here.of(OTHER).awaitPublishers());
        finish(here.of(Tenant.DEFAULT).awaitPublishers());
        assertThat(ofAcme).isNotDone();

        unstored.onFinished().run();
        finish(ofAcme);
    }

    @Test
    void forgetsADeletedTenant() throws Exception {
        TenantEntry entry = new TenantEntry(ACME, TenantEntry.State.ACTIVE, 0, List.of());
        finish(tenants.replace(ACME, null, entry));
        Exchanges before = here.of(ACME);

        finish(tenants.replace(ACME, entry, null));

        assertThat(here.of(ACME)).isNotSameAs(before);
    }
}
