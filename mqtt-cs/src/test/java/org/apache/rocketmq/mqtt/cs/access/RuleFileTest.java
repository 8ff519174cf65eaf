// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.rocketmq.mqtt.cs.access.RuleListing.Line;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RuleFileTest {

    private static final Path FILE = Path.of("acl.conf");

    private static RuleFile parse(String text) {
        return RuleFile.read(FILE, text.getBytes(StandardCharsets.UTF_8));
    }

    private static void assertFault(String text, String message) {
        assertThatThrownBy(() -> parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(message);
    }

    @Test
    void readsRulesBetweenCommentsAndBlankLines() {
        RuleFile read = parse(
                "\uFEFF# who may what\n\n  allow publish  user=s1 topic=a/# # all of it\r\n#deny both\ndeny both\n");
        assertThat(read.listing().rules())
                .containsExactly(new Line(3, "allow publish  user=s1 topic=a/# # all of it"), new Line(5, "deny both"));
        assertThat(read.rules().rules.size()).isEqualTo(2);
    }

    @Test
    void keywordsOfAFileMayHaveCapitalsAndValuesKeepTheirs() {
        String typed = "ALLOW Publish User=Ann TOPIC=Home/# retain=True";

        assertThat(parse(typed).listing().rules()).containsExactly(new Line(1, typed));
        assertThat(RuleParser.withPlainKeywords(LineTokenizer.of(typed)))
                .containsExactly("allow", "publish", "user=Ann", "topic=Home/#", "retain=yes");
    }

    @Test
    void storedRulesStayReadableForEarlierReleases() {
        assertThatThrownBy(() -> RuleAuthorizer.checkStored("ALLOW both"))
                .hasMessageEndingWith("ALLOW (expected: allow or deny)");
    }

    @Test
    void anEmptyFileHasNoRules() {
        assertThat(parse("").listing().rules()).isEmpty();
    }

    @Test
    void keepsWhiteSpaceInQuotes() {
        assertThat(LineTokenizer.of("a \"b c\" d=\"e \\\"f\\\" \\\\\" \"\" g\\h"))
                .containsExactly("a", "b c", "d=e \"f\" \\", "", "g\\h");
        assertThat(LineTokenizer.of("a b# # c")).containsExactly("a", "b#");
        assertThatThrownBy(() -> LineTokenizer.of("a \"b"))
                .hasMessage("quotes are not closed (expected: \" at both ends)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "permit publish;permit (expected: allow or deny)",
                "allow;allow (expected: followed by publish, subscribe, both, partial, replay, join, consume, purge or delete)",
                "allow topic=a;topic=a (expected: publish, subscribe, both, partial, replay, join, consume, purge or delete)",
                "allow all;all (expected: publish, subscribe, both, partial, replay, join, consume, purge or delete)",
                "allow publish a/b;a/b (expected: user=, client=, address=, qos<=, qos>=, retain=, topic=, filter=, group= or queue=, directly followed by a value)",
                "allow publish topic =a;topic (expected: user=, client=, address=, qos<=, qos>=, retain=, topic=, filter=, group= or queue=, directly followed by a value)",
                "deny both filter=#;filter=# (expected: only with subscribe, partial, replay or join)",
                "allow publish qos=1;qos=1 (expected: user=, client=, address=, qos<=, qos>=, retain=, topic=, filter=, group= or queue=, directly followed by a value)",
                "deny subscribe group=a;group=a (expected: only with join)",
                "deny join group=#;group=# (expected: a name, a beginning followed by *, or * alone)",
                "deny purge topic=a;topic=a (expected: user=, client=, address= or queue= with purge)",
                "allow publish qos<=3;qos<=3 (expected: 0, 1 or 2)",
                "allow publish qos>=2 qos<=1;qos>=2 qos<=1 (expected: a QoS within both bounds)",
                "allow publish retain=maybe;retain=maybe (expected: yes or no)",
                "allow both retain=yes;retain=yes (expected: only with publish)",
                "allow publish user=a user=b;user=b (expected: user= once)",
                "allow publish user=a*b;a*b (expected: a name, a beginning followed by *, or * alone)",
                "allow publish client=;client= (expected: a client id)",
                "allow publish address=10.0.0.1/8;network: 10.0.0.1/8 (expected: no bit set behind the first 8)",
                "allow publish address=host;network: host (expected: an IP address, or a block of them such as 10.0.0.0/8 or 2001:db8::/32)",
                "allow publish topic=;topic=: empty (expected: at least one character) [MQTT-4.7.3-1]",
                "allow publish topic=a/b#;topic=a/b#: # at index 3 (expected: only as the whole last level) [MQTT-4.7.1-2]",
                "allow publish topic=a/+%c;topic=a/+%c: + at index 2 (expected: only as a whole level) [MQTT-4.7.1-3]",
                "allow publish topic=%x;topic=%x: % at index 0 (expected: %c for the client id, %u for the user, %% for a percent sign)",
                "allow publish topic=a%;topic=a%: % at index 1 (expected: %c for the client id, %u for the user, %% for a percent sign)",
                "allow subscribe topic=$share/g/a;topic=$share/g/a (expected: the filter without $share/name/, or join with group=name)"
            })
    void reportsTheLineAndTheExpectedSyntax(String line, String fault) {
        assertFault("deny both\n" + line, "acl.conf:2: " + fault);
    }

    @ParameterizedTest
    @CsvSource({
        "allow both,deny publish topic=a,1",
        "allow both topic=a/#,deny both user=x topic=a/+/b,1",
        "allow both topic=d/%c/#,deny both client=x topic=d/x/b,1",
        "allow both user=a* address=10.0.0.0/8,deny both user=ab* address=10.1.0.0/16,1",
        "allow join group=a*,deny join group=a-%u,1",
        "deny both,allow both user=a,1",
        "allow both topic=#,deny both,0",
        "allow publish,deny both,0",
        "allow both user=a,deny both user=a*,0",
        "allow both topic=d/%c,deny both topic=d/%u,0",
        "allow both qos<=1,deny both,0",
        "allow both,deny join,0"
    })
    void warnsAboutARuleThatAnEarlierOneLeavesWithoutEffect(String first, String second, int warnings) {
        String others = "\nallow replay user=b\nallow replay client=c*\nallow replay topic=d\nallow replay topic=e";
        assertThat(parse(first + "\n" + second + others).listing().warningTexts())
                .hasSize(warnings)
                .allMatch(text -> text.startsWith("acl.conf:2: without effect: line 1 "));
    }

    @Test
    void namesTheProgramOfAForeignFile() {
        assertThatThrownBy(() -> parse("# rules\nuser a\ntopic read b"))
                .hasMessageContainingAll("acl.conf:2", "mosquitto", "mqttctl import");
        assertThatThrownBy(() -> parse("{deny, all}.")).hasMessageContainingAll("EMQX", "mqttctl import");
    }

    @Test
    void reportsSeveralErrors() {
        String expected = " (expected: allow or deny)";
        assertFault("x\ndeny both\ny\n", "acl.conf:1: x" + expected + "; acl.conf:3: y" + expected);
        assertThatThrownBy(() -> parse("x\n".repeat(100)))
                .hasMessageContaining("acl.conf:20: ")
                .hasMessageNotContaining("acl.conf:21: ");
    }

    @Test
    void readsFilesOfOtherEditors() {
        String rule = "deny\u00A0publish user=x\u00A0topic=a/#\r\n";

        RuleFile read = RuleFile.read(FILE, ("\uFEFF" + rule).getBytes(StandardCharsets.UTF_16LE));

        assertThat(read.rules())
                .usingRecursiveComparison()
                .isEqualTo(parse("deny publish user=x topic=a/#").rules());
    }

    @Test
    void refusesInvalidUtf8() {
        assertThatThrownBy(() -> RuleFile.read(FILE, new byte[] {'d', (byte) 0xC3}))
                .hasMessage("acl.conf:1: not UTF-8 (expected: text in UTF-8)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            quoteCharacter = '"',
            value = {
                "topic=d/${client_id}/# placeholder",
                "filter=d/${UserName} placeholder",
                "topic=d/${{clientid}} placeholder",
                "topic=d/{client_id} placeholder",
                "topic=d/$CLIENTID placeholder",
                "client=%u placeholder",
                "client=${username}-* placeholder",
                "user=a,b list",
                "client=a|b list",
                "topic=a/b,c/# list",
                "user=a\uFF0Cb list",
                "user=\u201Coffice\u201D quotes",
                "user=\u201Eoffice\u201C quotes",
                "topic='a/b' quotes",
                "topic=secret/* pattern",
                "topic=secret* pattern",
                "user=# pattern",
                "user=all pattern",
                "client=^dev.* pattern",
                "user=!root first",
                "user=off\u200Bice invisible",
                "topic=a/\uFF03 full-width",
                "topic=$queue/a groups",
                "topic=$delayed/# prefix",
                "topic=$sys/# case"
            })
    void textThatIsTakenLiterallyIsAFaultInADenialAndAWarningElsewhere(String word, String cause) {
        assertThatThrownBy(() -> parse("# rules\ndeny subscribe " + word))
                .hasMessageStartingWith("acl.conf:2: " + word + ": ")
                .hasMessageContainingAll(cause, "the deny would miss");
        assertThat(parse("# rules\nallow subscribe " + word).listing().warningTexts())
                .singleElement()
                .asString()
                .startsWith("acl.conf:2: " + word + ": ")
                .contains(cause, "taken literally");
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic=\"secret/*\"", "\"topic=secret/*\"", "\"TOPIC=secret/*\""})
    void aDenialInQuotesMeansThisVeryText(String condition) {
        assertThat(parse("deny both " + condition).listing().rules()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user=sensor-* client=* topic=d/%c/+/%u/100%%/#",
                "topic=d/${clientid}/${username}",
                "user=CN=pump,O=plant topic=$SYS/brokers/#",
                "user=O\u2019Brien \"topic=my place/#\" # not a, b or ${c}",
                "user=\"\" client=org.example.* address=10.0.0.0/8 qos<=1",
                "user=a+b@example.org topic=\u5DE5\u5382/#"
            })
    void doesNotWarnAboutOrdinaryRules(String conditions) {
        assertThat(parse("allow both " + conditions).listing().warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"publish", "subscribe"})
    void warnsAboutEachActionWithoutEffect(String action) {
        assertThat(parse("allow " + action + " topic=#\ndeny both topic=secret/#")
                        .listing()
                        .warningTexts())
                .singleElement()
                .asString()
                .startsWith("acl.conf:2: without effect for " + action + ": line 1 allows");
    }
}
