// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.apache.rocketmq.mqtt.launcher.Gateway;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.e2e.SecuredRocketMq;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks a cluster with two brokers: one has access control and correct settings, the other has the default settings. */
@Tag("slow")
final class ClusterCheckTest {

    private static final Map<String, String> ADMINISTRATOR =
            Map.of("MQTT_ROCKETMQ_ACCESS_KEY", "administrator", "MQTT_ROCKETMQ_SECRET_KEY", "admin-secret");

    @TempDir
    private static Path folder;

    private static EmbeddedProcess secured;
    private static EmbeddedProcess unfit;

    @BeforeAll
    static void startBrokers() {
        secured =
                SecuredRocketMq.broker(folder.resolve("secured"), "enablePropertyFilter=true", "timerWheelEnable=true");
        secured.start();
        unfit = secured.joined(
                folder.resolve("unfit"),
                "unfit",
                "enableLmq=false",
                "enableMultiDispatch=false",
                "timerWheelEnable=true");
        unfit.start();
    }

    @AfterAll
    static void stopBrokers() {
        unfit.close();
        secured.close();
    }

    @Test
    void explainsHowToSwitchOnLightQueues() throws Exception {
        CheckOutput check = CheckOutput.of(secured.namesrvAddr(), ADMINISTRATOR);

        assertThat(check.status()).isEqualTo(1);
        assertThat(check.text())
                .contains("unfit@" + unfit.brokerAddr())
                .contains("CHANGE  light queues")
                .contains("ok      a message through a light queue")
                .contains("Not passed");
        assertThat(check.copiedLines("cp -pu "))
                .singleElement()
                .satisfies(copy -> assertThat(copy)
                        .contains("unfit")
                        .contains("/config/consumerOffset.json")
                        .endsWith("/config/lmqConsumerOffset.json"));
        assertThat(check.text().indexOf("cp -pu ")).isLessThan(check.text().indexOf("     enableLmq=true"));
        assertThat(check.copiedLines("enable")).contains("enableLmq=true", "enableMultiDispatch=true");
    }

    @Test
    void deletesItsTopic() throws Exception {
        CheckOutput.of(secured.namesrvAddr(), ADMINISTRATOR);

        assertThat(topics()).doesNotContain("MQTT_CHECK_").contains("TBW102");
    }

    private static String topics() throws Exception {
        DefaultMQAdminExt admin = SdkClients.admin(SecuredRocketMq.administrator());
        SdkClients.start(admin, secured.namesrvAddr());
        try {
            return admin.fetchAllTopicList().getTopicList().toString();
        } finally {
            SdkClients.inBackground(admin::shutdown);
        }
    }

    @Test
    void printedCommandsGrantTheMissingRights() throws Exception {
        Map<String, String> gateway = SecuredRocketMq.gatewayKeys();
        CheckOutput before = CheckOutput.of(secured.namesrvAddr(), gateway);
        assertThat(before.status()).isEqualTo(1);
        assertThat(before.copiedLines("bin/mqadmin createUser")).hasSize(1);
        assertThat(before.copiedLines("bin/mqadmin createAcl")).hasSize(4);

        before.copiedLines("bin/mqadmin create").forEach(ClusterCheckTest::runAsAdministrator);

        CheckOutput after = CheckOutput.of(secured.namesrvAddr(), gateway);
        assertThat(after.text())
                .doesNotContain("mqadmin create")
                .doesNotContain("has no permission")
                .doesNotContain("could not be deleted")
                .contains(
                        "ok      a batch of messages",
                        "ok      the message by its key",
                        "ok      the message by its log position",
                        "ok      the message by a property",
                        "ok      offsets in queues",
                        "ok      the ends of many queues")
                .contains("ok      topics of other applications")
                .contains("ok      a message through a light queue");
    }

    /** Runs the commands at the broker with access control. The other broker does not support them. */
    private static void runAsAdministrator(String command) {
        SecuredRocketMq.runAsAdministrator(secured, command);
    }

    @Test
    void startWithoutRightsPointsToThisCheck(@TempDir Path home) throws Exception {
        runAsAdministrator("mqadmin createUser -n " + secured.namesrvAddr()
                + " -c DefaultCluster -u limited -p limited-secret -t Normal");
        runAsAdministrator("mqadmin createAcl -n " + secured.namesrvAddr()
                + " -c DefaultCluster -s User:limited -r Topic:* -a Pub,Sub -d Allow");
        Map<String, String> environment = Map.of(
                "MQTT_NAMESRV_ADDR", secured.namesrvAddr(),
                "MQTT_AUTH", "anonymous",
                "MQTT_BIND_ADDRESS", "127.0.0.1",
                "MQTT_MQTT_PORT", "0",
                "MQTT_EXPORTER_PORT", "0",
                "MQTT_ROCKETMQ_ACCESS_KEY", "limited",
                "MQTT_ROCKETMQ_SECRET_KEY", "limited-secret");

        assertThatThrownBy(() -> Gateway.start(Settings.load(home, home, environment)))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("User:limited has no permission to access Topic:MQTT_")
                .hasMessageContaining("bin/mqtt.sh check");
        assertThat(CheckOutput.of(secured.namesrvAddr(), environment).text())
                .containsPattern("CHANGE  rights of the gateway's user +missing: .*Get on Topic:MQTT_DISPATCH");
    }

    @Test
    void reportsThatNoNameServerAnswers() throws Exception {
        String unused = FreePorts.address();

        CheckOutput check = CheckOutput.of(unused);

        assertThat(check.status()).isEqualTo(4);
        assertThat(check.text())
                .isEqualTo(
                        "no name server answers: " + unused + ": cannot connect to the name server; start one there, or"
                                + " set MQTT_NAMESRV_ADDR for others; to try without any: bin/mqtt.sh start --embedded\n");
    }

    @Test
    void doesNotAdviseToStartANameServerThatIsNotTrusted(@TempDir Path folder) throws Exception {
        Path trust = TestAuthority.in(folder, "other").issue("gateway").trust();

        CheckOutput check = CheckOutput.of(
                "127.0.0.1:" + SharedRocketMq.get().nameServerPort(),
                Map.of("MQTT_ROCKETMQ_TLS", "true", "MQTT_ROCKETMQ_TLS_TRUST", trust.toString()));

        assertThat(check.status()).isEqualTo(4);
        assertThat(check.text())
                .contains("the TLS handshake failed", "check rocketmqTls")
                .doesNotContain("start one there");
    }

    @Test
    void reportsAllFaultsOfTheConfiguration() throws Exception {
        CheckOutput check = CheckOutput.of("here", Map.of("MQTT_MQTT_PORT", "many", "MQTT_MAX_CONN", "-1"));

        assertThat(check.status()).isEqualTo(2);
        assertThat(check.text()).contains("many").contains("-1");
    }
}
