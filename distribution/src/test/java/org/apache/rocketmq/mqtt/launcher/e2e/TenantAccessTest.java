// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.netty.handler.ssl.OpenSsl;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.StandardConstants;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The entrances, rules and suspension of tenants, with two gateways and a front. The tenants acme and beta each have a user
 * anna. Her password is the name of her tenant.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // start sets the fields
final class TenantAccessTest {
    private final List<AutoCloseable> clients = new ArrayList<>();
    private TestAuthority authority;
    private MetaGroup metadata;
    private FrontUnderTest front;
    private GatewayUnderTest gateway;
    private GatewayUnderTest other;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        authority = TestAuthority.in(folder, "root");
        TlsFiles files = authority.server("gateway").write(folder, "gateway");
        metadata = MetaGroup.start(folder, 1, Map.of());
        Map<String, String> keys = new HashMap<>(metadata.keys());
        keys.putAll(Map.of(
                "MQTT_AUTH",
                "file",
                "MQTT_USERS_FILE",
                "none",
                "MQTT_AMQP_PORT",
                "0",
                "MQTT_MQTT_TLS_PORT",
                "0",
                "MQTT_LISTENERS",
                "of-acme=tcp://127.0.0.1:0?tenant=acme,balanced=tcp://127.0.0.1:0?proxy=127.0.0.0/8",
                "MQTT_TLS_CERTIFICATE",
                files.certificate().toString(),
                "MQTT_TLS_KEY",
                files.key().toString()));
        front = new FrontUnderTest(keys);
        gateway = startGateway(0);
        other = startGateway(1);
        for (String tenant : List.of("acme", "beta")) {
            await().atMost(FrontUnderTest.PATIENCE) // until the gateways have agreed on the formats
                    .untilAsserted(() -> admin(
                            "PUT",
                            "/tenants/" + tenant,
                            "{'adoptTopics':true,'serverNames':['" + tenant + ".example']}"));
            admin("PUT", "/users/anna?tenant=" + tenant, "{'password':'" + tenant + "'}");
        }
    }

    private GatewayUnderTest startGateway(int number) {
        Map<String, String> keys = front.keysOf(number);
        keys.remove("MQTT_FRONT_GATEWAYS"); // so that it has direct clients too
        return GatewayUnderTest.beside(RocketMqUnderTest.nameServer(), keys);
    }

    @AfterEach
    void closeClients() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        clients.clear();
    }

    @AfterAll
    void stop() {
        front.close();
        other.close();
        gateway.close();
        metadata.close();
    }

    private String admin(String method, String path, String body) throws Exception {
        return gateway.api().done(method, path, body.replace('\'', '"'));
    }

    private PacketClient socket(InetSocketAddress address) throws IOException {
        PacketClient client = new PacketClient(address.getPort());
        clients.add(client);
        return client;
    }

    private PacketClient connected(InetSocketAddress address, String tenant) throws IOException {
        PacketClient client = socket(address);
        assertThat(client.begin(GatewayUnderTest.fresh(), tenant + ":anna", tenant))
                .isEqualTo("CONNACK 0");
        return client;
    }

    /** The return code of the CONNACK. */
    private int loginWithTls(InetSocketAddress address, String serverName, String password) throws Exception {
        try (SSLSocket socket = (SSLSocket)
                authority.trusting(null).getSocketFactory().createSocket(address.getAddress(), address.getPort())) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(
                    List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, Bytes.utf8(serverName)) {}));
            socket.setSSLParameters(parameters);
            socket.setSoTimeout((int) FrontUnderTest.PATIENCE.toMillis());
            socket.getOutputStream().write(Bytes.connectAs(GatewayUnderTest.fresh(), "anna", password));
            return socket.getInputStream().readNBytes(4)[3];
        }
    }

    private Connection amqp(String host, String user, String password) throws Exception {
        ConnectionFactory factory = other.amqp(user, password);
        factory.setVirtualHost(host);
        Connection connection = factory.newConnection();
        clients.add(connection::abort);
        return connection;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theListenerAndTheServerNameChooseAmongUsersOfOneName(boolean isAtFront) throws Exception {
        InetSocketAddress ofAcme = isAtFront ? front.address("of-acme") : gateway.address("of-acme");
        InetSocketAddress tls = isAtFront ? front.address("mqtt-tls") : gateway.address("mqtt-tls");

        assertThat(socket(ofAcme).begin("car", "anna", "acme")).isEqualTo("CONNACK 0");
        assertThat(socket(ofAcme).begin("car", "anna", "beta")).isEqualTo("CONNACK 4");
        assertThat(socket(ofAcme).begin("car", "beta:anna", "beta")).isEqualTo("CONNACK 5");
        assertThat(loginWithTls(tls, "beta.example", "beta")).isZero();
        assertThat(loginWithTls(tls, "beta.example", "acme")).isEqualTo(4);
        assertThat(loginWithTls(tls, "other.example", "beta")).isEqualTo(4);
    }

    @Test
    void aServerNameThatIsNoHostNameNamesNoTenant() throws Exception {
        assumeTrue(OpenSsl.isAvailable(), "the JDK refuses such a handshake");

        assertThat(loginWithTls(gateway.address("mqtt-tls"), "my_gateway.", "beta"))
                .isEqualTo(4);
    }

    @Test
    void aLoadBalancerPassesTheServerNameOn() throws Exception {
        PacketClient client = socket(gateway.address("balanced"));
        client.send(
                HexFormat.of().parseHex("0d0a0d0a000d0a515549540a" + "2111001b" + "7f0000017f000001c350075b" + "02"));
        client.send(Bytes.text("beta.example"));

        assertThat(client.begin("car", "anna", "beta")).isEqualTo("CONNACK 0");
    }

    @Test
    void aSessionHasAnOwnerWithinItsTenant() throws Exception {
        admin("PUT", "/users/bob?tenant=beta", "{'password':'beta'}");
        admin(
                "PUT",
                "/rules/stored?tenant=beta",
                "{'text':'allow both topic=owned/%u\\ndeny both topic=owned/#\\nallow both'}");
        PacketClient owner = socket(gateway.address());
        assertThat(owner.resume("owned", "beta:anna", "beta")).isEqualTo("CONNACK 0");
        AccessFixture.subscribed(owner, "owned/anna").leave();

        assertThat(socket(other.address()).resume("owned", "beta:bob", "beta")).isEqualTo("CONNACK 5");
        assertThat(socket(other.address()).resume("owned", "acme:anna", "acme")).isEqualTo("CONNACK 0");
        assertThat(socket(other.address()).resume("owned", "beta:anna", "beta")).isEqualTo("CONNACK session present 0");
    }

    @Test
    void aTenantGetsTheNamespaceOfAnotherApplicationOnlyOnRequest() throws Exception {
        String name = "app-" + UUID.randomUUID().toString().substring(0, 8);
        DefaultMQAdminExt application = SdkClients.admin();
        SdkClients.start(application, gateway.nameServer());
        try {
            application.createAndUpdateTopicConfig(
                    SharedRocketMq.get().brokerAddr(), new TopicConfig(name + "%orders", 1, 1));
            await().atMost(FrontUnderTest.PATIENCE)
                    .until(() -> application.fetchAllTopicList().getTopicList().contains(name + "%orders"));
        } finally {
            application.shutdown();
        }

        HttpResponse<String> refusal = gateway.api().send("PUT", "/tenants/" + name, "");

        assertThat(refusal.statusCode()).isEqualTo(409);
        assertThat(refusal.body()).contains("has topics already, such as " + name + "%orders");
        admin("PUT", "/tenants/" + name, "{'adoptTopics':true}");
        admin("PUT", "/tenants/" + name + "-free", "");
    }

    @Test
    void theVirtualHostChoosesAmongUsersOfOneName() throws Exception {
        assertThat(amqp("beta", "anna", "beta").isOpen()).isTrue();
        assertThat(amqp("/", "beta:anna", "beta").isOpen()).isTrue();
        assertThatIOException().isThrownBy(() -> amqp("beta", "anna", "acme"));
        assertThatIOException().isThrownBy(() -> amqp("beta", "acme:anna", "acme"));
        assertThat(admin("GET", "/refusals?tenant=beta", "")).contains("wrong_tenant");
    }

    @Test
    void newRulesEndOnlyTheSubscriptionsOfTheirTenant() throws Exception {
        PacketClient ofAcme = AccessFixture.subscribed(connected(other.address(), "acme"), "rules/anna", "rules/end");
        PacketClient ofBeta = AccessFixture.subscribed(connected(other.address(), "beta"), "rules/anna", "rules/end");

        admin("PUT", "/rules/stored?tenant=acme", "{'text':'deny subscribe topic=rules/%u\\nallow both'}");
        AccessFixture.eventually(() -> other.metric("mqtt_denied_total") > 0);
        for (String tenant : List.of("acme", "beta")) {
            PacketClient publisher = connected(gateway.address(), tenant);
            publisher.publish("rules/anna", "secret");
            publisher.publish("rules/end", "end");
        }

        assertThat(ofAcme.receiveUntil(text -> text.endsWith(" end"))).hasSize(1);
        assertThat(ofBeta.receiveUntil(text -> text.endsWith(" end"))).hasSize(2);
    }

    @Test
    void aSuspensionClosesTheConnectionsOfItsTenantAndKeepsTheSessions() throws Exception {
        PacketClient stored = socket(other.address());
        assertThat(stored.resume("kept", "acme:anna", "acme")).isEqualTo("CONNACK 0");
        AccessFixture.subscribed(stored, "suspension/#");
        PacketClient atFront = socket(front.address("of-acme"));
        assertThat(atFront.beginWithWill("will", "anna", "acme", "suspension/will", "gone"))
                .isEqualTo("CONNACK 0");
        List<PacketClient> ofAcme = List.of(stored, atFront, connected(gateway.address(), "acme"));
        Connection service = amqp("acme", "anna", "acme");
        PacketClient ofBeta = connected(other.address(), "beta");

        admin("PUT", "/tenants/acme/suspension", "");
        try {
            ofAcme.forEach(
                    client -> assertThatExceptionOfType(EOFException.class).isThrownBy(client::receive));
            AccessFixture.eventually(() -> !service.isOpen());
            assertThat(socket(other.address()).resume("kept", "acme:anna", "acme"))
                    .isEqualTo("CONNACK 5");
            assertThatIOException().isThrownBy(() -> amqp("acme", "anna", "acme"));
            assertThat(ofBeta.subscribe("suspension/#", 1)).isEqualTo("SUBACK 1");
        } finally {
            admin("DELETE", "/tenants/acme/suspension", "");
        }

        connected(gateway.address(), "acme").publish("suspension/end", "end");
        PacketClient again = socket(other.address());
        assertThat(again.resume("kept", "acme:anna", "acme")).isEqualTo("CONNACK session present 0");
        assertThat(again.receiveUntil(text -> text.endsWith(" end")))
                .as("no will")
                .hasSize(1);
    }

    private int publishByApi(String topic) throws Exception {
        return gateway.api()
                .send("POST", "/publish?tenant=small&topic=" + topic, "x")
                .statusCode();
    }

    @Test
    void messagesOfTheApiCountForTheTopicsAndRatesOfTheirTenant() throws Exception {
        admin("PUT", "/tenants/small", "{'adoptTopics':true}");
        admin("PUT", "/tenants/small/quotas/topics", "{'limit':1}");
        assertThat(publishByApi("first")).isEqualTo(200);
        assertThat(publishByApi("second")).isEqualTo(400);
        assertThat(publishByApi("first")).isEqualTo(200);

        admin("PUT", "/tenants/small/quotas/message_rate", "{'limit':1}");
        await().atMost(FrontUnderTest.PATIENCE).until(() -> publishByApi("first") == 429);
        admin("PUT", "/tenants/small/quotas/message_rate", "{'limit':1000}");
        await().atMost(FrontUnderTest.PATIENCE).until(() -> publishByApi("first") == 200);
    }
}
