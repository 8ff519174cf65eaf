// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.StoredRuleText;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.ReplyProofs;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.LoginRules;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.access.EarlierRules.Effect;
import org.apache.rocketmq.mqtt.cs.auth.AnonymousAuthenticator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each tenant has its own rules, with local names. The cluster denies what no rule allows. */
final class TenantRulesTest {
    private static final Tenant ACME = new Tenant("acme");
    private static final Tenant BETA = new Tenant("beta");
    private static final Qos QOS = Qos.AT_LEAST_ONCE;

    private final CountingMeters meters = new CountingMeters();
    private final RuleAuthorizer rules = RuleAuthorizer.open(null, false, meters);
    private final Permissions permissions = permissions(rules);

    private Permissions permissions(Authorizer authorizer) {
        return new Permissions(
                Host.system(),
                TestSettings.CLIENT_LIMITS,
                authorizer,
                ReplyProofs.local(),
                ClientEvents.UNUSED,
                meters);
    }

    private static Person anna(Tenant tenant) {
        return new Accepted("anna").in(tenant).person(new ClientId("car"), "192.0.2.1");
    }

    private static Row row(Tenant tenant, String text) {
        return new Row(tenant.qualify(AccessStore.RULES), text, 1);
    }

    private @Nullable Refusal publish(Person person, String topic) {
        return permissions.publish(person, person.tenant().admit(new TopicName(topic)), QOS, false);
    }

    private static TopicFilter inAcme(String filter) {
        return ACME.admit(new TopicFilter(filter));
    }

    @Test
    void rulesApplyOnlyInTheirTenant() {
        rules.useRows(List.of(
                row(ACME, "allow both user=anna client=car topic=%u/%c\ndeny both"),
                row(Tenant.DEFAULT, "allow both topic=common")));

        assertThat(publish(anna(ACME), "anna/car")).isNull();
        assertThat(publish(anna(ACME), "common"))
                .extracting(Refusal::detail)
                .isEqualTo("topic=common qos=1 user=anna remote=192.0.2.1");
        assertThat(publish(anna(Tenant.DEFAULT), "common")).isNull();
        assertThat(publish(anna(Tenant.DEFAULT), "anna/car")).isNotNull();
        assertThat(publish(anna(BETA), "anything")).isNull();
        assertThat(permissions.isUnrestricted(anna(BETA))).isTrue();
        assertThat(permissions.isUnrestricted(anna(ACME))).isFalse();
        assertThat(new TenantAuthorizer(rules).ruleAgainst(anna(ACME), "publish", "$tenant:acme/x", QOS))
                .isEqualTo("stored rules:2: deny both");
    }

    @ParameterizedTest
    @CsvSource({"allow both topic=home/%u/#", "deny both topic=secret/#", "allow replay"})
    void savedRulesDenyTheRestAsOutsideTenants(String text) {
        String value = StoredRuleText.marked(text);
        rules.useRows(List.of(row(ACME, value)));

        assertThat(publish(anna(ACME), "home/bert/door")).isNotNull();
        assertThat(permissions.maySubscribe(anna(ACME), inAcme("home/bert/#"), QOS))
                .isFalse();
        assertThat(rules.textOf(ACME, value)).isEqualTo(text);
        assertThat(EarlierRules.effectOn(ACME, value)).isEqualTo(Effect.NONE);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            allow both topic=home/%u/#,               DENIES_THE_REST, false, ''
            allow subscribe topic=a;allow replay,     DENIES_THE_REST, false, ''
            allow both topic=a;deny both topic=b,     WRITTEN_OUT,     true,  allow both
            deny purge,                               WRITTEN_OUT,     true,  allow both
            allow replay;allow partial,               WRITTEN_OUT,     true,  allow both
            allow subscribe topic=$SYS/brokers/#,     WRITTEN_OUT,     true,  allow both
            deny subscribe,                           WRITTEN_OUT,     true,  allow publish
            allow both topic=a;deny both,             NONE,            false, ''
            allow subscribe topic=$SYS/#;allow both,  NONE,            true,  ''
            '# none',                                 NONE,            true,  ''
            """)
    void ofEarlierRulesOnlyThoseThatDenyNothingChange(String lines, Effect effect, boolean allowsRest, String added) {
        String value = lines.replace(';', '\n');
        rules.useRows(List.of(row(ACME, value)));
        String shown = rules.textOf(ACME, value);

        assertThat(EarlierRules.effectOn(ACME, value)).isEqualTo(effect);
        assertThat(publish(anna(ACME), "home/bert/door") == null).isEqualTo(allowsRest);
        assertThat(rules.storedListing(ACME).warnings()).isEmpty();
        assertThat(shown)
                .isEqualTo(added.isEmpty() ? value : value + "\n" + StoredRuleText.WRITTEN_OUT + "\n" + added + "\n");

        rules.useRows(List.of(row(ACME, StoredRuleText.marked(shown))));
        assertThat(publish(anna(ACME), "home/bert/door") == null)
                .as("saved as shown")
                .isEqualTo(allowsRest);
    }

    @Test
    void eventsAndReplaysNeedARuleOfTheTenant() {
        rules.useRows(List.of(row(Tenant.DEFAULT, "allow subscribe topic=$SYS/brokers/#\nallow replay")));
        assertThat(permissions.maySubscribe(anna(ACME), inAcme("$SYS/brokers/#"), QOS))
                .isFalse();
        assertThat(permissions.mayReplay(anna(ACME), inAcme("a"), QOS)).isFalse();

        rules.useRows(List.of(row(ACME, "allow subscribe topic=$SYS/brokers/#\nallow replay topic=a")));
        assertThat(permissions.maySubscribe(anna(ACME), inAcme("$SYS/brokers/#"), QOS))
                .isTrue();
        assertThat(permissions.mayReplay(anna(ACME), inAcme("a"), QOS)).isTrue();
    }

    @Test
    void aChangeConcernsOnlyItsTenantAndAFaultDeniesOnlyThere() {
        List<Tenant> changed = new ArrayList<>();
        rules.useRows(List.of(row(ACME, "deny both"), row(BETA, "deny both topic=a")));
        rules.onChange(changed::add);

        rules.useRows(List.of(row(BETA, "deny both topic=a")));
        assertThat(changed).containsExactly(ACME);
        assertThat(publish(anna(ACME), "b")).isNull();

        rules.useRows(List.of(row(ACME, "nonsense"), row(BETA, "deny both topic=a")));
        assertThat(publish(anna(ACME), "b")).isNotNull();
        assertThat(publish(anna(BETA), "b")).isNull();
    }

    @Test
    void theRulesOfALoginHaveLocalNames() {
        Person person = new Accepted("anna", null, null, LoginRules.of("allow both topic=%u/%c\ndeny both"))
                .in(ACME)
                .person(new ClientId("car"), "");

        assertThat(publish(person, "anna/car")).isNull();
        assertThat(publish(person, "anna/bus")).isNotNull();
        assertThat(permissions.rightsToCompare(person, person))
                .extracting(right -> right.topics().value())
                .containsOnly("#", "anna/car");
    }

    @Test
    void limitsCountTheLocalName() {
        String longest = "a" + "/a".repeat(TestSettings.CLIENT_LIMITS.maxTopicLevels() - 1);

        assertThat(publish(anna(ACME), longest)).isNull();
        assertThat(publish(anna(ACME), longest + "/a"))
                .extracting(Refusal::kind)
                .isEqualTo(Refusal.Kind.OVER_LIMIT);
    }

    @Test
    void aPlugInGetsLocalTopicsAndLearnsTheTenant() {
        List<String> asked = new ArrayList<>();
        Permissions ofPlugIn = permissions(new Authorizer() {
            @Override
            public boolean mayPublish(Person client, TopicName topic, Qos qos, boolean retain) {
                return asked.add(client.tenant() + " " + client.local().user() + " " + topic.value());
            }

            @Override
            public boolean maySubscribe(Person client, TopicFilter filter, Qos qos) {
                return asked.add(client.user() + " " + filter.value());
            }
        });

        assertThat(ofPlugIn.publish(anna(ACME), ACME.admit(new TopicName("a/b")), QOS, false))
                .isNull();
        assertThat(ofPlugIn.subscribe(anna(ACME), inAcme("#"), QOS)).isNull();
        assertThat(asked).containsExactly("acme anna a/b", "$tenant:acme/anna #");
    }

    @Test
    void whatEarlierReleasesHaveStoredCannotReachAnotherTenant() {
        Permissions open = permissions(Authorizer.OPEN);
        Message will = new Message(new TopicName("$tenant:acme/a"), Payload.EMPTY, QOS, false, null);

        assertThat(open.resume(anna(Tenant.DEFAULT), inAcme("#"), QOS)).isNotNull();
        assertThat(open.resume(anna(ACME), new TopicFilter("#"), QOS)).isNotNull();
        assertThat(open.resume(anna(ACME), inAcme("#"), QOS)).isNull();
        assertThat(open.isStillAllowed(anna(Tenant.DEFAULT), will, true)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"ACTIVE, true", "SUSPENDED, true", "DELETING, false"})
    void aDelayedMessageOutlastsASuspension(TenantEntry.State state, boolean isPublished) {
        Tenants tenants = Tenants.of(new MemoryAccessStore().newFeed());
        assertThat(tenants.replace(ACME, null, new TenantEntry(ACME, state, 1, List.of())))
                .isCompletedWithValue(true);
        LateChecks checks = new LateChecks(permissions, new AnonymousAuthenticator(), tenants, meters);

        assertThat(checks.mayPublishDelayed(
                        anna(ACME), new Message(new TopicName("$tenant:acme/a"), Payload.EMPTY, QOS, false, null)))
                .isCompletedWithValue(isPublished);
    }

    @Test
    void autoSubscriptionsAreOfTheDefaultTenant() {
        AutoSubscriptions all = AutoSubscriptions.parse(List.of("commands/%c"));

        assertThat(all.of(anna(Tenant.DEFAULT))).hasSize(1);
        assertThat(all.of(anna(ACME))).isEmpty();
    }

    @Test
    void refusesToStoreQualifiedNames() {
        assertThatThrownBy(() -> RuleAuthorizer.checkStored("deny both\nallow both topic=$tenant:acme/#"))
                .hasMessageStartingWith("stored rules:2: $tenant:");
    }
}
