// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.api.ctl.Ctl;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An import gives no person the rights of another. For {@link FakeAccess}, passwords of one length are equal. */
final class ImportRightsTest {

    private static final String BILLING = "user anna\ntopic readwrite billing/#\n";

    @TempDir
    private Path folder;

    private final ByteArrayOutputStream said = new ByteArrayOutputStream();
    private TestGateway gateway;

    @BeforeEach
    void start(@TempDir Path home) {
        gateway = new TestGateway(new InMemoryCluster().join("one"), new FakeDirectory(), home);
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private int run(String... line) {
        said.reset();
        PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
        return new Ctl("http://127.0.0.1:" + gateway.address().getPort(), TestGateway.ADMIN, out, out, _ -> true)
                .run(List.of(line));
    }

    private String said() {
        return said.toString(StandardCharsets.UTF_8);
    }

    private String file(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text).toString();
    }

    private String users(String rows) throws IOException {
        return file("users", "username,password\n" + rows);
    }

    private String storedRules() throws Exception {
        return gateway.get("/rules/stored", "StoredRules").get("text").getAsString();
    }

    private String storedUsers() throws Exception {
        return gateway.get("/users", "UserPage").toString();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                BILLING,
                "pattern readwrite billing/%u/#",
                "allow both user=an* topic=billing/#",
                "allow both user=\"anna\" topic=billing/#",
                "{allow, {user, {re, \"nn\"}}, all, [\"billing/#\"]}."
            })
    void anExistingUserDoesNotGetTheRightsOfItsNamesake(String rules) throws Exception {
        assertThat(run("users", "add", "anna", "own")).isZero();

        assertThat(run("import", users("bert,p\nanna,other\n"), file("acl", rules)))
                .isOne();

        assertThat(said()).contains("users:3: user anna exists here with another password");
        assertThat(storedRules()).isEmpty();
        assertThat(storedUsers()).doesNotContain("bert");
    }

    @Test
    void overwriteReplacesTheExistingUser() throws Exception {
        assertThat(run("users", "add", "anna", "own")).isZero();

        assertThat(run("import", "--overwrite", users("anna,other\n"), file("acl", BILLING)))
                .isZero();

        assertThat(said()).contains("changedUsers: 1");
        assertThat(storedRules()).contains("billing/#");
    }

    @Test
    void aUserOfTheFileIsNotReplacedByItsNamesake() throws Exception {
        gateway.access.hashes.put("anna", "hash-3");

        assertThat(run("import", users("anna,other\n"), file("acl", BILLING))).isOne();
        assertThat(storedRules()).isEmpty();
        assertThat(run("import", users("anna,other\n"))).isOne();
        assertThat(said()).contains("has another hash in usersFile");
        assertThat(storedUsers()).doesNotContain("metadata");

        assertThat(run("import", users("anna,own\n"), file("acl", BILLING))).isZero();
        assertThat(storedUsers()).contains("metadata");
    }

    @Test
    void aUserThatCannotBeTranslatedDoesNotPassOnItsRights() throws Exception {
        assertThat(run("users", "add", "anna", "own")).isZero();

        assertThat(run("import", "--partial", users("bert,p\nanna,\n"), file("acl", BILLING)))
                .isOne();

        assertThat(said()).contains("user anna exists here");
        assertThat(storedRules()).isEmpty();
    }

    @Test
    void namesakesInTwoFilesDoNotShareTheirRights() throws Exception {
        String second = file("second", "username,password\nanna,other\n");

        assertThat(run("import", users("anna,own\n"), second, file("acl", BILLING)))
                .isOne();

        assertThat(said()).contains("second:2: user anna has another password in");
        assertThat(storedRules()).isEmpty();
    }

    @Test
    void aChangedPasswordDoesNotKeepARepeatedImportFromTheOtherUsers() throws Exception {
        assertThat(run("import", users("anna,old\n"), file("acl", BILLING))).isZero();
        assertThat(run("users", "add", "anna", "changed")).isZero();

        assertThat(run("import", users("anna,old\nbert,p\n"), file("acl", "user bert\ntopic stock/#\n" + BILLING)))
                .as("anna is skipped")
                .isOne();

        assertThat(storedRules()).contains("billing/#", "stock/#");
        assertThat(storedUsers()).contains("bert");
    }

    @Test
    void usersAreNotImportedWithoutTheirDenials() throws Exception {
        String rules = file("acl", "{deny, {zone, \"z\"}, all, [\"a\"]}.");

        assertThat(run("import", "--partial", users("bert,p\n"), rules)).isOne();

        assertThat(storedUsers()).doesNotContain("bert");
    }

    @Test
    void aWildcardDenialOfEmqxHoldsForTheNextFile() throws Exception {
        String first = file("first", "{deny, all, all, [\"+/down\"]}.");

        assertThat(run("import", first, file("second", "{allow, all, all, [\"$thing/#\"]}.")))
                .isZero();

        assertThat(storedRules())
                .containsSubsequence("deny both topic=\"$thing/down\"", "allow both topic=\"$thing/#\"");
    }
}
