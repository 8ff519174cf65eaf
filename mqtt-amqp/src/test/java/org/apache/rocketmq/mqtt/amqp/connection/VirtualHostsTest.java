// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import static org.apache.rocketmq.mqtt.amqp.codec.Frames.body;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.header;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publish;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publishMethod;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.startOk;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.impl.AMQImpl.Channel;
import com.rabbitmq.client.impl.AMQImpl.Connection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The handshake in a cluster with tenants. Each login is one of the tenant acme. */
final class VirtualHostsTest extends WireTestBase {
    private static final Tenant ACME = new Tenant("acme");

    private final List<Tenant> entrances = new ArrayList<>();

    @BeforeEach
    void addTenants() {
        for (Tenant each : List.of(ACME, new Tenant("other"))) {
            assertThat(gateway.tenants.replace(
                            each, null, new TenantEntry(each, TenantEntry.State.ACTIVE, 0, List.of())))
                    .isCompletedWithValue(true);
        }
        gateway.fakes.authenticator = credentials -> {
            entrances.add(credentials.tenant());
            return CompletableFuture.completedStage(new Authenticator.Accepted("ann").in(ACME));
        };
    }

    private WireClient tuned() {
        return gateway.greeted().send(startOk()).expect("connection.tune").send(0, WireClient.TUNE_OK);
    }

    private WireClient open(String host) {
        return tuned().send(0, new Connection.Open(host, "", false));
    }

    private WireClient withChannel(String host) {
        return open(host).send(1, new Channel.Open("")).expect("connection.open-ok", "channel.open-ok");
    }

    @ParameterizedTest
    @ValueSource(strings = {"acme", "/", "", "MQTT"})
    void theLoginIsCheckedOnceWithTheVirtualHost(String host) {
        withChannel(host).send(publish(1, "a")).expect();

        assertThat(entrances).containsExactly(host.equals("acme") ? ACME : Tenant.DEFAULT);
        assertThat(gateway.fakes.store.appended())
                .extracting(message -> Tenant.of(message.topic()))
                .containsExactly(ACME);
    }

    @ParameterizedTest
    @CsvSource({"other,403", "unknown,403", "No Name,530", "default,530"})
    void refusesAnotherVirtualHost(String host, int code) {
        open(host).expect("connection.close " + code);
    }

    @Test
    void takesNoMessageBeforeTheLogin() {
        tuned().send(publish(1, "a")).expect("connection.close 530");
    }

    @Test
    void aFailingAuthenticatorDoesNotLookLikeAWrongPassword() {
        gateway.fakes.logins.shut();
        WireClient client = open("acme").expect();

        gateway.fakes.logins.fail(0);

        client.expect("connection.close 320");
    }

    private static byte[] headerOf(String user) {
        return header(1, 1, new BasicProperties.Builder().userId(user).build());
    }

    @Test
    void theUserIdIsTheLocalName() {
        WireClient client = withChannel("acme")
                .send(publishMethod(1), headerOf("ann"), body(1, "a"))
                .expect();

        client.send(publishMethod(1), headerOf("bob"), body(1, "b"));

        assertThat(client.receivedBytes())
                .asString(StandardCharsets.ISO_8859_1)
                .contains("authenticated user was 'ann'");
        assertThat(gateway.stored()).containsExactly("a");
    }
}
