// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import static org.apache.rocketmq.mqtt.cs.access.TestRules.person;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.FileLogins;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Authorizer.QueueAction;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.LoginRules;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.access.RuleListing.Line;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RuleAuthorizerTest {

    private static final Person WHO = person("alice", "pump-1");

    @TempDir
    private Path folder;

    private Path file;
    private final CountingMeters meters = new CountingMeters();

    @BeforeEach
    void named() {
        file = folder.resolve("acl.conf");
    }

    private RuleAuthorizer open(String rules) throws IOException {
        Files.writeString(file, rules);
        return RuleAuthorizer.open(file, false, meters);
    }

    private static boolean mayPublish(RuleAuthorizer rules, String topic) {
        return rules.mayPublish(WHO, new TopicName(topic), Qos.AT_MOST_ONCE, false);
    }

    private static void reloadTwice(RuleAuthorizer rules) {
        rules.reloadIfChanged();
        rules.reloadIfChanged();
    }

    private long reloads(String result) {
        return meters.count("mqtt_acl_reloads", "result", result);
    }

    @Test
    void usesTheDefaultWithoutAMatchingRule() throws IOException {
        RuleAuthorizer closed = open("allow publish topic=a\n");
        assertThat(mayPublish(closed, "a")).isTrue();
        assertThat(mayPublish(closed, "b")).isFalse();
        assertThat(closed.maySubscribe(WHO, new TopicFilter("a"), Qos.AT_MOST_ONCE))
                .isFalse();
        RuleAuthorizer open = RuleAuthorizer.open(file, true, meters);
        assertThat(mayPublish(open, "b")).isTrue();
        assertThat(open.maySubscribe(WHO, new TopicFilter("#"), Qos.AT_MOST_ONCE))
                .isTrue();
        assertThat(meters.gauge("mqtt_acl_rules")).isEqualTo(1);
    }

    @Test
    void keepsItsRulesIfTheChangedFileNamesTheLoginOfATenantsUser() throws IOException {
        Files.writeString(file, "deny both user=other:anna\nallow publish topic=a\n");
        FileLogins logins = new FileLogins(new Tenant("acme")::equals);
        RuleAuthorizer rules = RuleAuthorizer.open(file, AclDefault.DENY, logins, true, () -> 0, meters);

        Files.writeString(file, "deny both User=acme:anna\nallow both\n");
        reloadTwice(rules);

        assertThat(reloads("refused")).isOne();
        assertThat(mayPublish(rules, "a")).isTrue();
        assertThat(mayPublish(rules, "b")).isFalse();
    }

    @Test
    void onlyItsOwnRuleAllowsAReplay() throws IOException {
        Files.writeString(file, "deny replay topic=a/secret\nallow replay topic=a/#\nallow both\n");
        RuleAuthorizer rules = RuleAuthorizer.open(file, true, meters);

        assertThat(rules.mayReplay(WHO, new TopicFilter("a/b"), Qos.AT_MOST_ONCE))
                .isTrue();
        assertThat(rules.mayReplay(WHO, new TopicFilter("a/+"), Qos.AT_MOST_ONCE))
                .isFalse();
        assertThat(rules.mayReplay(WHO, new TopicFilter("b"), Qos.AT_MOST_ONCE)).isFalse();
        assertThat(rules.maySubscribe(WHO, new TopicFilter("a/secret"), Qos.AT_MOST_ONCE))
                .isTrue();
    }

    @Test
    void understandsThePlaceholdersOfEmqx() throws IOException {
        RuleAuthorizer rules =
                open("deny both topic=${username}/${clientid}\ndeny both topic=\"%${clientid}\"\nallow both");
        assertThat(List.of("alice/pump-1", "${clientid}")).noneMatch(topic -> mayPublish(rules, topic));
        assertThat(List.of("alice/pump-2", "pump-1")).allMatch(topic -> mayPublish(rules, topic));
    }

    @Test
    void onlyTheirOwnRulesRestrictGroupsAndQueues() throws IOException {
        TopicFilter jobs = new TopicFilter("jobs/#");
        RuleAuthorizer rules =
                open("deny both\nallow join group=%u-*\ndeny join topic=jobs/+\ndeny purge queue=orders");
        assertThat(rules.mayJoin(WHO, "alice-1", jobs, Qos.AT_MOST_ONCE)).isTrue();
        assertThat(rules.mayJoin(WHO, "bob-1", jobs, Qos.AT_MOST_ONCE)).isFalse();
        assertThat(rules.mayJoin(WHO, "bob-1", new TopicFilter("news"), Qos.AT_MOST_ONCE))
                .isTrue();
        assertThat(rules.ruleAgainst(WHO, "join", "$queue/jobs/1", Qos.AT_MOST_ONCE))
                .endsWith(":3: deny join topic=jobs/+");
        assertThat(QueueAction.values())
                .filteredOn(action -> !rules.mayUseQueue(WHO, "orders", action))
                .containsExactly(QueueAction.PURGE);
        assertThat(rules.mayUseQueue(WHO, "orders-2", QueueAction.PURGE)).isTrue();
    }

    @Test
    void onlyARuleForItsTopicDeniesAReply() throws IOException {
        TopicName reply = new TopicName("$reply/a/b/c");
        assertThat(open("deny both topic=#\ndeny both").mayReply(WHO, reply, Qos.AT_MOST_ONCE))
                .isTrue();
        assertThat(open("deny both\ndeny publish topic=$reply/#").mayReply(WHO, reply, Qos.AT_MOST_ONCE))
                .isFalse();
    }

    @Test
    void asksTheStoredRulesFirstAndWarnsAboutTheDenialsThatTheyHide() throws IOException {
        RuleAuthorizer rules = open("deny publish topic=a\nallow both");
        List<Boolean> seen = new ArrayList<>();
        rules.onChange(tenant -> seen.add(mayPublish(rules, "a")));

        rules.useStored("allow both topic=a/#");
        assertThat(rules.listing().warningTexts()).singleElement().asString().contains("stored rules:1 allows");
        reloadTwice(rules);
        rules.useStored("");
        assertThat(rules.listing().warnings()).isEmpty();
        Files.writeString(file, "allow both");
        reloadTwice(rules);

        assertThat(seen).containsExactly(true, false, true);
    }

    @Test
    void aNewDenialWithForeignSyntaxNeedsQuotes() {
        assertThatThrownBy(() -> RuleAuthorizer.checkStored("deny both user=a,b"))
                .hasMessageContainingAll("stored rules:1", "would miss");
        assertThat(RuleAuthorizer.checkStored("deny both user=\"a,b\"").rules()).hasSize(1);
    }

    @Test
    void namesTheRuleThatDenies() throws IOException {
        RuleAuthorizer rules = open("# comment\ndeny publish   topic=a/#\nallow both topic=b\n");
        assertThat(rules.ruleAgainst(WHO, "publish", "a/1", Qos.AT_MOST_ONCE))
                .isEqualTo(file + ":2: deny publish topic=a/#");
        assertThat(rules.ruleAgainst(WHO, "subscribe", "c", Qos.AT_MOST_ONCE))
                .isEqualTo("no rule of " + file + " allows it");
        assertThat(rules.ruleAgainst(WHO, "publish", "b", Qos.AT_MOST_ONCE)).isEmpty();
    }

    @Test
    void refusesAnInvalidFileAtTheStart() throws IOException {
        Files.writeString(file, "deny both\nallow everything\nallow publish topic=a/#/b\n");
        assertThatThrownBy(() -> RuleAuthorizer.open(file, false, meters))
                .isInstanceOf(GatewayException.class)
                .hasMessage(file
                        + ":2: everything (expected: publish, subscribe, both, partial, replay, join, consume, purge or delete); "
                        + file
                        + ":3: topic=a/#/b: # at index 2 (expected: only as the whole last level) [MQTT-4.7.1-2]")
                .extracting(fault -> ((GatewayException) fault).category())
                .isEqualTo(Category.FATAL);
    }

    @Test
    void refusesAMissingFileAtTheStart() {
        assertThatThrownBy(() -> RuleAuthorizer.open(file, true, meters))
                .isInstanceOf(GatewayException.class)
                .hasMessageStartingWith(file + ": cannot be read: ");
    }

    @Test
    void usesAChangedFileAfterTwoChecks() throws IOException {
        RuleAuthorizer rules = open("allow publish topic=a\n");
        Files.writeString(file, "allow publish topic=b\n");
        rules.reloadIfChanged();
        assertThat(mayPublish(rules, "a")).isTrue();
        rules.reloadIfChanged();
        assertThat(mayPublish(rules, "a")).isFalse();
        assertThat(mayPublish(rules, "b")).isTrue();
        reloadTwice(rules);
        assertThat(reloads("done")).isEqualTo(1);
    }

    @Test
    void doesNotUseAPartlyWrittenFile() throws IOException {
        RuleAuthorizer rules = open("deny publish topic=secret\nallow publish topic=#\n");
        Files.writeString(file, "");
        rules.reloadIfChanged();
        Files.writeString(file, "allow publish topic=#\n");
        rules.reloadIfChanged();
        assertThat(mayPublish(rules, "secret")).isFalse();
        Files.writeString(file, "allow publish topic=#\ndeny publish topic=secret\n");
        rules.reloadIfChanged();
        assertThat(reloads("done")).isZero();
        rules.reloadIfChanged();
        assertThat(mayPublish(rules, "secret")).isTrue();
        assertThat(reloads("done")).isEqualTo(1);
    }

    @Test
    void keepsTheRulesIfTheNewFileIsInvalid() throws IOException {
        RuleAuthorizer rules = open("allow publish topic=a\n");
        Files.writeString(file, "allow publish topic=b\nallow what\n");
        reloadTwice(rules);
        reloadTwice(rules);
        assertThat(mayPublish(rules, "a")).isTrue();
        assertThat(mayPublish(rules, "b")).isFalse();
        assertThat(reloads("refused")).isEqualTo(1);
        Files.writeString(file, "allow publish topic=b\n");
        reloadTwice(rules);
        assertThat(mayPublish(rules, "b")).isTrue();
        assertThat(reloads("done")).isEqualTo(1);
    }

    @Test
    void keepsTheRulesIfTheFileIsDeleted() throws IOException {
        RuleAuthorizer rules = open("allow publish topic=a\n");
        Files.delete(file);
        reloadTwice(rules);
        reloadTwice(rules);
        assertThat(mayPublish(rules, "a")).isTrue();
        assertThat(reloads("refused")).isEqualTo(1);
        Files.writeString(file, "allow publish topic=b\n");
        reloadTwice(rules);
        assertThat(mayPublish(rules, "b")).isTrue();
    }

    @Test
    void ignoresAnUnchangedFile() throws IOException {
        RuleAuthorizer rules = open("allow publish topic=a\n");
        Files.writeString(file, "allow publish topic=a\n");
        reloadTwice(rules);
        assertThat(reloads("done")).isZero();
    }

    @Test
    void showsEventsOfClientsOnlyByARuleWithATopic() throws IOException {
        TopicFilter all = new TopicFilter("$SYS/brokers/#");
        assertThat(open("allow both user=alice\n").maySeeClients(WHO, all, Qos.AT_MOST_ONCE))
                .isFalse();
        assertThat(open("allow subscribe topic=#\n").maySeeClients(WHO, all, Qos.AT_MOST_ONCE))
                .isFalse();
        assertThat(open("allow subscribe user=alice topic=$SYS/brokers/#\n").maySeeClients(WHO, all, Qos.AT_MOST_ONCE))
                .isTrue();
        assertThat(open("deny subscribe topic=$SYS/brokers/x/#\nallow subscribe topic=$SYS/#\n")
                        .maySeeClients(WHO, all, Qos.AT_MOST_ONCE))
                .isFalse();
    }

    @Test
    void keepsWarningsWithTheRulesInUseAndAllowsOnlyTheLiteralText() throws IOException {
        RuleAuthorizer rules = open("\nallow publish topic=d/${client_id}\n");

        assertThat(mayPublish(rules, "d/pump-1")).isFalse();
        assertThat(mayPublish(rules, "d/${client_id}")).isTrue();
        assertThat(rules.listing().rules()).containsExactly(new Line(2, "allow publish topic=d/${client_id}"));
        assertThat(rules.listing().warnings())
                .containsExactly(
                        new Line(
                                2,
                                "topic=d/${client_id}: the placeholder is taken literally (expected: %c for the client id, %u for the user)"));

        Files.writeString(file, "allow publish topic=d/%c\n");
        reloadTwice(rules);
        assertThat(rules.listing().warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "'#', '', true",
        "d/+/cmd, '', true",
        "+/news, '', true",
        "d/bob/#, '', false",
        "up/#, '', false",
        "hidden/#, '', false",
        "'#', deny both, false",
        "d/#, deny subscribe topic=d/#, false",
        "d/#, deny subscribe topic=d/+/+/#, true",
        "e/#, allow subscribe topic=e/1, true"
    })
    void aPartialSubscriptionNeedsATopicThatItsClientMayRead(String filter, String ofLogin, boolean isAllowed)
            throws IOException {
        RuleAuthorizer rules = open("""
                allow both topic=d/%u/#
                allow subscribe filter=all/news
                allow publish topic=up/#
                deny both topic=hidden/+
                allow both topic=hidden/1
                allow partial
                """);
        Person client = new Person(WHO.client(), "alice", WHO.address(), LoginRules.of(ofLogin));

        assertThat(new LoginAuthorizer(rules).maySubscribeInPart(client, new TopicFilter(filter), Qos.AT_LEAST_ONCE))
                .isEqualTo(isAllowed);
    }
}
