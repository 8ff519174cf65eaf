// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConfigurationReaderTest {

    @TempDir
    Path directory = Path.of("");

    @Test
    void eachDefaultIsAllowed() {
        Configuration configuration = ConfigurationReader.read(directory, Map.of());

        assertThat(configuration.warnings()).isEmpty();
        for (Key<?> key : Keys.ALL) {
            assertThat(configuration.get(key)).as(key.name()).isNotNull();
        }
    }

    @Test
    void readsValuesWithBlanksAroundThem() throws IOException {
        write("service.conf", "# comment", "NAMESRV_ADDR = a:9876;b:9877  ", "feedTopics=orders, alarms");

        Configuration configuration = ConfigurationReader.read(directory, Map.of());

        assertThat(configuration.get(RocketMqKeys.NAME_SERVERS)).isEqualTo(List.of("a:9876", "b:9877"));
        assertThat(configuration.get(RocketMqKeys.FEED_TOPICS)).isEqualTo(Set.of("orders", "alarms"));
    }

    @Test
    void emptyValueNamesTheDefaultThatApplies() throws IOException {
        write("meta.conf", "metaTls=");

        assertThat(ConfigurationReader.read(directory, Map.of()).warnings())
                .containsExactly(directory.resolve("meta.conf") + ":1: metaTls: empty, so the default applies: false");
    }

    @Test
    void environmentWinsOverTheFiles() throws IOException {
        write("connect.conf", "mqttPort=2883");

        Configuration configuration = ConfigurationReader.read(
                directory, Map.of("MQTT_MQTT_PORT", "3883", "MQTT_NAMESRV_ADDR", "c:1", "PATH", "/bin"));

        assertThat(configuration.get(ListenerKeys.MQTT_PORT)).hasValue(3883);
        assertThat(configuration.get(RocketMqKeys.NAME_SERVERS)).isEqualTo(List.of("c:1"));
        assertThat(configuration.warnings()).isEmpty();
    }

    @Test
    void unknownVariableIsAWarning() {
        assertThat(ConfigurationReader.read(directory, Map.of("MQTT_COLOUR", "red"))
                        .warnings())
                .containsExactly("environment: MQTT_COLOUR: no such key, ignored");
    }

    /** The script sets MQTT_EMBEDDED. An authentication in conf/ is still used, also if the file is UTF-16. */
    @Test
    void embeddedRocketMqAllowsAnonymousClientsByDefault() throws IOException {
        Map<String, String> embedded = Map.of("MQTT_EMBEDDED", "yes");
        assertThat(ConfigurationReader.read(directory, embedded).get(AuthKeys.AUTH))
                .containsExactly("anonymous");

        Files.writeString(directory.resolve("service.conf"), "\uFEFFusername=devices", StandardCharsets.UTF_16LE);
        assertThat(ConfigurationReader.read(directory, embedded).get(AuthKeys.AUTH))
                .containsExactly("hmac");
        assertThat(ConfigurationReader.read(directory, embedded).warnings()).isEmpty();
    }

    @Test
    void unknownVariableThatIsSimilarToAnotherNamesIt() {
        assertThat(ConfigurationReader.read(directory, Map.of("MQTT_BIND_ADRESS", "127.0.0.1"))
                        .warnings())
                .containsExactly(
                        "environment: MQTT_BIND_ADRESS: no such key, ignored (did you mean MQTT_BIND_ADDRESS?)");
    }

    @Test
    void variablesAreDistinct() {
        assertThat(Keys.ALL.stream().map(Key::environmentName)).doesNotHaveDuplicates();
    }

    @Test
    void unknownKeyNamesFileKeyAndTheNearestKey() throws IOException {
        write("connect.conf", "mqtPort=1883");

        assertThat(faults())
                .containsExactly(
                        directory.resolve("connect.conf") + ":1: mqtPort: unknown key (did you mean mqttPort?)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "service.conf|auht=file|auth",
                "connect.conf|auht=file|auth, in service.conf",
                "connect.conf|wsPort=8888|mqttWsPort",
                "connect.conf|websocketPort=8888|mqttWsPort",
                "connect.conf|websockets_prot=8888|mqttWsPort",
                "connect.conf|sslPort=8883|mqttTlsPort",
                "connect.conf|port=1883|mqttPort",
                "connect.conf|bind_address=127.0.0.1|bindAddress",
                "connect.conf|websocketPath=/mqtt|webSocketPath",
                "service.conf|auth=fiel|file",
                "service.conf|autoCreateTopics=ture|true",
                "connect.conf|tlsClientAuth=require|required",
            })
    void nearMissGetsASuggestion(String file, String line, String meant) throws IOException {
        write(file, line);

        assertThat(faults()).singleElement().asString().endsWith("(did you mean " + meant + "?)");
    }

    @Test
    void faultOfSeveralKeysHasItsLineToo() throws IOException {
        write("connect.conf", "# buffers", "highWater=1kB", "lowWater=2kB");

        assertThat(TestSettings.faults(() -> Settings.load(directory, directory, Map.of("MQTT_AUTH", "anonymous"))))
                .containsExactly(
                        directory.resolve("connect.conf") + ":3: lowWater: 2048 (expected: at most highWater, 1024)");
    }

    @Test
    void unknownKeyWithoutASimilarOnePointsToTheDocumentation() throws IOException {
        write("connect.conf", "frobnicate=1");

        assertThat(faults())
                .singleElement()
                .asString()
                .endsWith(
                        "unknown key (expected: a key of docs/reference/configuration.md; otherwise delete the line)");
    }

    @Test
    void keyInTheWrongFileIsAFaultWithTheRightFile() throws IOException {
        write("connect.conf", "NAMESRV_ADDR=127.0.0.1:9876");

        assertThat(faults()).singleElement().asString().endsWith("NAMESRV_ADDR: belongs in service.conf");
    }

    @Test
    void keyGivenTwiceIsAFault() throws IOException {
        write("connect.conf", "mqttPort=1883", "", "mqttPort=1884");

        assertThat(faults())
                .singleElement()
                .asString()
                .endsWith("mqttPort: given twice, in lines 1 and 3 (expected: once)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "connect.conf|mqttPort|70000|0..65535, or off",
                "connect.conf|mqttPort|-1|0..65535, or off",
                "connect.conf|mqttPort|1883a|0..65535, or off",
                "connect.conf|mqttPort|99999999999999999999|0..65535, or off",
                "connect.conf|bindAddress|tcp://x|a host name or an address, without a port",
                "service.conf|auth|none|one or more of hmac, file, jwt, x509, http, anonymous, or the full name of a class",
                "service.conf|auth|hmac,,file|one or more of hmac, file, jwt",
                "service.conf|auth|hmac,hmac|one or more of hmac, file, jwt",
                "service.conf|auth|anonymous,hmac|one or more of hmac, file, jwt",
                "service.conf|jwtAlgorithms|none|HS256, RS256, PS256, ES256",
                "service.conf|jwtAlgorithms|RS257|HS256, RS256, PS256, ES256",
                "service.conf|jwtKeysUrl|http://issuer.example.org/keys|an https URL",
                "service.conf|jwtKeysUrl|file:///etc/passwd|an https URL",
                "service.conf|jwtKeysUrl|http://127.0.0.1.example.org/|an https URL",
                "service.conf|jwtKeysUrl|http://127.0.0.1@example.org/|an https URL",
                "service.conf|httpAuthUrl|example.org|an http or https URL",
                "service.conf|NAMESRV_ADDR|127.0.0.1|host:port, more of them separated by ;",
                "service.conf|NAMESRV_ADDR|a:1;;b:2|host:port, more of them separated by ;",
                "service.conf|NAMESRV_ADDR|a:70000|host:port, more of them separated by ;",
                "service.conf|autoCreateTopics|maybe|true or false",
                "connect.conf|connectTimeoutMs|1MB|1",
                "connect.conf|connectTimeoutMs|9999d|1",
                "connect.conf|moveTimeoutSeconds|1500ms|1..86400 s",
                "connect.conf|maxPacketSizeInByte|10s|128..268435460 bytes",
                "connect.conf|maxConn|10k|1..100000000",
                "service.conf|windowMemoryBytes|17|0 (automatic) or at least 65536",
                "service.conf|defaultParentTopic|a/b|a RocketMQ topic name: letters, digits, %, |, _ or -; at most 127",
                "service.conf|feedTopics|a,,b|RocketMQ topic names separated by commas, or empty",
                "service.conf|extension|a..B|the full name of a class, or empty",
            },
            ignoreLeadingAndTrailingWhitespace = true)
    void badValueNamesFileKeyValueAndExpectation(String file, String key, String value, String expectation)
            throws IOException {
        write(file, key + "=" + value);

        assertThat(faults())
                .singleElement()
                .asString()
                .startsWith(directory.resolve(file) + ":1: " + key + ": " + value + " (expected: " + expectation);
    }

    @Test
    void eachFaultHasALineOfTheMessage() throws IOException {
        write("connect.conf", "mqttPort=x", "maxPort=1");

        assertThatThrownBy(() -> ConfigurationReader.read(directory, Map.of("MQTT_MAX_CONN", "many")))
                .hasMessage("mistakes in the configuration:"
                        + "\n  " + directory.resolve("connect.conf") + ":1: mqttPort: x (expected: 0..65535, or off)"
                        + "\n  " + directory.resolve("connect.conf")
                        + ":2: maxPort: unknown key (expected: a key of docs/reference/configuration.md; otherwise delete the line)"
                        + "\n  environment: MQTT_MAX_CONN: many (expected: 1..100000000)");
    }

    @Test
    void folderInPlaceOfAFileIsAFault() throws IOException {
        Path folder = Files.createDirectory(directory.resolve("connect.conf"));

        assertThat(faults()).containsExactly(folder + ": cannot be read (expected: a file, not a folder)");
    }

    @Test
    void fileThatIsNoTextIsAFault() throws IOException {
        Files.write(directory.resolve("meta.conf"), new byte[] {'a', '=', (byte) 0xFF, '\n'});

        assertThat(faults()).singleElement().asString().contains("meta.conf: not readable as UTF-8 properties");
    }

    @Test
    void predecessorKeyOfAMissingFeatureIsRefused() throws IOException {
        write("connect.conf", "enableQuic=true", "enableTlsSever=false");

        assertThat(faults())
                .singleElement()
                .asString()
                .endsWith("enableQuic: true (expected: not set): set mqttQuicPort");
    }

    @Test
    void otherPredecessorKeyIsAWarning() throws IOException {
        write("connect.conf", "enablePrometheus=true");

        assertThat(ConfigurationReader.read(directory, Map.of("MQTT_MQTT_WS_PORT", "8888"))
                        .warnings())
                .singleElement()
                .asString()
                .endsWith("enablePrometheus: has no effect: metrics are always there");
    }

    @Test
    void predecessorFilesWarnThatWebSocketIsOff() throws IOException {
        write("connect.conf", "enablePrometheus=true");

        assertThat(ConfigurationReader.read(directory, Map.of()).warnings())
                .hasSize(2)
                .anyMatch(warning -> warning.startsWith("mqttWsPort: off; these files are from rocketmq-mqtt"));
    }

    @Test
    void saysThatTheLineOfARemovedKeyCanGo() throws IOException {
        write("service.conf", "queueKeepSeconds=600");

        assertThat(TestSettings.faults(() -> ConfigurationReader.read(directory, Map.of())))
                .singleElement()
                .asString()
                .contains("service.conf:1: queueKeepSeconds: unknown key", "delete the line");
    }

    @Test
    void embeddedRocketMqKeepsTheLimitForReconnects() throws IOException {
        Map<String, String> embedded = Map.of("MQTT_EMBEDDED", "yes");
        assertThat(ConfigurationReader.read(directory, embedded).get(LimitKeys.FLAPS))
                .isEqualTo(600);

        write("connect.conf", "flapConnects=7");
        assertThat(ConfigurationReader.read(directory, embedded).get(LimitKeys.FLAPS))
                .isEqualTo(7);
    }

    private List<String> faults() {
        return TestSettings.faults(() -> ConfigurationReader.read(directory, Map.of()));
    }

    private void write(String file, String... lines) throws IOException {
        Files.write(directory.resolve(file), List.of(lines));
    }
}
