// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import static org.apache.rocketmq.mqtt.cs.access.TestRules.person;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RuleSetTest {

    private static final Person ALICE = person("alice", "pump-1");
    private static final Person NOBODY = person("", "pump-1");

    @Test
    void appliesTheFirstMatchingRule() {
        TestRules rules = TestRules.of(
                "deny publish topic=a/secret",
                "allow publish topic=a/#",
                "deny publish topic=a/open",
                "allow publish topic=b");
        assertThat(rules.publish(ALICE, "a/secret")).isFalse();
        assertThat(rules.publish(ALICE, "a/open")).isTrue();
        assertThat(rules.publish(ALICE, "b")).isTrue();
        assertThat(rules.publish(ALICE, "c")).isFalse();
    }

    @Test
    void denialsCannotBeEvadedWithSpecialNames() {
        TestRules rules = TestRules.of("deny both topic=private/of-%c/#", "allow both topic=#");
        assertThat(rules.publish(ALICE, "private/of-pump-1/x")).isFalse();
        assertThat(rules.publish(ALICE, "private/of-pump-2/x")).isTrue();
        Person sly = person("alice", "pump-2/x");
        assertThat(rules.publish(sly, "private/of-pump-2/x")).isFalse();
        assertThat(rules.subscribe(sly, "private/#")).isFalse();
        assertThat(rules.publish(sly, "public")).isTrue();
    }

    @Test
    void appliesRulesToTheirActionOnly() {
        TestRules rules = TestRules.of("allow publish topic=p", "allow subscribe topic=s", "allow both topic=b");
        assertThat(rules.publish(ALICE, "p")).isTrue();
        assertThat(rules.subscribe(ALICE, "p")).isFalse();
        assertThat(rules.publish(ALICE, "s")).isFalse();
        assertThat(rules.subscribe(ALICE, "s")).isTrue();
        assertThat(rules.publish(ALICE, "b")).isTrue();
        assertThat(rules.subscribe(ALICE, "b")).isTrue();
    }

    @Test
    void matchesNamesAndPrefixes() {
        TestRules rules = TestRules.of(
                "allow publish user=alice topic=exact-user",
                "allow publish user=al* topic=some-users",
                "allow publish client=pump-1 topic=exact-client",
                "allow publish client=pump-* topic=some-clients",
                "allow publish user=* client=* topic=any",
                "allow publish user=alice client=pump-2 topic=both",
                "allow publish user=\"\" topic=nobody");
        assertThat(List.of("exact-user", "some-users", "exact-client", "some-clients", "any"))
                .allMatch(topic -> rules.publish(ALICE, topic));
        assertThat(List.of("both", "nobody")).noneMatch(topic -> rules.publish(ALICE, topic));
        assertThat(rules.publish(person("alice", "pump-2"), "both")).isTrue();
        assertThat(rules.publish(NOBODY, "nobody")).isTrue();
        assertThat(rules.publish(NOBODY, "any")).isTrue();
        assertThat(rules.publish(person("bob", "valve"), "any")).isTrue();
        assertThat(List.of("exact-user", "some-users", "exact-client", "some-clients"))
                .noneMatch(topic -> rules.publish(person("bob", "valve"), topic));
    }

    @Test
    void matchesAddressesAndNetworks() {
        TestRules rules = TestRules.of(
                "deny both address=10.0.0.66",
                "allow publish address=10.0.0.0/8",
                "allow publish address=2001:db8::/32");
        assertThat(rules.publish(person("", "c", "10.9.9.9"), "a")).isTrue();
        assertThat(rules.publish(person("", "c", "10.0.0.66"), "a")).isFalse();
        assertThat(rules.publish(person("", "c", "11.0.0.1"), "a")).isFalse();
        assertThat(rules.publish(person("", "c", "2001:db8::5"), "a")).isTrue();
        assertThat(rules.publish(person("", "c", "unknown"), "a")).isFalse();
    }

    @Test
    void deniesUnknownAddresses() {
        TestRules rules = TestRules.of("deny both address=10.0.0.66", "allow both");
        assertThat(rules.publish(person("", "c", "10.0.0.65"), "a")).isTrue();
        assertThat(rules.publish(person("", "c", "unknown"), "a")).isFalse();
        assertThat(rules.subscribe(person("", "c", "unknown"), "a")).isFalse();
    }

    @Test
    void matchesQosAndRetain() {
        TestRules rules = TestRules.of(
                "allow publish qos<=1 retain=no topic=a",
                "allow publish qos>=1 retain=yes topic=b",
                "allow subscribe qos<=1 topic=a");
        assertThat(rules.publish(ALICE, "a", 1, false)).isTrue();
        assertThat(rules.publish(ALICE, "a", 2, false)).isFalse();
        assertThat(rules.publish(ALICE, "a", 1, true)).isFalse();
        assertThat(rules.publish(ALICE, "b", 2, true)).isTrue();
        assertThat(rules.publish(ALICE, "b", 0, true)).isFalse();
        assertThat(rules.publish(ALICE, "b", 1, false)).isFalse();
        assertThat(rules.subscribe(ALICE, "a", 1)).isTrue();
        assertThat(rules.subscribe(ALICE, "a", 2)).isFalse();
    }

    @Test
    void allowsAFilterOnlyIfAllItsTopicsAreAllowed() {
        TestRules rules = TestRules.of("allow subscribe topic=a/+/state", "allow subscribe topic=a/1/#");
        assertThat(rules.subscribe(ALICE, "a/+/state")).isTrue();
        assertThat(rules.subscribe(ALICE, "a/7/state")).isTrue();
        assertThat(rules.subscribe(ALICE, "a/1/+/x")).isTrue();
        assertThat(rules.subscribe(ALICE, "a/+/+")).isFalse();
        assertThat(rules.subscribe(ALICE, "a/#")).isFalse();
        assertThat(rules.subscribe(ALICE, "#")).isFalse();
    }

    @Test
    void deniesAFilterIfAnyOfItsTopicsIsDenied() {
        TestRules rules = TestRules.of("deny subscribe topic=a/secret/#", "allow subscribe topic=#");
        assertThat(rules.subscribe(ALICE, "b/#")).isTrue();
        assertThat(rules.subscribe(ALICE, "a/open")).isTrue();
        assertThat(rules.subscribe(ALICE, "a/secret")).isFalse();
        assertThat(rules.subscribe(ALICE, "a/+")).isFalse();
        assertThat(rules.subscribe(ALICE, "+/+/x")).isFalse();
        assertThat(rules.subscribe(ALICE, "#")).isFalse();
    }

    @Test
    void leadingWildcardsDoNotMatchReservedTopics_MQTT_4_7_2_1() {
        TestRules rules = TestRules.of("allow both topic=#", "allow both user=root");
        assertThat(rules.subscribe(ALICE, "$SYS/#")).isFalse();
        assertThat(rules.publish(ALICE, "$SYS/x")).isFalse();
        assertThat(rules.subscribe(person("root", "c"), "$SYS/#")).isTrue();
        TestRules denying = TestRules.of("deny subscribe topic=$SYS/#", "allow subscribe topic=#");
        assertThat(denying.subscribe(ALICE, "#")).isTrue();
    }

    /** The rules in {@code docs/guides/events.md}. */
    @Test
    void canReserveTheTopicsOfStatisticsForGatewaysAndBridges() {
        TestRules rules = TestRules.of(
                "allow publish user=bridge topic=$SYS/broker/connection/#", "deny publish topic=$SYS/#", "allow both");
        assertThat(List.of("$SYS", "$SYS/foo", "$SYS/broker", "$SYS/broker/connection/b/state"))
                .noneMatch(topic -> rules.publish(ALICE, topic));
        assertThat(rules.publish(person("bridge", "b"), "$SYS/broker/connection/b/state"))
                .isTrue();
        assertThat(rules.publish(ALICE, "plant/1")).isTrue();
        assertThat(rules.subscribe(ALICE, "$SYS/#")).isTrue();
    }

    @Test
    void replacesPlaceholdersWithinALevel() {
        TestRules rules = TestRules.of(
                "allow both topic=devices/%c/#", "allow both topic=home/of-%u-%c/in", "allow publish topic=100%%");
        assertThat(rules.publish(ALICE, "devices/pump-1/state")).isTrue();
        assertThat(rules.subscribe(ALICE, "devices/pump-1/+")).isTrue();
        assertThat(rules.publish(ALICE, "devices/pump-2/state")).isFalse();
        assertThat(rules.subscribe(ALICE, "devices/+/state")).isFalse();
        assertThat(rules.publish(ALICE, "home/of-alice-pump-1/in")).isTrue();
        assertThat(rules.publish(ALICE, "home/of-alice-pump-2/in")).isFalse();
        assertThat(rules.publish(ALICE, "100%")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"#", "+", "a/b", "/", "a/#", "+/x", "x#", "a+"})
    void ignoresNamesWithSlashesAndWildcards(String evil) {
        TestRules rules = TestRules.of("allow both topic=c/%c/#", "allow both topic=u/%u", "allow both topic=x/a%u");
        for (Person who : List.of(person("alice", evil), person(evil, "pump-1"))) {
            boolean evilClient = who.client().value().equals(evil);
            String root = evilClient ? "c/" : "u/";
            assertThat(rules.subscribe(who, root + "#")).isFalse();
            assertThat(rules.subscribe(who, root + "+")).isFalse();
            assertThat(rules.subscribe(who, root + "other")).isFalse();
            assertThat(rules.publish(who, root + "other")).isFalse();
            assertThat(rules.publish(who, root + "a/b")).isFalse();
            assertThat(rules.publish(who, root + "/")).isFalse();
        }
    }

    @Test
    void namesCannotCreateReservedTopics() {
        TestRules rules = TestRules.of("allow both topic=%u/#", "allow both topic=%c/#");
        Person evil = person("$SYS", "$share");
        assertThat(rules.subscribe(evil, "$SYS/#")).isFalse();
        assertThat(rules.publish(evil, "$SYS/x")).isFalse();
        assertThat(rules.subscribe(evil, "$share/g/a")).isFalse();
    }

    @Test
    void anEmptyUserNameMatchesNoPlaceholder() {
        TestRules rules = TestRules.of("allow both topic=home/%u/#");
        assertThat(rules.publish(NOBODY, "home//x")).isFalse();
        assertThat(rules.subscribe(NOBODY, "home//#")).isFalse();
        assertThat(rules.subscribe(NOBODY, "home/#")).isFalse();
    }

    /** The index must find the same rule as a search in order. */
    @Test
    void theIndexFindsTheSameRuleAsASearchInOrder() {
        SplittableRandom random = new SplittableRandom(11);
        for (int run = 0; run < 200; run++) {
            List<Rule> rules = new ArrayList<>();
            for (int line = 1; line <= 20 + run; line++) {
                rules.add(RuleParser.parse(line, LineTokenizer.of(anyRule(random))));
            }
            RuleSet set = new RuleSet(rules);
            for (int i = 0; i < 50; i++) {
                Person who = person(
                        one(random, "u1", "u2", "", "u/1"),
                        one(random, "c1", "c2", "$c", "+"),
                        one(random, "10.0.0.1", "10.0.0.2", "10.1.0.1", "a00::1", "unknown"));
                Qos qos = Qos.of(random.nextInt(3));
                String topic = levels(random, "a", "b", "c1", "a-u1", "");
                String filter = levels(random, "a", "b", "c1", "a-u1", "", "+") + one(random, "", "/#");
                for (AccessRequest request : List.of(
                        new AccessRequest.Publish(who, new TopicName(topic), qos, random.nextBoolean(), false),
                        new AccessRequest.Subscribe(who, new TopicFilter(i == 0 ? "#" : filter), qos))) {
                    assertThat(set.firstMatch(request))
                            .isSameAs(rules.stream()
                                    .filter(request::isMatch)
                                    .findFirst()
                                    .orElse(null));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic=site/N/#",
                "topic=+/N/+/x",
                "topic=site/+/%c/N",
                "topic=site/N-%c/#",
                "user=u-N-* topic=#",
                "client=N*",
                "user=u-999-a topic=site/N/+/+",
                "address=2001:N::/32"
            })
    void comparesARequestWithFewOfAThousandRules(String conditions) {
        String text = IntStream.range(0, 1_000)
                .mapToObj(
                        i -> (i % 2 == 0 ? "allow both " : "deny both ") + conditions.replace("N", Integer.toString(i)))
                .collect(Collectors.joining("\n"));
        Person who = person("u-999-a", "999", "2001:999::1");
        AccessRequest request =
                new AccessRequest.Publish(who, new TopicName("site/999/999/x"), Qos.AT_MOST_ONCE, false, true);
        List<Rule> compared = new ArrayList<>();

        RuleFile.parse("rules", text, false)
                .rules()
                .first(
                        new RuleIndex.Search() {
                            @Override
                            public @Nullable String valueOf(int property) {
                                return request.valueOf(property);
                            }

                            @Override
                            public boolean isMatch(Rule rule) {
                                compared.add(rule);
                                return false;
                            }
                        },
                        who);

        assertThat(compared).hasSizeLessThan(5);
    }

    private static String anyRule(SplittableRandom random) {
        return one(random, "allow ", "deny ")
                + one(random, "publish topic=", "subscribe topic=", "both topic=", "subscribe filter=")
                + levels(random, "a", "b", "c1", "", "+", "%c", "a-%u")
                + one(random, "", "", "/#")
                + one(random, "", "", "", "", " user=*", " user=u1", " user=\"\"", " user=u*")
                + one(random, "", "", "", "", " client=c1", " client=c*")
                + one(random, "", "", " address=10.0.0.1", " address=10.0.0.0/31", " qos<=1", " qos>=1");
    }

    private static String levels(SplittableRandom random, String... levels) {
        String text = Stream.generate(() -> one(random, levels))
                .limit(random.nextInt(1, 4))
                .collect(Collectors.joining("/"));
        return text.isEmpty() ? "$c" : text;
    }

    private static String one(SplittableRandom random, String... of) {
        return of[random.nextInt(of.length)];
    }

    @Test
    void ignoresClientIdsThatAreTooLongForATopic() {
        TestRules rules = TestRules.of("allow both topic=devices/%c");
        Person who = new Person(new ClientId("x".repeat(65_535)), "", "10.0.0.1");
        assertThat(rules.publish(who, "devices/x")).isFalse();
    }

    @Test
    void aRuleWithAFilterAppliesToThisFilterOnly() {
        TestRules rules = TestRules.of("deny subscribe filter=#", "deny subscribe filter=a/%c", "allow both");
        assertThat(rules.subscribe(ALICE, "#")).isFalse();
        assertThat(rules.subscribe(ALICE, "a/pump-1")).isFalse();
        assertThat(rules.subscribe(ALICE, "a/pump-2")).isTrue();
        assertThat(rules.subscribe(ALICE, "a/+")).isTrue();
        assertThat(rules.publish(ALICE, "a/pump-1")).isTrue();
        assertThat(rules.subscribe(person("alice", "x/y"), "a/x/y")).isFalse();

        TestRules allowing = TestRules.of("allow subscribe filter=a/%c/#");
        assertThat(allowing.subscribe(ALICE, "a/pump-1/#")).isTrue();
        assertThat(allowing.subscribe(ALICE, "a/pump-1/b")).isFalse();
        assertThat(allowing.subscribe(person("alice", "+"), "a/+/#")).isFalse();
    }
}
