// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessCopy;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.access.FileLogins;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.RulesOfClients;
import org.apache.rocketmq.mqtt.common.internal.access.StoredRuleText;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.ReplyProofs;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.LoginRules;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The default behind stored rules, their regular expressions, and what a change takes or opens. */
final class StoredRulesTest {

    private static final Person PUMP = TestRules.person("ann", "pump-0042");
    private static final Qos QOS = Qos.AT_LEAST_ONCE;

    private static RuleAuthorizer stored(AclDefault otherwise, boolean isNew, String text) {
        RuleAuthorizer rules =
                RuleAuthorizer.open(null, otherwise, FileLogins.WITHOUT_TENANTS, true, () -> 0, new CountingMeters());
        Row row = new Row(AccessStore.RULES, text.replace(';', '\n'), 1);
        rules.useRows(isNew ? List.of(row, new Row(AccessStore.NEW_RULES, "", 1)) : List.of(row));
        return rules;
    }

    private static boolean mayPublish(RuleAuthorizer rules, Person person) {
        return rules.mayPublish(person, new TopicName("other"), QOS, false);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            DENY_IF_NEW, true,  allow both topic=a,            false
            DENY_IF_NEW, true,  deny both topic=a,             false
            DENY_IF_NEW, true,  '# none',                      true
            DENY_IF_NEW, false, allow both topic=a,            false
            DENY_IF_NEW, false, deny both topic=a,             true
            DENY_IF_NEW, false, allow both topic=a;deny both,  false
            DENY_IF_NEW, false, allow publish;deny subscribe,  true
            ALLOW,       true,  allow both topic=a,            true
            DENY,        false, deny both topic=a,             false
            DENY,        false, '',                            false
            """)
    void rulesDenyTheRestUnlessTheyWereWrittenToAllowIt(
            AclDefault otherwise, boolean isNew, String text, boolean allows) {
        RuleAuthorizer rules = stored(otherwise, isNew, text);

        assertThat(mayPublish(rules, PUMP)).isEqualTo(allows);
        assertThat(rules.storedListing(Tenant.DEFAULT).warnings()).isEmpty();
        assertThat(rules.allowsOtherwise(new Tenant("acme"))).isTrue();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            ^pump-[0-9]{4}$,            pump-0042,  true
            ^pump-[0-9]{4}$,            pump-00421, false
            mp-\\d+,                    pump-1x,    true
            (?i)^([a-f]{2}:){2}(x|y+)$, AA:bb:yy,   true
            ^泵.$,                      泵1,        true
            ^泵.$,                      泵泵,       false
            .*,                         '',         false
            """)
    void searchesNamesAsEmqxDoes(String expression, String user, boolean matches) {
        assertThat(mayPublish(
                        stored(AclDefault.DENY, true, "allow both user~=" + expression), TestRules.person(user, "c")))
                .isEqualTo(matches);
    }

    @Test
    void storedRulesAlwaysLoad() {
        assertThat(mayPublish(stored(AclDefault.DENY, true, "deny both topic=secret/*;allow both"), PUMP))
                .isTrue();
        assertThat(mayPublish(stored(AclDefault.ALLOW, true, "nonsense"), PUMP)).isFalse();
    }

    @Test
    void aNameThatTakesTooLongGainsNothing() {
        Person person = TestRules.person("ann", "a".repeat(200));
        String rule = " both client~=" + ".*a".repeat(20) + "b";

        assertThat(mayPublish(stored(AclDefault.DENY, true, "allow" + rule), person))
                .isFalse();
        assertThat(mayPublish(stored(AclDefault.ALLOW, true, "deny" + rule), person))
                .isFalse();
    }

    @Test
    void refusesExpressionsWithUnlimitedWorkOrAnotherMeaning() {
        for (String text : List.of("", "(a+)+", "(a?|b?)", "(|)", "[[:digit:]]", "[a&&b]", "(a)\\1", "[z-a]")) {
            assertThatThrownBy(() -> RuleAuthorizer.checkStored("deny both user~=" + text))
                    .hasMessageContaining("rules:1");
        }
        assertThatThrownBy(() -> RuleAuthorizer.checkStored("deny both user~=a\n".repeat(101)))
                .hasMessageContaining("at most 100");
        assertThatThrownBy(() -> LoginAuthorizer.check(LoginRules.of("deny both user~=a")))
                .hasMessageContaining("regular expression");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            deny publish topic=a/#;allow both,                              /a/1,     false, true
            deny both topic=a/p2p/#;allow both,                             /a/p2p/c, false, false
            deny publish topic=+/p2p/#;allow both topic=/a/#,               /a/p2p/c, false, false
            deny publish topic=%u/#;allow both,                             /ann,     false, true
            deny publish topic=a/#;allow both,                              //a/1,    true,  true
            deny publish topic=p2p/#;allow both,                            /p2p/c,   true,  true
            deny publish topic=/a/#;allow both,                             a/1,      true,  true
            deny subscribe topic=a/#;allow both,                            /a/1,     true,  true
            allow publish topic=/a/#;deny publish topic=a/#,                /a/1,     true,  true
            allow publish topic=a/1;deny publish topic=a/#;allow both,      /a/1,     true,  true
            allow publish topic=a/#,                                        /a/1,     false, false
            """)
    void aDenialAlsoHoldsBehindASlashThatDoesNotCount(
            String text, String topic, boolean isAllowed, boolean isAllowedInDefaultTopic) {
        for (boolean skipsSlash : List.of(true, false)) {
            RuleAuthorizer rules = RuleAuthorizer.open(
                    null, AclDefault.DENY, FileLogins.WITHOUT_TENANTS, skipsSlash, () -> 0, new CountingMeters());
            Person withOwnRules =
                    new Person(PUMP.client(), PUMP.user(), PUMP.address(), LoginRules.of(text.replace(';', '\n')));
            boolean expected = skipsSlash ? isAllowed : isAllowedInDefaultTopic;

            assertThat(new LoginAuthorizer(rules).mayPublish(withOwnRules, new TopicName(topic), QOS, false))
                    .isEqualTo(expected);
            rules.useStored(text.replace(';', '\n'));
            assertThat(rules.mayPublish(PUMP, new TopicName(topic), QOS, false)).isEqualTo(expected);
            assertThat(rules.ruleAgainst(PUMP, "publish", topic, QOS).isEmpty()).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            DENY_IF_NEW, '',         allow subscribe topic=news/#, false
            DENY_IF_NEW, allow both, allow subscribe topic=news/#, true
            DENY_IF_NEW, '',         deny both topic=secret/#,     true
            DENY_IF_NEW, '',         allow replay topic=news/#,    true
            ALLOW,       '',         allow subscribe topic=news/#, true
            """)
    void aLoginThatAllowsATopicIsDeniedTheRestWhereTheGatewayHasNoRules(
            AclDefault otherwise, String stored, String ofLogin, boolean isAllowed) {
        LoginAuthorizer rules = new LoginAuthorizer(stored(otherwise, true, stored));
        Person login = new Person(PUMP.client(), PUMP.user(), PUMP.address(), LoginRules.of(ofLogin));

        assertThat(rules.mayPublish(login, new TopicName("cars/1"), QOS, false)).isEqualTo(isAllowed);
        assertThat(rules.maySubscribe(login, new TopicFilter("cars/#"), QOS)).isEqualTo(isAllowed);
        assertThat(rules.ruleAgainst(login, "publish", "cars/1", QOS).isEmpty()).isEqualTo(isAllowed);
        assertThat(rules.maySubscribe(login, new TopicFilter("news/#"), QOS)).isTrue();
    }

    /** An exclamation mark stands for a right that the subscription uses. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            '', allow both topic=%u/#, ann/1, subscribe #;publish #
            allow both topic=a/#, allow both topic=#, a/1, ''
            allow both topic=a/#, '', a/1, ''
            allow both, deny both user=bob;allow both, a, ''
            allow both topic=a/#, allow publish topic=a/#, a/1, subscribe a/1!
            allow both topic=a/+, deny publish topic=+/b;allow both topic=a/+, a/1, publish a/b
            allow both;deny publish topic=b, deny publish topic=b;allow both, a, publish b
            allow both topic=/a/#, deny publish topic=a/b;allow both topic=/a/#, /a/1, publish /a/b
            allow both, deny publish retain=yes qos>=2;allow both, a, retain #
            allow both, deny join group=g;allow both, $share/g/a, subscribe $share/g/a!;join $share/g/#
            allow both, deny consume queue=q;allow both, a, consume q
            allow replay topic=a;allow both, allow both, a, replay a
            allow subscribe topic=$SYS/#;allow both, allow both, $SYS/brokers/#, subscribe $SYS/brokers/#!
            allow subscribe topic=a/+;allow partial, allow subscribe topic=a/1;allow partial, +/2, subscribe a/+!
            allow subscribe topic=a;allow partial, allow subscribe topic=a, +, subscribe +!
            """)
    void findsWhatAClientWouldLose(String before, String after, String filter, String expected) {
        RuleChange change = stored(AclDefault.DENY_IF_NEW, true, before)
                .changeTo(new RulesOfClients.Draft(Tenant.DEFAULT, after.replace(';', '\n')));

        assertThat(change
                        .lossesOf(
                                PUMP.client(),
                                PUMP,
                                List.of(new Subscription(new TopicFilter(filter), QOS)),
                                () -> true)
                        .stream()
                        .map(loss -> loss.action() + " " + loss.topic() + (loss.isSubscribed() ? "!" : ""))
                        .collect(Collectors.joining(";")))
                .isEqualTo(expected);
    }

    private static boolean wasWithheld(RuleAuthorizer rules, Tenant tenant, long millis) {
        Message message = new Message(tenant.qualify(new TopicName("b")), Payload.EMPTY, QOS, false, null);
        return new Permissions(
                        Host.system(),
                        TestSettings.CLIENT_LIMITS,
                        rules,
                        ReplyProofs.local(),
                        ClientEvents.UNUSED,
                        new CountingMeters())
                .wasWithheld(
                        TestRules.person(tenant.qualify("ann"), tenant.qualify("c")),
                        tenant.qualify(new TopicFilter("#")),
                        QOS,
                        new StoredMessage(message, 0, 0, millis));
    }

    @Test
    void aStartedGatewayKnowsWhenAPartialSubscriptionLackedARight() {
        Tenant acme = new Tenant("acme");
        RuleAuthorizer rules = stored(AclDefault.DENY_IF_NEW, false, "");
        rules.useRows(List.of(
                new Row(acme.qualify(AccessStore.FORMER_RULES + 10), "deny both", 1),
                new Row(acme.qualify(AccessStore.FORMER_RULES + 20), "allow partial\ndeny both topic=b", 2),
                new Row(acme.qualify(AccessStore.FORMER_RULES + 30), "allow partial\ndeny both topic=c", 3)));

        assertThat(Stream.of(9, 10, 19, 20, 30).filter(time -> wasWithheld(rules, acme, time)))
                .containsExactly(10, 19);
        assertThat(wasWithheld(rules, Tenant.DEFAULT, 10)).isFalse();
    }

    @Test
    void formerRulesOfThisReleaseDeniedTheRest() {
        Tenant acme = new Tenant("acme");
        RuleAuthorizer rules = stored(AclDefault.DENY_IF_NEW, true, "");
        String text = "allow partial\ndeny both topic=c";
        rules.useRows(List.of(
                new Row(acme.qualify(AccessStore.FORMER_RULES + 10), text, 1),
                new Row(acme.qualify(AccessStore.FORMER_RULES + 20), StoredRuleText.marked(text), 2)));

        assertThat(Stream.of(9, 10, 20).filter(time -> wasWithheld(rules, acme, time)))
                .containsExactly(10);
    }

    private static RuleAuthorizer startedAt(long millis, Path file, MemoryAccessStore store, boolean isUpgraded) {
        RuleAuthorizer rules = RuleAuthorizer.open(
                file, AclDefault.DENY, FileLogins.WITHOUT_TENANTS, true, () -> millis, new CountingMeters());
        var _ = AccessCopy.of(store.newFeed(), AccessStore.RULES, rows -> rules.useRows(rows.values()));
        new RuleFileLog(rules, store, () -> isUpgraded).update();
        return rules;
    }

    private static List<Row> loggedFiles(MemoryAccessStore store) {
        return store.listAll(AccessStore.RULES, AccessStore.RULES_OF_FILE, new ArrayList<>())
                .toCompletableFuture()
                .join();
    }

    @Test
    void aRightThatTheFileGainedOpensOnlyLaterMessagesAlsoAfterRestarts(@TempDir Path folder) throws IOException {
        MemoryAccessStore store = new MemoryAccessStore();
        Path file = Files.writeString(folder.resolve("acl"), "ALLOW both topic=a\nallow partial");
        var _ = startedAt(10, file, store, true);
        Files.writeString(file, "allow both");

        for (long start : new long[] {20, 30}) {
            RuleAuthorizer rules = startedAt(start, file, store, true);
            assertThat(Stream.of(5, 19, 20, 35).filter(time -> wasWithheld(rules, Tenant.DEFAULT, time)))
                    .containsExactly(5, 19);
        }
        assertThat(loggedFiles(store)).hasSize(2);
    }

    @Test
    void storesAFewVersionsOfTheFileOnceTheyMatterAndTheUpgradeIsFinished(@TempDir Path folder) throws IOException {
        MemoryAccessStore store = new MemoryAccessStore();
        Path file = folder.resolve("acl");
        var _ = startedAt(1, Files.writeString(file, "allow both"), store, true);
        var _ = startedAt(2, Files.writeString(file, "allow partial"), store, false);
        assertThat(loggedFiles(store)).isEmpty();

        for (int i = 3; i < 2 * AccessStore.MAX_FORMER_RULES; i++) {
            var _ = startedAt(i, Files.writeString(file, "allow partial user=" + i), store, true);
        }
        assertThat(loggedFiles(store)).hasSize(AccessStore.MAX_FORMER_RULES);
    }

    @Test
    void aNewRightInTheFileOpensOnlyLaterMessages(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("acl"), "allow both topic=a\nallow partial");
        RuleAuthorizer rules = RuleAuthorizer.open(
                file, AclDefault.DENY, FileLogins.WITHOUT_TENANTS, true, () -> 10, new CountingMeters());
        Files.writeString(file, "allow both");
        rules.reloadIfChanged();
        rules.reloadIfChanged();

        assertThat(Stream.of(9, 10).filter(time -> wasWithheld(rules, Tenant.DEFAULT, time)))
                .containsExactly(9);
    }
}
