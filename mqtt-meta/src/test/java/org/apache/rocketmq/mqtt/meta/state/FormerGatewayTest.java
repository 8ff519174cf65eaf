// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.command.Samples;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/**
 * In an upgrade, members are restarted before gateways. A gateway that does not know MQTT 5.0 must get answers in the
 * formats that it can read, also about clients that used MQTT 5.0 with another gateway.
 */
final class FormerGatewayTest extends StateTestBase {

    private static final PublishProperties PROPERTIES = new PublishProperties(
            true,
            2_000_000,
            "text/plain",
            new TopicName("answer"),
            Payload.ofUtf8("request"),
            List.of(new UserProperty("a", "1")));
    private static final TopicFilter FILTER = new TopicFilter("t/+");
    private static final SubscriptionOptions OPTIONS = new SubscriptionOptions(true, true, 7);
    private static final Will WILL = new Will(
            new TopicName("will"), Payload.ofUtf8("gone"), Qos.AT_LEAST_ONCE, false, 0, 60, PROPERTIES.expiringAt(0));

    @BeforeEach
    void joinAFormerGateway() {
        writer.join("former", 1);
    }

    @Test
    void claimReturnsWhatTheGatewayCanRead() {
        QueueName queue = new QueueName("q");
        Claim claim = writer.claim("n1", "c", false, 100, WILL).claim();
        writer.done(
                "n1",
                new Command.WriteSession(
                        claim,
                        List.of(
                                new SessionChange.Subscribed(
                                        FILTER, Qos.AT_LEAST_ONCE, queue, new StartPoint(Map.of("b", 1L)), OPTIONS),
                                new SessionChange.Sent(
                                        new Delivery(5, Qos.AT_LEAST_ONCE, false, new Delivery.Held(message()))))));

        Claimed claimed = writer.claim("former", "c", false, null);

        assertThat(claimed.isPresent()).isTrue();
        assertThat(claimed.state().subscriptions()).containsExactly(Map.entry(FILTER, Qos.AT_LEAST_ONCE));
        assertThat(claimed.state().inflight()).hasSize(1);
        assertThat(claimed.overtaken()).isNotNull();
        assertThat(claimed.overtaken().will().payload().utf8()).isEqualTo("gone");
        byte[] reply = MetaCodec.REPLY.encode(new Reply(1, List.of(new Result.Claimed(claimed))));
        assertThat(reply[0]).as("version of the reply").isEqualTo((byte) 1);
        assertThat(MetaCodec.STATE.encode(claimed.state())[0])
                .as("version of the state")
                .isEqualTo((byte) 1);

        Claimed back = writer.claim("n1", "c", false, 100, null);
        assertThat(back.state().options()).containsExactly(Map.entry(FILTER, OPTIONS));
        assertThat(back.state().inflight())
                .usingRecursiveComparison()
                .isEqualTo(List.of(new Delivery(5, Qos.AT_LEAST_ONCE, false, new Delivery.Held(message()))));
    }

    @Test
    void gatewayWithoutFeaturesGetsNothingThatWasSentAhead() {
        joinWith("new", Feature.SENT_AHEAD.name());
        QueueName queue = new QueueName("q");
        Claim claim = writer.claim("new", "c", false, 100, null).claim();
        writer.done(
                "new",
                new Command.WriteSession(
                        claim,
                        List.of(
                                new SessionChange.Moved(queue, "b", 1),
                                new SessionChange.ReachedOffset(queue, "b", 3),
                                new SessionChange.SentAhead(queue, "b", List.of(5L)))));
        assertThat(found(claim, true).sentAhead(queue)).isEqualTo(Map.of("b", List.of(5L)));
        assertThat(MetaCodec.STATE.encode(found(claim, false))[0]).isEqualTo((byte) 1);

        Claimed claimed = writer.claim("former", "c", false, 100, null);

        assertThat(claimed.state().positions()).containsOnlyKeys(queue);
        assertThat(MetaCodec.REPLY.encode(new Reply(1, List.of(new Result.Claimed(claimed))))[0])
                .isEqualTo((byte) 1);
        assertThat(MetaCodec.STATE.encode(claimed.state())[0]).isEqualTo((byte) 1);
        assertThat(found(claim, true).sentAhead())
                .as("the gateway could move the position back without clearing it")
                .isEmpty();
    }

    @Test
    void featuresAreThoseOfAllLiveNodes() {
        joinWith("new", "A", "B");
        assertThat(features()).isEmpty();

        joinWith("n1", "A", "B", "C");
        writer.done("former", new Command.LeaveNode("former", 1));
        writer.done("new", new Command.RenewNode("new", 2));
        assertThat(features()).containsExactlyInAnyOrder("A", "B");
        assertThat(versionOf(routes(false))).isEqualTo(2);
    }

    @Test
    void formerGatewayCanRestartWhileAnotherOneRuns() {
        joinWith("new", "A");
        writer.done("former", new Command.LeaveNode("former", 1));

        writer.join("former", 3);

        assertThat(features()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"leaves", "dies", "is upgraded"})
    void gatewayWithoutAFeatureInUseIsRefused(String lastFormerGateway) {
        writer.now += 5_000;
        joinWith("n1", "A", "B");
        switch (lastFormerGateway) {
            case "leaves" -> writer.done("former", new Command.LeaveNode("former", 1));
            case "dies" -> writer.done("leader", new Command.ExpireNodes(writer.now));
            default -> joinWith("former", "A", "B", "C");
        }
        // messages in the new formats outlast all gateways and members
        writer.done("leader", new Command.ExpireNodes(writer.now + 1));
        state.close();
        state = MetaState.open(temp.resolve("state"));
        writer = new EntryWriter(state);

        assertThat(writer.apply("late", new Command.JoinNode("late", 3, "", null)))
                .isInstanceOfSatisfying(
                        Result.Refused.class,
                        refused -> assertThat(refused.why()).contains("formats [A, B],"));
        assertThat(writer.apply("late", new Command.JoinNode("late", 3, "", null, Set.of("A"))))
                .isInstanceOfSatisfying(
                        Result.Refused.class,
                        refused -> assertThat(refused.why()).contains("formats [B],"));
        joinWith("late", "A", "B");
    }

    @Test
    void featuresInUseOutlastAllLeases() {
        joinWith("n1", "A", "B");
        joinWith("former", "A");

        writer.done("leader", new Command.ExpireNodes(writer.now + 1));

        assertThat(Objects.requireNonNull(routes(true).clusterState()).nodes()).isEmpty();
        assertThat(features()).containsExactly("A");
    }

    private void joinWith(String node, String... features) {
        writer.done(node, new Command.JoinNode(node, 2, node + ":1", null, Set.of(features)));
    }

    private Set<String> features() {
        return Objects.requireNonNull(routes(true).clusterState()).features();
    }

    private Answer.RouteDelta routes(boolean hasFeatures) {
        return (Answer.RouteDelta) state.query(new Query.RouteChanges("new", 2, 0, 1, null, -1, hasFeatures));
    }

    private SessionState found(Claim claim, boolean hasSentAhead) {
        return ((Answer.FoundClient) state.query(new Query.FindClient(claim.client(), hasSentAhead))).state();
    }

    @Test
    void sessionIsKeptForTheLongestTime() {
        Claim claim = writer.claim("n1", "c", false, 100, null).claim();
        writer.done("n1", new Command.ReleaseSession(claim, List.of()));
        assertThat(state.nextDueMillis()).isEqualTo(writer.now + 100_000);

        Claim resumed = writer.claim("former", "c", false, null).claim();
        writer.done("former", new Command.ReleaseSession(resumed, List.of()));

        assertThat(state.nextDueMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void willOfADeadNodeHasTheFormerFormat() {
        Claim claim = writer.claim("n1", "c", true, 0, WILL).claim();
        writer.done("n1", new Command.LeaveNode("n1", 1));

        Answer.WillPage former = (Answer.WillPage) state.query(new Query.DueWills("former", 1, 0, 1 << 20, false));

        assertThat(former.wills()).extracting(DueWill::claim).containsExactly(claim);
        assertThat(versionOf(former)).isEqualTo(1);
        Answer.WillPage whole = (Answer.WillPage) state.query(new Query.DueWills("former", 1, 0, 1 << 20, true));
        assertThat(whole.wills()).usingRecursiveComparison().isEqualTo(List.of(new DueWill(claim, WILL)));
        assertThat(versionOf(whole)).isEqualTo(2);
    }

    @Test
    void retainedMessageHasTheFormerFormat() {
        Claim claim = writer.claim("n1", "c", true, 0, null).claim();
        writer.apply("n1", new Command.Retain("n1", message(), 1_999_000, new Origin.Published(claim), true));

        Answer.RetainedPage first = find(false, false);
        Answer.RetainedPage second = find(true, false);
        Answer.RetainedPage third = find(true, true);

        assertThat(versionOf(first)).isEqualTo(1);
        assertThat(versionOf(second)).isEqualTo(2);
        assertThat(second.page().messages().get(0).payload().utf8()).isEqualTo("content");
        assertThat(versionOf(third)).isEqualTo(3);
        assertThat(third.page().messages().get(0).properties())
                .usingRecursiveComparison()
                .isEqualTo(PROPERTIES);
    }

    /** Members are restarted one at a time, so those of the former release may receive a snapshot of this one. */
    @Test
    void commandsOfFormerGatewaysMakeRowsOfTheFormerFormats() throws RocksDBException {
        writer.done("s", new Command.JoinNode("node-0", 0, "", null));
        writer.done("s", new Command.JoinNode("node-1", 0, "", null));
        Samples samples = new Samples(5, false);
        for (int i = 0; i < 3_000; i++) {
            writer.now += 100;
            writer.apply("s", samples.command());
        }

        Map<String, String> rows = TableDump.of(state, temp.resolve("copy"));

        assertThat(rows.keySet()).anyMatch(row -> row.startsWith("due "));
        Map<String, Integer> newest =
                Map.of("default", 2, "claims", 1, "sessions", 1, "due", 1, "retained", 3, "nodes", 2);
        assertThat(rows).allSatisfy((row, content) -> {
            String table = row.substring(0, row.indexOf(' '));
            if (newest.containsKey(table)) {
                assertThat(Integer.parseInt(content.substring(0, 2), 16)).isLessThanOrEqualTo(newest.get(table));
            } else if (table.equals("removed")) {
                assertThat(row).matches("removed 0[01].*");
            }
        });
    }

    private Answer.RetainedPage find(boolean numbered, boolean hasProperties) {
        return (Answer.RetainedPage) state.query(new Query.FindRetained(FILTER, null, 1, numbered, hasProperties));
    }

    private static int versionOf(Answer answer) {
        return MetaCodec.ANSWER.encode(answer)[1];
    }

    private static Message message() {
        return new Message(new TopicName("t/x"), Payload.ofUtf8("content"), Qos.AT_LEAST_ONCE, true, null)
                .with(PROPERTIES);
    }
}
