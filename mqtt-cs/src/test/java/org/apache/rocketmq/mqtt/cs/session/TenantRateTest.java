// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a client sees while its gateway has no share of the tenant's rates. The simulation tests the rates themselves. */
final class TenantRateTest {
    private static final Tenant ACME = new Tenant("acme");

    private final FakePorts fakes = new FakePorts();
    private final List<Quotas.Demand> demands = new ArrayList<>();
    private final Set<QuotaKind> exhausted = EnumSet.of(QuotaKind.MESSAGE_RATE, QuotaKind.BYTE_RATE);
    private final TestGateway gateway = gateway();

    @SuppressWarnings("unchecked") // the argument of share
    private TestGateway gateway() {
        fakes.tenants = Tenants.of(new MemoryAccessStore().newFeed());
        assertThat(fakes.tenants.replace(ACME, null, new TenantEntry(ACME, TenantEntry.State.ACTIVE, 1, List.of())))
                .isCompletedWithValue(true);
        fakes.authenticator = login -> CompletableFuture.completedStage(
                new Accepted("").in(login.client().value().equals("outside") ? Tenant.DEFAULT : ACME));
        fakes.quotas = (Quotas) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Quotas.class},
                (proxy, method, args) -> method.getName().equals("share")
                        ? share((List<Quotas.Demand>) args[0])
                        : ((QuotaKind) args[0]).isRate());
        return new TestGateway(fakes, TestSettings.defaults());
    }

    private CompletionStage<List<Long>> share(List<Quotas.Demand> asked) {
        demands.addAll(asked);
        return CompletableFuture.completedStage(asked.stream()
                .map(each -> exhausted.contains(each.kind()) ? 0 : Quotas.UNLIMITED)
                .toList());
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private static byte[] messages(int count) {
        return Bytes.joined(
                IntStream.range(0, count).mapToObj(i -> publish("a", "m" + i)).toArray(byte[][]::new));
    }

    private void passSeconds(int seconds) {
        IntStream.range(0, seconds).forEach(i -> gateway.pass(Duration.ofSeconds(1)));
    }

    @Test
    void waitsForBothRatesAndLosesNothing() {
        TestClient client = gateway.connect(connect("c", 0));
        client.send(messages(20));
        assertThat(client.isRead()).isFalse();
        exhausted.remove(QuotaKind.MESSAGE_RATE);
        passSeconds(2);
        assertThat(fakes.store.appended()).hasSize(2);
        exhausted.clear();
        passSeconds(2);
        assertThat(fakes.store.appended()).hasSize(20);
        assertThat(client.isRead()).isTrue();
        assertThat(client.received()).isEmpty();
    }

    @Test
    void aPausedClientGetsAPingResponseInEachKeepAlive() {
        TestClient client = gateway.connect(connect("c", 4));
        client.send(messages(5), pingReq());
        for (int i = 0; i < 3; i++) {
            passSeconds(4);
            assertThat(client.received()).containsOnly("PINGRESP");
            assertThat(client.isOpen()).isTrue();
        }
        exhausted.clear();
        passSeconds(2);
        assertThat(client.received()).containsOnly("PINGRESP");
        passSeconds(2);
        assertThat(client.received()).isEmpty();
    }

    @Test
    void refusesConnectionsWhileEndedOnesOweMessages() {
        TestClient flooder = gateway.connect(connect("flooder", 0));
        flooder.send(messages(100));
        flooder.drop();
        assertThat(fakes.store.appended()).hasSize(100);
        passSeconds(10);
        assertThat(answerToConnect("flooder")).containsExactly("CONNACK 3");
        assertThat(answerToConnect("outside")).containsExactly("CONNACK 0");

        exhausted.clear();
        passSeconds(2);
        assertThat(answerToConnect("flooder")).containsExactly("CONNACK 0");
    }

    private List<String> answerToConnect(String id) {
        TestClient client = gateway.open();
        client.send(connect(id, 0));
        return client.received();
    }

    @Test
    void theDefaultTenantAsksForNoShare() {
        gateway.connect("outside").send(messages(20));
        assertThat(fakes.store.appended()).hasSize(20);
        assertThat(demands).isEmpty();
    }
}
