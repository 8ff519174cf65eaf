// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Page;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.junit.jupiter.api.Test;

final class MetaCodecTest {

    /** An encoded entry of version 1, as existing logs contain it. */
    static final String VERSION_1 =
            "0100000000000000020173010c01010163016e0101017701780100020101630000000000000102090103612f2b010171"
                    + "010162ac020203612f2b0171030171016205040701000101710162010204080201020174017002010101630508060707"
                    + "09016b0809030101630000000000000102000401016300000000000001020501017401700201010163060101016dffff"
                    + "ffffffffffffff010701016e0103612f2b0801016e0103612f2b0901016e00000000000000010a01016e000000000000"
                    + "00010b0100000000000000020c01000000000000000304";

    private final Samples samples = new Samples(1);

    @Test
    void decodesEveryCommandAndChange() {
        List<Command> commands = new ArrayList<>();
        Set<Class<?>> kinds = new HashSet<>();
        Set<Class<?>> changes = new HashSet<>();
        for (int i = 0; i < 500; i++) {
            Command command = samples.command();
            commands.add(command);
            kinds.add(command.getClass());
            if (command instanceof Command.WriteSession write) {
                write.changes().forEach(change -> changes.add(change.getClass()));
            }
        }
        for (Command command : samples.transits()) {
            commands.add(command);
            kinds.add(command.getClass());
        }
        assertThat(kinds).hasSize(Command.class.getPermittedSubclasses().length);
        assertThat(changes).hasSize(SessionChange.class.getPermittedSubclasses().length);
        Entry entry = new Entry(1_700_000_000_000L, "sender", Long.MAX_VALUE, commands);

        Entry read = MetaCodec.ENTRY.decode(MetaCodec.ENTRY.encode(entry));

        assertThat(read).usingRecursiveComparison().isEqualTo(entry);
        assertThat(MetaCodec.ENTRY.encode(read)).isEqualTo(MetaCodec.ENTRY.encode(entry));
        List<byte[]> encoded =
                entry.commands().stream().map(MetaCodec.COMMAND::encode).toList();
        assertThat(MetaCodec.ENCODED_ENTRY.encode(
                        new Entry.Encoded(entry.nowMillis(), entry.sender(), entry.sequence(), encoded)))
                .isEqualTo(MetaCodec.ENTRY.encode(entry));
    }

    @Test
    void decodesEveryResult() {
        Claim claim = new Claim(new ClientId("c"), 9);
        List<Result> results = new ArrayList<>(List.of(
                Result.DONE,
                new Result.Refused("why not é"),
                new Result.Expired(7),
                new Result.Shares(List.of(0L, Quotas.UNLIMITED)),
                Result.Remaining.ALL,
                new Result.Compared(true),
                new Result.StillEnding(),
                new Result.NameTaken("host:7001"),
                new Result.NotTaken(List.of(1, 65_535)),
                new Result.NotWritten(List.of(0, 300)),
                new Result.Divided(3, true, 9),
                new Result.Elsewhere(3, 9, new AbsentSession(5, 3, 1_000, 60, null, SessionState.EMPTY)),
                new Result.Awaited(7),
                new Result.Copied(2, 9),
                new Result.Held(List.of()),
                new Result.Ended(null),
                new Result.EndedConnections(List.of(new OpenConnections.Ended(Samples.OPENED, 5, true))),
                new Result.Retained(0),
                new Result.Yielded(new Precedence.Rival(1_700_000_000_000L, 1L << 40, true)),
                new Result.Retained(1L << 40),
                new Result.Ended(new DueWill(claim, samples.will())),
                new Result.Claimed(new SessionStore.Claimed(
                        claim, false, SessionState.EMPTY, new DueWill(claim, samples.will()), "node"))));
        for (int i = 0; i < 100; i++) {
            SessionState state = SessionState.EMPTY.after(samples.changes()).after(samples.changes());
            results.add(new Result.Claimed(new SessionStore.Claimed(claim, true, state, null, null, i - 1)));
        }
        results.add(new Result.Claimed(
                new SessionStore.Claimed(claim, false, SessionState.EMPTY, null, null, 0), List.of(3L, 1L << 40)));
        Reply reply = new Reply(42, results);

        Reply read = MetaCodec.REPLY.decode(MetaCodec.REPLY.encode(reply));

        assertThat(read).usingRecursiveComparison().isEqualTo(reply);
    }

    @Test
    void decodesEveryQuery() {
        RouteRow.Cursor cursor = new RouteRow.Cursor(5, new RouteRow(RouteRow.Kind.PEER, "c", RouteRow.STORED, true));
        List<Query> queries = List.of(
                new Query.FindRetained(new TopicFilter("a/+/#"), null, Integer.MAX_VALUE, false, false),
                new Query.FindRetained(new TopicFilter("a/+/#"), new TopicName("a/b"), 1, false, false),
                new Query.FindRetained(new TopicFilter("a/+/#"), null, 1, true, false),
                new Query.FindRetained(new TopicFilter("a/+/#"), null, 1, true, true),
                new Query.FindRetainedTopics(List.of(new TopicFilter("a"), new TopicFilter("b")), 9),
                new Query.LoadBookmarks(""),
                new Query.LoadBookmarks("feed/"),
                new Query.RouteChanges("n", -5, -1, 1, null, -1),
                new Query.RouteChanges("n", Long.MAX_VALUE, 17, 1000, cursor, Query.RouteChanges.NO_CLUSTER_STATE),
                new Query.DueWills("n", Long.MIN_VALUE, 3, 65_536, false),
                new Query.DueWills("n", Long.MIN_VALUE, 3, 65_536, true),
                new Query.Status(),
                new Query.FindTimed("t", "é"),
                new Query.ListTimed("t", Timetable.Selection.BEGUN, null, 1),
                new Query.ListTimed("t", new Timetable.Selection(false, 9, "c", "a/"), "00ff", 500),
                new Query.Cluster(),
                new Query.ReadParts(12, "fa/b"),
                new Query.FindAccess("user", List.of("a")),
                new Query.ListAccess("user", "a", "ab", 9),
                new Query.ReadAccessLog(-1),
                new Query.ListQuotas(null, "31", 5),
                new Query.QuotaRefusals(),
                new Query.FindDueWill("n", 1, 7),
                new Query.FindLateEnd(7),
                new Query.FindRoutes(List.of("a/1"), List.of("c")),
                new Query.ListLeaving("c"),
                new Query.ListLeavingRetained(true, "t"),
                new Query.FindLeavingRetained(new TopicName("t")),
                new Query.WhichWillsAreDue(List.of(3L, 300L)),
                new Query.MayHaveEndedConnections(),
                new Query.FindClient(new ClientId("é"), false),
                new Query.FindClient(new ClientId("é"), true),
                new Query.RouteChanges("n", -5, -1, 1, null, -1, true),
                new Query.ListClients("", null, 1_000, true, false, "n"),
                new Query.ListClients("a/", "a/b", 1, false, true, null));
        assertThat(queries).extracting(Object::getClass).contains(Query.class.getPermittedSubclasses());

        assertThat(queries)
                .allSatisfy(query -> assertThat(MetaCodec.QUERY.decode(MetaCodec.QUERY.encode(query)))
                        .isEqualTo(query));
    }

    @Test
    void decodesEveryAnswer() {
        RouteRow row = new RouteRow(RouteRow.Kind.FILTER, "a/#", "node", false);
        DueWill will = new DueWill(new Claim(new ClientId("c"), 3), samples.will());
        Node node = new Node("n", "host:7001", Long.MIN_VALUE);
        ClusterState clusterState =
                new ClusterState(12, List.of(node, new Node("o", "", 1)), Map.of("duty", "n"), Set.of());
        ClusterState withFeatures = new ClusterState(13, List.of(node), Map.of(), Set.of("A", "B"));
        List<Answer> answers = List.of(
                new Answer.RetainedPage(new Page(List.of(samples.message(), samples.message()), new TopicName("t"), 0)),
                new Answer.RetainedPage(new Page(
                        List.of(samples.message().withRevision(7), samples.message()), new TopicName("t"), 1L << 40)),
                new Answer.RetainedPage(new Page(List.of(), null, 0)),
                new Answer.RetainedPages(List.of(new Page(List.of(), null, 3), new Page(List.of(), null, 4))),
                new Answer.BookmarkValues(Map.of("a", 1L, "b", Long.MAX_VALUE)),
                new Answer.RouteDelta(true, List.of(row), 4, new RouteRow.Cursor(4, row), 9, true, false, null),
                new Answer.RouteDelta(false, List.of(), 4, null, 4, false, false, clusterState),
                new Answer.RouteDelta(false, List.of(), 4, null, 4, false, false, withFeatures),
                new Answer.WillPage(List.of(will), true, List.of()),
                new Answer.WillPage(List.of(will), false, List.of(3L)),
                new Answer.LateEnd(null),
                new Answer.FoundRoutes(List.of(new RouteRow(RouteRow.Kind.FILTER, "a/1", "n1", true)), 7),
                new Answer.LateEnd(List.of(new SessionChange.Completed(7))),
                new Answer.StatusCounts(1, 2, 3, 4, 5, 6, -1),
                new Answer.QuotaPage(new Quotas.Page(List.of(new Quotas.Use("u", QuotaKind.QUEUES, 1, 2, true)), "31")),
                new Answer.QuotaRefusals(List.of(new Quotas.Refused("u", QuotaKind.QUEUES, 1, "c", 2, 3))),
                new Answer.TimedPage(new Timetable.Page(List.of(samples.timedEntry("a")), "00ff", 1L << 40)),
                new Answer.ClusterView(
                        List.of(new Answer.Member("h:1", "leader", 0), new Answer.Member("h:2", "follower", 5)),
                        List.of(new Answer.Living(node, 17)),
                        Map.of("duty", "n")),
                new Answer.FoundClient(null, SessionState.EMPTY, 0),
                new Answer.AccessPage(List.of(new AccessStore.Row("a", "hash", 3))),
                new Answer.AccessLog(
                        new AccessStore.Log(List.of(new AccessStore.Write("user", List.of("a"), List.of("b"))), 3, 4)),
                new Answer.PartPage(List.of(Payload.of(MetaCodec.STATE.encode(SessionState.EMPTY))), "fa/b"),
                new Answer.FoundClient(
                        new Answer.Client(new ClientId("c"), 7, true, 0, "n", ClaimRequest.LONGEST),
                        SessionState.EMPTY,
                        12),
                new Answer.LeavingPage(List.of(), "t"),
                new Answer.Epochs(List.of(3L, 300L)),
                new Answer.Flag(true),
                new Answer.ClientPage(List.of(new Answer.Client(new ClientId("c"), 7, true, 99, null, 60)), "c"));
        assertThat(answers).extracting(Object::getClass).contains(Answer.class.getPermittedSubclasses());

        assertThat(answers)
                .allSatisfy(answer -> assertThat(MetaCodec.ANSWER.decode(MetaCodec.ANSWER.encode(answer)))
                        .usingRecursiveComparison()
                        .isEqualTo(answer));
    }

    @Test
    void equalStatesHaveEqualBytes() {
        for (int i = 0; i < 200; i++) {
            List<Command> one = List.of(samples.command());
            byte[] first = MetaCodec.ENTRY.encode(new Entry(2, "s", 1, one));
            byte[] second = MetaCodec.ENTRY.encode(MetaCodec.ENTRY.decode(first));
            assertThat(second).isEqualTo(first);
        }
    }

    @Test
    void decodesAnEntryOfVersion1() {
        ClientId client = new ClientId("c");
        Claim claim = new Claim(client, 258);
        QueueName queue = new QueueName("q");
        TopicFilter filter = new TopicFilter("a/+");
        Message message = new Message(new TopicName("t"), Payload.ofUtf8("p"), Qos.EXACTLY_ONCE, true, client);
        List<SessionChange> changes = List.of(
                new SessionChange.Subscribed(filter, Qos.AT_LEAST_ONCE, queue, new StartPoint(Map.of("b", 300L))),
                new SessionChange.Unsubscribed(filter, queue),
                new SessionChange.Moved(queue, "b", 5),
                new SessionChange.Sent(
                        new Delivery(7, Qos.AT_LEAST_ONCE, false, new Delivery.Queued(queue, "b", 1, 2))),
                new SessionChange.Sent(new Delivery(8, Qos.EXACTLY_ONCE, true, new Delivery.Held(message))),
                new SessionChange.Released(8),
                new SessionChange.Completed(7),
                new SessionChange.Received(9, "k"),
                new SessionChange.Forgotten(9));
        Will will = new Will(new TopicName("w"), Payload.ofUtf8("x"), Qos.AT_LEAST_ONCE, false);
        Entry written = new Entry(
                2,
                "s",
                1,
                List.of(
                        new Command.ClaimSession(client, "n", true, will, Map.of(), null),
                        new Command.WriteSession(claim, changes),
                        new Command.ReleaseSession(claim, List.of()),
                        new Command.WillPublished(claim),
                        new Command.PutRetained(message),
                        new Command.SaveBookmarks(Map.of("m", -1L)),
                        new Command.AddRoutes("n", List.of(filter)),
                        new Command.RemoveRoutes("n", List.of(filter)),
                        new Command.JoinNode("n", 1, "", null),
                        new Command.RenewNode("n", 1),
                        new Command.ExpireNodes(2),
                        new Command.ExpireSessions(3, 4)));

        Entry read = MetaCodec.ENTRY.decode(HexFormat.of().parseHex(VERSION_1));

        assertThat(read).usingRecursiveComparison().isEqualTo(written);
    }

    @Test
    void joinOfVersion1TakesTheNameFromAnyProcess() {
        Entry entry = new Entry(2, "s", 1, List.of(new Command.JoinNode("n", 5, "h:1", null)));

        String written = HexFormat.of().formatHex(MetaCodec.ENTRY.encode(entry));

        assertThat(written).endsWith("0d01" + "016e" + "0000000000000005" + "03683a31");
        Command.JoinNode read = (Command.JoinNode) MetaCodec.ENTRY
                .decode(HexFormat.of().parseHex(written))
                .commands()
                .get(0);
        assertThat(read.gone()).isNull();
    }

    @Test
    void revisionOfAMessageDoesNotChangeItsCommand() {
        Message message = samples.message().withRevision(7);
        Command written = new Command.Retain("n", message, 5, new Origin.Backend(5), false);

        Entry read = MetaCodec.ENTRY.decode(MetaCodec.ENTRY.encode(new Entry(2, "s", 1, List.of(written))));

        Command.Retain retain = (Command.Retain) read.commands().get(0);
        assertThat(retain.numbered()).isFalse();
        assertThat(retain.message().revision()).isZero();
    }

    @Test
    void answersVersion1WithVersion1() {
        byte[] asked = HexFormat.of().parseHex("0301" + "016e" + "0000000000000005" + "07" + "09" + "00");
        Query.RouteChanges read = (Query.RouteChanges) MetaCodec.QUERY.decode(asked);
        assertThat(read).isEqualTo(new Query.RouteChanges("n", 5, 7, 9, null, Query.RouteChanges.NO_CLUSTER_STATE));

        byte[] answer = MetaCodec.ANSWER.encode(new Answer.RouteDelta(false, List.of(), 4, null, 4, true, false, null));

        assertThat(HexFormat.of().formatHex(answer)).isEqualTo("0301" + "00" + "00" + "04" + "00" + "04" + "01" + "00");
    }

    @Test
    void refusesUnknownTagsAndVersions() {
        byte[] entry = MetaCodec.ENTRY.encode(new Entry(2, "s", 1, List.of(new Command.ExpireNodes(3))));
        int tagAt = entry.length - Long.BYTES - 2;

        assertThatThrownBy(() -> MetaCodec.ENTRY.decode(changed(entry, tagAt, 99)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("command tag: 99 (expected: 1..64)");
        assertThatThrownBy(() -> MetaCodec.ENTRY.decode(changed(entry, tagAt + 1, 2)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("command 11 version: 2 (expected: 1..1)");
        assertThatThrownBy(() -> MetaCodec.ENTRY.decode(changed(entry, 0, 7)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("entry version: 7 (expected: 1..1)");
        assertThatThrownBy(() -> MetaCodec.QUERY.decode(new byte[] {77, 1}))
                .hasMessage("query tag: 77 (expected: 1..25)");
        assertThatThrownBy(() -> MetaCodec.ANSWER.decode(new byte[] {0, 1}))
                .hasMessage("answer tag: 0 (expected: 1..20)");
        assertThatThrownBy(() -> MetaCodec.REPLY.decode(new byte[] {1, 0, 1, 99}))
                .hasMessage("result tag: 99 (expected: 1..24)");
    }

    @Test
    void refusesMissingAndAdditionalBytes() {
        List<Command> commands = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            commands.add(samples.command());
        }
        byte[] whole = MetaCodec.ENTRY.encode(new Entry(2, "s", 1, commands));
        for (int length = 0; length < whole.length; length++) {
            ByteBuffer part = ByteBuffer.wrap(whole, 0, length);
            assertThatThrownBy(() -> MetaCodec.ENTRY.decode(part)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> MetaCodec.ENTRY.decode(Arrays.copyOf(whole, whole.length + 1)))
                .hasMessage("1 bytes too many");
    }

    @Test
    void failsOnlyWithAnArgumentExceptionForRandomBytes() {
        Random random = new Random(3);
        byte[] entry = MetaCodec.ENTRY.encode(new Entry(2, "s", 1, List.of(samples.command(), samples.command())));
        for (int i = 0; i < 20_000; i++) {
            ByteBuffer wrong = changed(entry, random.nextInt(entry.length), random.nextInt(256));
            try {
                assertThat(MetaCodec.ENTRY.decode(wrong)).isNotNull();
            } catch (IllegalArgumentException expected) {
                assertThat(expected.getMessage()).isNotEmpty();
            }
        }
    }

    @Test
    void setsTheTimeOfAnEncodedEntry() {
        Entry entry = new Entry(0, "s", 1, List.of(samples.command(), samples.command()));

        byte[] stamped = MetaCodec.stamped(ByteBuffer.wrap(MetaCodec.ENTRY.encode(entry)), 1_700_000_000_123L);

        assertThat(MetaCodec.ENTRY.decode(stamped))
                .usingRecursiveComparison()
                .isEqualTo(new Entry(1_700_000_000_123L, "s", 1, entry.commands()));
    }

    @Test
    void decodingKeepsTheBufferPosition() {
        byte[] entry = MetaCodec.ENTRY.encode(new Entry(2, "s", 1, List.of()));
        ByteBuffer buffer = ByteBuffer.allocate(100).put(entry).flip();

        assertThat(MetaCodec.ENTRY.decode(buffer.asReadOnlyBuffer())).isEqualTo(MetaCodec.ENTRY.decode(buffer));
        assertThat(buffer.position()).isZero();
    }

    @Test
    void keepsPayloadAndPublisher() {
        Message message =
                new Message(new TopicName("a"), Payload.ofUtf8("content"), Qos.EXACTLY_ONCE, true, new ClientId("c"));
        byte[] bytes = MetaCodec.ENTRY.encode(new Entry(2, "s", 1, List.of(new Command.PutRetained(message))));

        Command.PutRetained read =
                (Command.PutRetained) MetaCodec.ENTRY.decode(bytes).commands().get(0);

        assertThat(read.message().payload().utf8()).isEqualTo("content");
        assertThat(read.message().publisher()).isEqualTo(new ClientId("c"));
    }

    private static ByteBuffer changed(byte[] bytes, int at, int value) {
        byte[] copy = bytes.clone();
        copy[at] = (byte) value;
        return ByteBuffer.wrap(copy);
    }
}
