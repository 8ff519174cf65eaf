// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ForeignFileTest {

    private static final String HEX = "99cd2e5a95d555ee7be3b038a4a84625";
    private static final String SALT_AND_HASH = "$c2FsdA==$mc0uWpXVVe5747A4pKhGJQ==";

    @TempDir
    private Path folder;

    private String namespace = "";
    private final List<String> users = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();

    private Contents read(String text) throws IOException {
        return read(text.getBytes(StandardCharsets.UTF_8), HashKind.AUTO);
    }

    private Contents read(byte[] content, HashKind hashes) throws IOException {
        Path file = Files.write(folder.resolve("file"), content);
        return new ForeignFile(file, hashes, namespace)
                .read(
                        user -> users.add(user.name() + ":" + user.secret().text()),
                        fault -> faults.add(fault.replace(file + ":", "")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "username,password\nann,\"a,b\"\n",
                "\uFEFFsep=;\r\nName;Password;User Name\r\nAnn Lee;a,b;ann\r\n;;\r\n",
                "\"user\"\t\"password\"\n\"ann\"\t\"a,b\"",
                "用户名,密码\nann,\"a,b\"\n"
            })
    void readsATableOfNamesAndPasswords(String text) throws IOException {
        read(text);

        assertThat(users).containsExactly("ann:a,b");
        assertThat(faults).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void makesNoUserOfTheLinesOfAQuotedCell(String end) throws IOException {
        read(String.join(
                end, "title", "username,password,note", "ann,a,\"moved to", "hall,7", "east\"", "bob,b", ",c"));

        assertThat(users).containsExactly("bob:b");
        assertThat(faults).hasSize(2).startsWith("3: a line break within quotes (expected: each row in one line)");
        assertThat(faults.getLast()).startsWith("7: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"secret", "\"sec\"ret"})
    void stopsAtAWrongQuoteWithoutShowingItsCell(String password) throws IOException {
        read("username,password\nann,a\nbob," + password + "\ncat,c\n");

        assertThat(users).containsExactly("ann:a");
        assertThat(faults)
                .singleElement()
                .asString()
                .startsWith("3: quotes in cell 2")
                .endsWith("later lines are not read")
                .doesNotContain("secret");
    }

    @Test
    void namesAnotherEncodingFarDownInATable() throws IOException {
        String text = "username,password\n" + ",\n".repeat(600_000) + "jürgen,a\n";

        read(text.getBytes(StandardCharsets.ISO_8859_1), HashKind.AUTO);

        assertThat(faults).singleElement().asString().startsWith("600002: ").contains("not UTF-8");
    }

    @Test
    void passesOnAFailureToUploadTheUsersOfATable() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "username,password\nann,a\n");
        UncheckedIOException failure = new UncheckedIOException(new IOException("no gateway"));

        assertThatThrownBy(() -> new ForeignFile(file, HashKind.AUTO, "")
                        .read(
                                user -> {
                                    throw failure;
                                },
                                faults::add))
                .isSameAs(failure);
    }

    @Test
    void takesNoHashInSuchATableForAPassword() throws IOException {
        String bcrypt = "$2b$10$" + "a".repeat(53);
        Path file = Files.writeString(folder.resolve("file"), "username,password\nann," + bcrypt + "\nbob,\n");
        List<Secret> secrets = new ArrayList<>();

        new ForeignFile(file, HashKind.AUTO, "").read(user -> secrets.add(user.secret()), faults::add);

        assertThat(secrets).containsExactly(new Secret(bcrypt, true));
        assertThat(faults).singleElement().asString().contains("file:3: no password");

        read(("username,password\nann," + HEX).getBytes(StandardCharsets.UTF_8), new HashKind("md5", "disable"));
        assertThat(users).singleElement().asString().startsWith("ann:$md5$");
    }

    @Test
    void keepsAMacAddressBeforeAPasswordTogether() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "a4:cf:12:0b:33:01:secret\nann:a:b\n");

        new ForeignFile(file, new HashKind("plain", "any"), "").read(user -> users.add(user.name()), faults::add);

        assertThat(users).containsExactly("a4:cf:12:0b:33:01", "ann");
    }

    @Test
    void ordersTheRulesOfMosquittoAsItAsksThem() throws IOException {
        assertThat(read("""
        topic read public/%u
        pattern write d/%c/#
        user ann lee
        topic home/#
        topic deny home/my safe
        pattern deny d/%u/x
        topic readwrite $SYS/#
        """).rules())
                .containsExactly(
                        "deny subscribe topic=$SYS/brokers/#",
                        "deny both user=\"ann lee\" topic=\"home/my safe\"",
                        "allow subscribe user=\"\" topic=public/%%u",
                        "allow both user=\"ann lee\" topic=home/#",
                        "allow subscribe user=\"ann lee\" topic=\"$SYS/#\"",
                        "allow publish user=\"ann lee\" topic=\"$SYS/broker/connection/+/state\"",
                        "deny both topic=d/%u/x",
                        "allow publish topic=d/%c/#",
                        "allow partial",
                        "deny both");
    }

    @Test
    void translatesTheRulesOfEmqx() throws IOException {
        assertThat(read("""
        %% comment
        {allow, {username, {re, "^(a|b)\\\\.x"}}, subscribe, ["d/${clientid}", {eq, "d/#"}]}.
        {deny, {'and', [{client, <<"c">>}, {ipaddrs, ["10.1.2.3/8"]}]},
            {publish, [{qos, 2}, {retain, true}]}, ["u/%u"]}. % comment
        {allow, all}.
        """).rules())
                .containsExactly(
                        "allow subscribe user=\"a.x*\" topic=d/%c",
                        "allow subscribe user=\"a.x*\" filter=d/#",
                        "allow subscribe user=\"b.x*\" topic=d/%c",
                        "allow subscribe user=\"b.x*\" filter=d/#",
                        "deny publish client=c address=10.0.0.0/8 qos>=2 retain=yes topic=u/%u",
                        "allow both");
    }

    @ParameterizedTest
    @ValueSource(strings = {"#", "+/#"})
    void aDenialOfAllTopicsOfEmqxCoversThoseWithDollar(String filter) throws IOException {
        assertThat(read("""
        {deny, {user, "guest"}, pubsub, ["FILTER"]}.
        {deny, all, subscribe, [{eq, "FILTER"}]}.
        {allow, {user, "ann"}, pubsub, ["FILTER"]}.
        """.replace("FILTER", filter)).rules())
                .containsExactly(
                        "deny both user=guest",
                        "deny subscribe filter=\"" + filter + "\"",
                        "allow both user=ann topic=\"" + filter + "\"");
    }

    @Test
    void noLaterRuleOfEmqxAllowsATopicWithDollarThatAWildcardHasDenied() throws IOException {
        assertThat(read("""
        {deny, {user, "guest"}, publish, ["+/down/#"]}.
        {allow, all, all, ["$thing/#", "$thing/a", "${clientid}/a"]}.
        {allow, {ipaddr, "10.0.0.1"}, all, all}.
        {allow, all}.
        """).rules())
                .containsExactly(
                        "deny publish user=guest topic=\"+/down/#\"",
                        "deny publish user=guest topic=\"$thing/down/#\"",
                        "allow both topic=\"$thing/#\"",
                        "allow both topic=\"$thing/a\"",
                        "allow both topic=%c/a",
                        "allow both address=10.0.0.1 topic=\"#\"",
                        "allow both topic=\"#\"",
                        "deny publish user=guest",
                        "allow both");
    }

    @Test
    void namesEachLineThatItCannotTranslate() throws IOException {
        Contents contents = read("""
        {allow, {user, {re, "(a+)+"}}, all, ["a"]}.
        {allow, {user, "a*"}, all, ["a"]}.

        {deny, {zone, "z"}, all, ["a"]}.
        {deny, all all}.
        {allow, all, all, ["${zone}"]}.
        {allow, all}.
        """);

        assertThat(faults).map(fault -> fault.substring(0, 2)).containsExactly("1:", "2:", "4:", "5:", "6:");
        assertThat(contents.lacksDenial()).isTrue();
        assertThat(contents.rules()).hasSize(3).first().asString().startsWith("NOT TRANSLATED");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user_id,password_hash,salt,is_superuser\n7,HEX,salt,true",
                "\uFEFFsep=;\r\n\"Salt\";User ID; password_hash;is_superuser;\r\n;;;\r\nsalt;\"7\"; HEX;TRUE;\r\n",
                "[{\"user_id\":7,\"password_hash\":\"HEX\",\"salt\":\"salt\",\"is_superuser\":true}]"
            })
    void readsTheUsersOfEmqx5(String text) throws IOException {
        Contents contents = read(text.replace("HEX", HEX));
        read(text.replace("HEX", HEX).getBytes(StandardCharsets.UTF_16), new HashKind("pbkdf2:sha:9", "any"));

        assertThat(faults).isEmpty();
        assertThat(users).containsExactly("7:$md5$any" + SALT_AND_HASH, "7:$pbkdf2-sha1$9" + SALT_AND_HASH);
        assertThat(contents.superusers()).endsWith("allow both user=7");
    }

    @Test
    void readsTheExportOfEmqx4() throws IOException {
        Contents contents = read("""
        {"version":"4.4","users":[{"username":"admin"}],"auth_mnesia":[
        {"login":"a","type":"username","password":"STORED"},
        {"login":"c","type":"clientid","password":"STORED"}],"acl_mnesia":[
        {"type":"all","topic":"a","action":"pub","access":"allow","created_at":1},
        {"type":"all","topic":"b","action":"sub","access":"deny","created_at":2},
        {"type":"clientid","type_value":"c","topic":"%c","action":"pub","access":"allow","created_at":0}]}
        """.replace(
                        "STORED", Base64.getEncoder().encodeToString(("salt" + HEX).getBytes(StandardCharsets.UTF_8))));

        assertThat(users).containsExactly("a:$md5$prefix" + SALT_AND_HASH);
        assertThat(faults).containsExactly("3 $.auth_mnesia[1]: " + EmqxUsers.BY_CLIENT_ID);
        assertThat(contents.rules())
                .containsExactly("allow publish client=c topic=%c", "deny subscribe topic=b", "allow publish topic=a");
    }

    /** Mnesia of Erlang/OTP 25 wrote the tables, in EMQX's layout. One row is larger than 64 KiB. */
    @Test
    void readsTheExportOfEmqx5() throws IOException {
        byte[] archive;
        try (InputStream in = ForeignFileTest.class.getResourceAsStream("emqx-export.tar.gz")) {
            archive = Objects.requireNonNull(in).readAllBytes();
        }
        Contents contents = read(archive, HashKind.AUTO);

        assertThat(faults).isEmpty();
        assertThat(users).containsExactly("pump:$md5$suffix" + SALT_AND_HASH, "root:$md5$suffix" + SALT_AND_HASH);
        assertThat(contents.superusers()).endsWith("allow both user=root");
        assertThat(contents.rules().stream().distinct())
                .containsExactly(
                        "deny subscribe client=c address=10.0.0.1 filter=a/#",
                        "allow publish user=pump qos<=1 retain=no topic=a",
                        "allow both topic=d/%c/#",
                        "allow subscribe topic=news",
                        "deny both");
        assertThat(read(Arrays.copyOf(archive, archive.length - 20), HashKind.AUTO)
                        .lacksDenial())
                .isTrue();
    }

    @Test
    void takesClearPasswordsOnlyOnRequestAndNeverShowsThem() throws IOException {
        String text = "user a:$7$101" + SALT_AND_HASH + "\nb:top:secret\n";
        read(text);
        assertThat(faults).singleElement().asString().startsWith("2: ").doesNotContain("secret");
        assertThat(read(text.getBytes(StandardCharsets.UTF_8), new HashKind("plain", "any"))
                        .userCount())
                .isEqualTo(2);
    }

    @Test
    void namesTheLineWithAnotherEncoding() throws IOException {
        read("user a\r\ntopic deny tür\r\n".getBytes(StandardCharsets.ISO_8859_1), HashKind.AUTO);

        assertThat(faults).containsExactly("2: a zero byte, or not UTF-8 (expected: text in UTF-8)");
    }

    @Test
    void namesTheDenialOfAnExportWithoutSources() throws IOException {
        byte[] settings = "authorization { no_match = deny }".getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(archive)) {
            out.write("%-124s%-388o".formatted("cluster.hocon", settings.length).getBytes(StandardCharsets.UTF_8));
            out.write(Arrays.copyOf(settings, 512));
        }
        Contents contents = read(archive.toByteArray(), HashKind.AUTO);

        assertThat(faults).singleElement().asString().startsWith("no_match: deny");
        assertThat(contents.lacksDenial()).isTrue();
        assertThat(contents.rules()).endsWith("deny both");
    }

    @ParameterizedTest
    @CsvSource({
        "$SYS/+/#, true",
        "$SYS/%c/#, true",
        "$%u/#, true",
        "$SYS/brokers/a, true",
        "$SYS/broker/%c, false",
        "'#', false"
    })
    void noRightOfMosquittoShowsOtherClients(String topic, boolean needsDenial) throws IOException {
        assertThat(read("pattern read " + topic).rules().get(0)).startsWith(needsDenial ? "deny" : "allow");
    }

    @Test
    void keepsARegularExpressionThatIsNoPrefix() throws IOException {
        assertThat(read("{allow, {clientid, {re, \"^pump-[0-9]{4}$\"}}, publish, [\"a\"]}.")
                        .rules())
                .containsExactly("allow publish client~=\"^pump-[0-9]{4}$\" topic=a");
    }

    @Test
    void translatesDynamicSecurity() throws IOException {
        String text = """
                {"clients": [
                  {"username": "a", "password": "aA==", "salt": "cw==", "iterations": 101, "roles": [{"rolename": "own"}]},
                  {"username": "b", "clientid": "c", "roles": [{"rolename": "own"}]},
                  {"username": "off", "disabled": true, "encoded_password": "x", "roles": [{"rolename": "own"}]}],
                 "groups": [{"groupname": "g", "roles": [{"rolename": "wide"}], "clients": [{"username": "a"}]}],
                 "roles": [
                  {"rolename": "own", "acls": [{"acltype": "publishClientSend", "topic": "d/%u", "allow": true}]},
                  {"rolename": "wide", "acls": [
                    {"acltype": "subscribePattern", "topic": "d/#", "allow": true},
                    {"acltype": "publishClientReceive", "topic": "+/+", "allow": true},
                    {"acltype": "publishClientReceive", "topic": "d/x", "allow": false, "priority": 1}]}]}
                """.replace("\n", "\r\n");

        assertThat(read(text.getBytes(StandardCharsets.UTF_16), HashKind.AUTO).rules())
                .containsExactly(
                        "allow partial user=a topic=d/#",
                        "deny subscribe user=a topic=d/x",
                        "allow subscribe user=a topic=d/+",
                        "allow publish user=a topic=d/%u",
                        "allow publish user=b client=c topic=d/%u",
                        "deny join",
                        "deny both");
        assertThat(users).containsExactly("a:$7$101$cw==$aA==");
        assertThat(faults).isEmpty();
        assertThat(read("{\"clients\": [null]}").lacksDenial()).isTrue();
    }

    @Test
    void namesARightOfDynamicSecurityToAGroup() throws IOException {
        String text = """
                {"clients": [{"username": "worker", "roles": [{"rolename": "work"}]}],
                 "roles": [{"rolename": "work", "acls": [
                   {"acltype": "subscribePattern", "topic": "$share/workers/orders/#", "allow": true}]}]}
                """;

        assertThat(read(text).rules()).containsExactly("deny join", "deny both");
        assertThat(faults).singleElement().asString().startsWith("role work: $share/workers/orders/#");
    }

    /** A script wrote this archive after the records in EMQX's source. */
    @Test
    void readsOneNamespaceOfAnExport() throws IOException {
        namespace = "acme";
        try (InputStream in = ForeignFileTest.class.getResourceAsStream("emqx-namespaces.tar.gz")) {
            Contents contents = read(Objects.requireNonNull(in).readAllBytes(), HashKind.AUTO);

            assertThat(contents.namespaces()).containsExactly("acme", "beta");
            assertThat(contents.rules())
                    .containsExactly("allow both user=ann topic=own", "deny both topic=secret", "deny both");
        }
        assertThat(users).containsExactly("ann:$md5$any" + SALT_AND_HASH);
        assertThat(faults).isEmpty();
    }
}
