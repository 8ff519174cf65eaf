// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jwt.JWTClaimsSet;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.access.LoginAuthorizer;
import org.apache.rocketmq.mqtt.cs.access.RuleAuthorizer;
import org.apache.rocketmq.mqtt.cs.auth.JwtSettings.From;
import org.apache.rocketmq.mqtt.cs.auth.JwtSettings.MissingUser;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each login is read from the claims of a token and from the answer of a service. */
final class LoginRulesTest {

    private final RuleAuthorizer gateway = RuleAuthorizer.open(null, false, new CountingMeters());
    private final Authorizer rules = new LoginAuthorizer(gateway);

    private static JwtClaims claims(String field, From from, MissingUser missing) {
        return new JwtClaims(
                Host.system(),
                new JwtSettings(
                        from,
                        Set.of(),
                        "",
                        null,
                        null,
                        Duration.ZERO,
                        "",
                        "",
                        "sub",
                        "",
                        false,
                        1,
                        field,
                        missing,
                        ""));
    }

    private static Verdict login(String field, String members) throws ParseException {
        String json = ("{'result':'allow','sub':'alice'," + members + "}").replace('\'', '"');
        Verdict ofToken = claims(field, From.PASSWORD, MissingUser.USERNAME)
                .verdict(JWTClaimsSet.parse(json), "root", Instant.EPOCH);
        assertThat(HttpAuthJson.verdict(
                        json.getBytes(StandardCharsets.UTF_8),
                        TestCredentials.by("c", "alice", "p"),
                        new LoginRuleReader(Host.system(), field),
                        new TenantField("")))
                .isEqualTo(ofToken);
        return ofToken;
    }

    private static Person client(String members) throws ParseException {
        return new Person(new ClientId("c"), "alice", "10.0.0.1", ((Accepted) login("acl", members)).rules());
    }

    private List<String> published(Person client, String... topics) {
        return Stream.of(topics)
                .filter(topic -> rules.mayPublish(client, new TopicName(topic), Qos.AT_MOST_ONCE, false))
                .toList();
    }

    @Test
    void theGatewayDecidesWhatAListLeavesOpen() throws ParseException {
        gateway.useStored("allow both topic=all/#\ndeny both");
        Person client = client(
                "'acl':['deny publish topic=all/x',{'permission':'allow','action':'pub','topic':'d/${clientid}'}]");

        assertThat(published(client, "d/c", "d/e", "all/x", "all/y")).containsExactly("d/c", "all/y");
        assertThat(rules.ruleAgainst(client, "publish", "all/x", Qos.AT_MOST_ONCE))
                .isEqualTo("rules of the login:1: deny publish topic=all/x");
    }

    @Test
    void topicsByActionAreComplete() throws ParseException {
        gateway.useStored("allow both");
        Person client = client("'acl':{'pub':['p/${username}','eq q/${username}'],'sub':['s'],'all':['a/%c']}");

        assertThat(published(client, "p/alice", "q/alice", "q/${username}", "s", "a/c"))
                .containsExactly("p/alice", "q/${username}", "a/c");
    }

    @Test
    void translatesQosRetainAndExactFilters() throws ParseException {
        Person client =
                client("'acl':[{'permission':'deny','action':'all','topics':['eq a/#','b c'],'qos':[1,2],'retain':1}]");

        assertThat(client.rules().text().lines())
                .containsExactly(
                        "deny subscribe qos>=1 filter=a/#",
                        "deny publish qos>=1 retain=yes topic=\"b c\"",
                        "deny subscribe qos>=1 topic=\"b c\"");
    }

    @Test
    void aSuperuserReachesAllTopics() throws ParseException {
        TopicFilter events = new TopicFilter("$SYS/brokers/#");
        assertThat(published(client("'is_superuser':true"), "a")).containsExactly("a");
        assertThat(published(client("'is_superuser':false"), "a")).isEmpty();
        assertThat(rules.maySeeClients(client("'is_superuser':true"), events, Qos.AT_MOST_ONCE))
                .isTrue();
        assertThat(rules.maySeeClients(client("'acl':'allow both'"), events, Qos.AT_MOST_ONCE))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "7",
                "[null]",
                "'deny both topic=secret/*'",
                "{'deny':['a']}",
                "{'all':['#'],'pubDeny':['a']}",
                "{'all':['#'],'more':[{'permission':'deny'}]}",
                "{'pub':'a'}",
                "[{'permission':'deny','action':'all'}]",
                "[{'permission':'deny','action':'all','topic':'${cert_common_name}'}]",
                "[{'permission':'allow','action':'all','topic':'a','zone':'z'}]",
                "[{'permission':'allow','action':'all','topic':'a\\nallow both'}]"
            })
    void refusesALoginWithRulesThatItCannotApply(String acl) throws ParseException {
        assertThat(login("acl", "'acl':" + acl)).isEqualTo(TestCredentials.NOT_AUTHORIZED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'sub':['news/#']}", "['deny both']", "[]", "7"})
    void refusesALoginWithRulesWhileTheKeyIsUnset(String acl) throws ParseException {
        assertThat(login("", "'acl':" + acl)).isEqualTo(TestCredentials.NOT_AUTHORIZED);
    }

    @Test
    void aLoginGainsNothingWithoutAField() throws ParseException {
        assertThat(login("", "'acl':null,'is_superuser':true")).isEqualTo(new Accepted("alice"));
        assertThat(login("none", "'acl':7,'none':7,'is_superuser':true")).isEqualTo(new Accepted("alice"));
    }

    @Test
    void otherMembersBesideTheActionsAllowNothing() throws ParseException {
        gateway.useStored("allow both");

        assertThat(published(client("'acl':{'pub':['a'],'version':2,'read':['b']}"), "a", "b"))
                .containsExactly("a");
    }

    @ParameterizedTest
    @CsvSource({
        "PASSWORD,REFUSE,pump,",
        "PASSWORD,ANONYMOUS,pump,''",
        "PASSWORD,USERNAME,pump,pump",
        "PASSWORD,USERNAME,,''",
        "USERNAME,USERNAME,token,''"
    })
    void acceptsATokenWithoutAUserOnRequest(
            From from, MissingUser missing, @Nullable String sent, @Nullable String user) throws ParseException {
        assertThat(claims("", from, missing).verdict(JWTClaimsSet.parse("{}"), sent, Instant.EPOCH))
                .isEqualTo(user == null ? TestCredentials.NOT_AUTHORIZED : new Accepted(user));
    }
}
