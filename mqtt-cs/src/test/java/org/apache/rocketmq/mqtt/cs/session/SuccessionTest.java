// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.LoginRules;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Occupied;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits.Ban;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.access.AutoSubscriptions;
import org.apache.rocketmq.mqtt.cs.session.Succession.Outcome;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SuccessionTest {

    private static final ClientId CLIENT = new ClientId("c");
    private static final SessionState STATE = new SessionState(
            Map.of(new TopicFilter("a"), Qos.AT_LEAST_ONCE, new TopicFilter("$share/g/b"), Qos.AT_LEAST_ONCE),
            Map.of(),
            List.of(),
            Map.of());

    private final Succession succession = NodeServices.of(
                    Host.system(),
                    TestSettings.defaults().build(),
                    new FakePorts().ports(),
                    DevicePorts.NONE,
                    AutoSubscriptions.NONE)
            .succession();

    private CompletionStage<Boolean> allows(String ofHolder, String ofNext, @Nullable String node) {
        return decide(login("holder", ofHolder), login("next", ofNext), STATE, node)
                .thenApply(Outcome.GRANTED::equals);
    }

    private CompletionStage<Outcome> decide(
            @Nullable Person holder, Person next, SessionState state, @Nullable String node) {
        return succession.decide(
                next,
                new Occupied(new Claim(CLIENT, 1), holder, state, null, node),
                new ChannelOwner(new EmbeddedChannel()));
    }

    private static Person login(String user, String rules) {
        return new Person(CLIENT, user, "192.0.2.1", LoginRules.of(rules));
    }

    private static Stream<String> words(String text) {
        return Stream.of(text.split(" ")).filter(word -> !word.isEmpty());
    }

    private static String only(String action, String topics) {
        return words(topics)
                        .map(topic -> "allow " + action + " topic=" + topic + "\n")
                        .collect(Collectors.joining()) + "deny both";
    }

    private static SessionState subscribedTo(String filters) {
        return new SessionState(
                words(filters).collect(Collectors.toMap(TopicFilter::new, filter -> Qos.AT_LEAST_ONCE)),
                Map.of(),
                List.of(),
                Map.of());
    }

    @ParameterizedTest
    @CsvSource({"d/b/# all/#, REFUSED", "'', REFUSED", "d/a/#, GRANTED", "d/a/up, GRANTED", "d/a/# all/# new/#, GRANTED"
    })
    void tellsARenewedTokenFromThatOfAnotherDevice(String topics, Outcome expected) {
        assertThat(decide(
                        login("fleet", only("both", "d/a/# all/#")),
                        login("fleet", only("both", topics)),
                        subscribedTo("d/a/down all/#"),
                        null))
                .isCompletedWithValue(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "'', GRANTED",
        "all/#, GRANTED",
        "old/#, FRESH",
        "all/# old/#, FRESH",
        "home/me/# old/#, GRANTED",
        "d/c/# old/#, GRANTED",
        "home/you/# all/#, REFUSED",
        "home/you/# d/c/#, REFUSED",
        "home/you/# home/me/#, GRANTED"
    })
    void judgesASessionOfAnEarlierReleaseByItsFilters(String filters, Outcome expected) {
        assertThat(decide(null, login("me", only("both", "home/%u/# d/%c/# all/#")), subscribedTo(filters), null))
                .isCompletedWithValue(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "up/%c, '', REFUSED",
        "up/%u all, up/%u all, REFUSED",
        "up/#, up/#, GRANTED",
        "up/%c home/%u, up/%c home/%u, GRANTED"
    })
    void directMessagesNeedTheOtherRightsOfTheHolder(String ofHolder, String ofNext, Outcome expected) {
        for (String filters : List.of("", "denied")) {
            assertThat(decide(
                            login("holder", only("publish", ofHolder)),
                            login("next", only("publish", ofNext)),
                            subscribedTo(filters),
                            null))
                    .isCompletedWithValue(expected);
        }
    }

    @Test
    void aCommonSubscriptionDoesNotOpenTheDirectMessagesOfAnotherUser() {
        String rules = only("both", "news/# home/%u/#");

        assertThat(decide(login("holder", rules), login("next", rules), subscribedTo("news/#"), null))
                .isCompletedWithValue(Outcome.REFUSED);
    }

    @ParameterizedTest
    @CsvSource({
        "allow both, allow both, true",
        "allow both, deny both topic=a, false",
        "allow both, deny join group=g, false",
        "deny both topic=a, deny both topic=a, true",
        "deny both topic=a, deny both topic=b, false"
    })
    void needsTheRightsThatTheHolderStillHas(String ofHolder, String ofNext, boolean isAllowed) {
        assertThat(allows(ofHolder, ofNext, null)).isCompletedWithValue(isAllowed);
    }

    @Test
    void aGatewayThatCannotTellAllowsNothing() {
        for (String node : List.of("here", "unreachable")) {
            assertThat(allows("allow both", "allow both", node)
                            .handle((isAllowed, fault) -> fault == null
                                    ? isAllowed
                                    : GatewayException.of(fault).category()))
                    .isCompletedWithValue(GatewayException.Category.RETRY);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'#', allow both topic=d/%u/#, allow both topic=d/%u/#, false",
        "+/+/cmd, allow both topic=d/%u/#, allow both topic=d/%u/#, false",
        "'#', allow both topic=d/%c/#, allow both topic=d/%c/#, true",
        "'#', allow both topic=d/%u/#, allow both topic=d/#, true",
        "'#', allow both topic=d/#, allow both topic=d/+, false",
        "'#', allow both topic=d/#, deny partial;allow both topic=d/#, false",
        "'#', deny both topic=d/x;allow both topic=d/#, deny both topic=d/#, false",
        "'#', allow both topic=d/+, deny both topic=+/x;allow both topic=d/+, false",
        "s/#, allow both topic=s/+/x;deny both topic=s/hq/#;allow both topic=s/#, deny both topic=s/hq/#;allow both topic=s/#, false",
        "'#', deny publish topic=+/x;allow both topic=d/+, deny both topic=+/x;allow both topic=d/+, false",
        "'#', allow both topic=d/#, allow both topic=d/+/#, false",
        "$a/#, deny both topic=$a/x;allow both, deny both, false",
        "e/#, allow both topic=d/%u/#;allow both topic=up/%c, allow both topic=d/%u/#;allow both topic=up/%c, true"
    })
    void needsTheTopicsThatAPartialSubscriptionGets(String filter, String ofHolder, String ofNext, boolean isGranted) {
        String rules = "allow both topic=all;RULES;allow partial;deny both";

        assertThat(decide(
                        login("holder", rules.replace("RULES", ofHolder).replace(';', '\n')),
                        login("next", rules.replace("RULES", ofNext).replace(';', '\n')),
                        subscribedTo("all " + filter),
                        null))
                .isCompletedWithValue(isGranted ? Outcome.GRANTED : Outcome.REFUSED);
    }

    @ParameterizedTest
    @CsvSource({"alice, bob, REFUSED", "bob, alice, GRANTED", "bob, carol, GRANTED"})
    void seesAnExceptionBeforeACommonDenial(String holder, String next, Outcome expected) {
        LoginRules rules = LoginRules.of("""
                allow subscribe user=alice topic=site/+/secret
                deny subscribe topic=site/hq/#
                allow subscribe topic=site/#
                allow partial
                deny both""");

        assertThat(decide(
                        new Person(CLIENT, holder, "192.0.2.1", rules),
                        new Person(CLIENT, next, "192.0.2.1", rules),
                        subscribedTo("site/news site/#"),
                        null))
                .isCompletedWithValue(expected);
    }

    @ParameterizedTest
    @CsvSource({"'#', GRANTED", "home/+/cmd, GRANTED", "old/+, REFUSED", "home/you/# #, REFUSED"})
    void keepsAPartialSubscriptionOfASessionWithoutOwner(String filters, Outcome expected) {
        Person device = login("me", "allow partial\n" + only("both", "home/%u/# %u/#"));

        assertThat(decide(null, device, subscribedTo(filters), null)).isCompletedWithValue(expected);
    }

    @Test
    void theAttemptsOfAnotherUserDoNotGetTheClientIdBanned() {
        FakePorts fakes = new FakePorts();
        fakes.authenticator = credentials ->
                CompletableFuture.completedStage(new Accepted("next", null, null, LoginRules.of("deny both"), 0));
        SpiedPorts spied = new SpiedPorts(fakes.ports());
        Occupied occupied = new Occupied(new Claim(CLIENT, 1), login("holder", "allow both"), STATE, null, null);
        spied.answer("claim", any -> CompletableFuture.completedStage(occupied));
        Ban thrice = new Ban(3, Duration.ofMinutes(1), Duration.ofMinutes(1));
        ConnectionLimits limits =
                new ConnectionLimits(0, 10_000, TestSettings.CONNECTION_LIMITS.perAddress(), thrice, thrice);

        try (TestGateway gateway =
                new TestGateway(fakes, spied.ports, TestSettings.defaults().with(s -> s.connectionLimits = limits))) {
            for (int i = 0; i < 6; i++) {
                TestClient client = gateway.open();
                client.send(Bytes.connect("c"));
                assertThat(client.received()).containsExactly("CONNACK 5");
            }
        }
    }
}
