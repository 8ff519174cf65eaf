// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Configuration files and variables as people write them, and as editors save them. */
final class SpellingTest {

    private static final String PLANT = """
            # Gateway of the plant
            NAMESRV_ADDR=10.0.0.1:9876;10.0.0.2:9876
            username=devices
            secretKey=p@ss\\\\word-\u00FC

            closedTopics=orders,\\
              billing
            autoCreateTopics=false
            """;

    @TempDir
    Path directory = Path.of("");

    private Configuration read() {
        return ConfigurationReader.read(directory, Map.of());
    }

    private Configuration read(String text) throws IOException {
        Files.writeString(directory.resolve("service.conf"), text);
        return read();
    }

    private void isPlant(byte[] content) throws IOException {
        Files.write(directory.resolve("service.conf"), content);
        Configuration found = read();
        assertThat(found.get(RocketMqKeys.NAME_SERVERS)).containsExactly("10.0.0.1:9876", "10.0.0.2:9876");
        assertThat(found.get(AuthKeys.USERNAME)).isEqualTo("devices");
        assertThat(found.get(AuthKeys.SECRET_KEY)).isEqualTo("p@ss\\word-\u00FC");
        assertThat(found.get(AclKeys.CLOSED_TOPICS)).isEqualTo(Set.of("orders", "billing"));
        assertThat(found.get(RocketMqKeys.AUTO_CREATE_TOPICS)).isFalse();
        assertThat(found.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void encodingsAndLineEndsAreRecognised(String charset) throws IOException {
        Charset encoding = Charset.forName(charset);
        for (String mark : List.of("", "\uFEFF")) {
            for (String lineEnd : List.of("\n", "\r\n", "\r", " \n", "\u00A0\n", "\n\n")) {
                String text = lineEnd.equals("\n\n") ? PLANT + lineEnd : PLANT.replace("\n", lineEnd);
                isPlant((mark + text).getBytes(encoding));
            }
        }
    }

    @Test
    void otherEncodingIsAFaultWithALineNumber() throws IOException {
        Files.write(directory.resolve("service.conf"), PLANT.getBytes(Charset.forName("windows-1252")));

        assertThat(faults())
                .containsExactly(directory.resolve("service.conf")
                        + ": not readable as UTF-8 properties: line 4: not UTF-8 (expected: text in UTF-8)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "NAMESRV_ADDR=a:1,b:2|a:1;b:2",
                "NAMESRV_ADDR=a:1;b:2;|a:1;b:2",
                "NAMESRV_ADDR=\"a:1;b:2\"|a:1;b:2",
                "NAMESRV_ADDR=a:1;\u00A0b:2\u00A0|a:1;b:2",
                "NAMESRV_ADDR=a:1;b:2   # both of them|a:1;b:2",
                "metaAddr=a:1;b:2,|a:1;b:2",
                "closedTopics='a'|a",
                "autoCreateTopics=FALSE|false",
                "autoCreateTopics=False # no|false",
                "auth=HMAC|hmac",
                "auth=Hmac,org.example.Own,ANONYMOUS,|hmac;org.example.Own;anonymous",
                "jwtAlgorithms=es256|ES256",
                "aclDefault=Allow|allow",
                "topicQueues=\u201C8\u201D|8",
            })
    void commonSpellingsAreAccepted(String line, String expected) throws IOException {
        Configuration found = read(line);
        Key<?> key = Keys.find(line.substring(0, line.indexOf('='))).orElseThrow();
        Object value = found.get(key);

        assertThat(value instanceof Iterable<?> several ? join(several) : value.toString())
                .isEqualTo(expected);
        assertThat(found.warnings()).isEmpty();
    }

    /** Programs that read the list of settings get the plain value. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "connectTimeoutMs|10s|10000",
                "connectTimeoutMs|1.5 s|1500",
                "connectTimeoutMs|\"500ms\" # short|500",
                "moveTimeoutSeconds|2m|120",
                "moveTimeoutSeconds|1h|3600",
                "moveTimeoutSeconds|3000ms|3",
                "maxKeepAliveSeconds|5min|300",
                "amqpConsumerTimeoutSeconds|7d|604800",
                "maxPacketSizeInByte|1MB|1048576",
                "maxPacketSizeInByte|64 KiB|65536",
                "windowMemoryBytes|4g|4294967296",
                "overloadHeapPercent|85%|85",
                "autoCreateTopics|yes|true",
                "autoCreateTopics|Off|false",
                "mqttWsPort|no|off",
                "bindAddress|'127.0.0.1'|127.0.0.1",
                "listeners|\"a=tcp://127.0.0.1:1\"|a=tcp://127.0.0.1:1",
                "aclFile|\"conf/acl.conf\"|conf/acl.conf",
                "aclFile|conf/acl.conf # rules|conf/acl.conf",
                "aclFile|'plant #1/acl.conf' # rules|plant #1/acl.conf",
                "aclFile|plant \\#1/acl.conf|plant #1/acl.conf",
                "aclFile|\\\"acl\\\"|\"acl\"",
            })
    void valuesWithOneMeaningAreAccepted(String name, String typed, String plain) throws IOException {
        Key<?> key = Keys.find(name).orElseThrow();
        Files.writeString(directory.resolve(key.file().fileName()), name + "=" + typed);

        assertThat(read().texts()).containsEntry(key, plain);
        assertThat(read().warnings()).isEmpty();
    }

    @Test
    void folderWithQuotesInItsNameKeepsItsData(@TempDir Path home) throws IOException {
        Files.writeString(directory.resolve("meta.conf"), "metaDirectory=\"data/meta\"");
        Files.createDirectories(home.resolve("\"data/meta\""));

        Configuration found = ConfigurationReader.read(directory, home, Map.of());

        assertThat(found.get(MetaKeys.DIRECTORY)).isEqualTo("\"data/meta\"");
        assertThat(found.warnings()).singleElement().asString().contains("the quotes are part of the value");
    }

    private static String join(Iterable<?> values) {
        StringBuilder all = new StringBuilder();
        values.forEach(value -> all.append(all.isEmpty() ? "" : ";").append(value));
        return all.toString();
    }

    @Test
    void caseOfWordsIsIgnored() throws IOException {
        Files.writeString(directory.resolve("connect.conf"), "mqttPort=OFF\ntlsProtocols=tlsv1.3\n");

        assertThat(read().get(ListenerKeys.MQTT_PORT)).isEmpty();
        assertThat(read().get(ListenerKeys.TLS_PROTOCOLS)).containsExactly("TLSv1.3");
    }

    /** A free text may contain them on purpose, so it is not changed. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "devices   # all of the plant|devices   # all of the plant|what follows # is part of the value",
                "\"devices\"|\"devices\"|the quotes are part of the value",
                "dev\u00A0ices|dev\u00A0ices|a no-break space or another invisible character",
                "dev\\$ices|dev$ices|a single backslash is dropped",
            })
    void unusualCharactersInAFreeTextAreAWarning(String typed, String value, String warning) throws IOException {
        Configuration found = read("username=" + typed);

        assertThat(found.get(AuthKeys.USERNAME)).isEqualTo(value);
        assertThat(found.warnings())
                .singleElement()
                .asString()
                .startsWith(directory.resolve("service.conf") + ":1: username: " + warning);
    }

    @Test
    void backslashPreventsTheWarning() throws IOException {
        Configuration found = read("username=\\\"a\\\" \\# b");

        assertThat(found.get(AuthKeys.USERNAME)).isEqualTo("\"a\" # b");
        assertThat(found.warnings()).isEmpty();
    }

    @Test
    void invisibleCharactersAroundAValueAreRemoved() throws IOException {
        assertThat(read("\u200Busername\u00A0=\u00A0devices\u200B\u00A0").get(AuthKeys.USERNAME))
                .isEqualTo("devices");
    }

    static List<Key<?>> keys() {
        return Keys.ALL;
    }

    /** As in a compose file: {@code MQTT_ACL_FILE=${ACL_FILE:-}}. */
    @ParameterizedTest
    @MethodSource("keys")
    void emptyVariableIsNotSet(Key<?> key) throws IOException {
        Files.writeString(directory.resolve("service.conf"), "aclFile=conf/acl.conf");
        Map<String, String> environment = new HashMap<>();
        for (String nothing : List.of("", " ", "\"\"")) {
            environment.put(key.environmentName(), nothing);

            Configuration found = ConfigurationReader.read(directory, environment);

            assertThat(found.get(AclKeys.FILE)).isEqualTo("conf/acl.conf");
            assertThat(found.isSet(key)).isEqualTo(key.equals(AclKeys.FILE));
            assertThat(found.warnings()).isEmpty();
        }
    }

    /** An empty value in a file is the default, with a warning if it may be a mistake. */
    @ParameterizedTest
    @MethodSource("keys")
    void emptyValueMeansTheDefault(Key<?> key) throws IOException {
        for (String nothing : List.of("", "\"\"", "\u00A0")) {
            Files.writeString(directory.resolve(key.file().fileName()), key.name() + "=" + nothing);
            Configuration found = read();
            assertThat(found.isSet(key)).isFalse();
            assertThat(found.get(key))
                    .isEqualTo(new Configuration(Map.of(), Map.of(), List.of(), List.of(), List.of()).get(key));
            boolean isPlain = key.syntax().parse("").isPresent() && !ConfigurationReader.PROTECTIONS.contains(key);
            assertThat(found.warnings().isEmpty())
                    .isEqualTo((key.hasEffect() && isPlain) || key.support() == Key.Support.UNSUPPORTED);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "MQTT_EXPORTER_PORT,tcp://10.0.0.1:9090",
        "MQTT_MQTT_PORT,udp://[fd00::1]:1883",
        "MQTT_PORT,tcp://10.0.0.1:1883",
        "MQTT_PORT_1883_TCP,tcp://10.0.0.1:1883",
        "MQTT_PORT_1883_TCP_PROTO,tcp",
        "MQTT_EXPORTER_PORT_9090_TCP_ADDR,10.0.0.1",
        "MQTT_SERVICE_HOST,10.0.0.1",
        "MQTT_META_SERVICE_PORT,8081",
        "MQTT_SERVICE_PORT_MQTT_TLS,8883",
    })
    void variablesOfKubernetesServicesAreIgnored(String variable, String value) {
        Configuration found = ConfigurationReader.read(directory, Map.of(variable, value));

        assertThat(found.warnings()).isEmpty();
        assertThat(found.get(AdminKeys.PORT)).isEqualTo(9090);
        assertThat(found.get(ListenerKeys.MQTT_PORT)).hasValue(1883);
    }

    private List<String> faults() {
        return TestSettings.faults(this::read);
    }
}
