// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

final class ProgressLogTest extends StateTestBase {

    private static final QueueName QUEUE = new QueueName("q");
    private static final String PAGE = "sessions 0003";

    private int copies;

    @BeforeEach
    void joinWithFleets() {
        join(2);
    }

    private void join(long incarnation) {
        Set<String> features = Set.of(Feature.SENT_AHEAD.name(), Feature.FLEETS.name());
        writer.done("n1", new Command.JoinNode("n1", incarnation, "n1:1", null, features));
    }

    private Claimed claim(String client, boolean cleanStart) {
        return writer.claim("n1", client, cleanStart, ClaimRequest.LONGEST, null);
    }

    private static Command.WriteSession moved(Claim claim, long position) {
        return new Command.WriteSession(claim, List.of(new SessionChange.Moved(QUEUE, "b", position)));
    }

    private Result progress(Command.WriteSession... writes) {
        return writer.apply("n1", new Command.WriteProgress(List.of(writes)));
    }

    private SessionState read(String client) {
        return ((Answer.FoundClient) state.query(new Query.FindClient(new ClientId(client), true))).state();
    }

    private static long position(SessionState session) {
        return session.positions().getOrDefault(QUEUE, StartPoint.EARLIEST).at("b");
    }

    private void restart() {
        state.close();
        state = MetaState.open(temp.resolve("state"));
        writer = new EntryWriter(state);
    }

    private Map<String, String> sessionTable() throws RocksDBException {
        Map<String, String> rows = TableDump.of(state, temp.resolve("copy" + copies++));
        rows.keySet().removeIf(key -> !key.startsWith("sessions "));
        return rows;
    }

    @Test
    void theProgressOfManySessionsIsOneRow() throws RocksDBException {
        List<Claim> claims = IntStream.range(0, 50)
                .mapToObj(i -> claim("c" + i, false).claim())
                .toList();
        Map<String, String> before = sessionTable();

        progress(claims.stream().map(claim -> moved(claim, 7)).toArray(Command.WriteSession[]::new));

        assertThat(sessionTable()).containsAllEntriesOf(before).hasSize(before.size() + 1);
        assertThat(position(read("c49"))).isEqualTo(7);
    }

    @Test
    void aPageKeepsItsBytes() throws RocksDBException {
        progress(moved(claim("c", false).claim(), 7));

        assertThat(sessionTable())
                .containsEntry(
                        PAGE + "%016x".formatted(state.appliedIndex()), "0101" + "0163" + "07" + "01030171016207");
    }

    @Test
    void theNextClaimHasTheProgressAfterACrashOfGatewayAndMember() {
        progress(moved(claim("c", false).claim(), 7));

        restart();
        join(3);

        assertThat(position(claim("c", false).state())).isEqualTo(7);
    }

    @Test
    void aRestartRepeatsNoProgressBehindLaterChanges() {
        Claim claim = claim("c", false).claim();
        Delivery sent = new Delivery(1, Qos.EXACTLY_ONCE, false, new Delivery.Queued(QUEUE, "b", 0, 5));
        progress(new Command.WriteSession(claim, List.of(new SessionChange.Sent(sent))));
        writer.done("n1", new Command.WriteSession(claim, List.of(new SessionChange.Completed(1))));

        restart();

        assertThat(read("c").inflight()).isEmpty();
    }

    @Test
    void aNewSessionHasNoProgressOfTheOldOne() {
        progress(moved(claim("c", false).claim(), 7));
        claim("c", true);

        restart();

        assertThat(read("c").positions()).isEmpty();
    }

    @Test
    void onlyTheWritesOfFencedAndCleanClaimsAreRefused() {
        Claim fenced = claim("c", false).claim();
        claim("c", false);
        Claim clean = writer.claim("n1", "clean", true, 0, null).claim();

        Result result = progress(moved(fenced, 7), moved(claim("d", false).claim(), 7), moved(clean, 7));

        assertThat(result).isEqualTo(new Result.NotWritten(List.of(0, 2)));
        assertThat(position(read("c"))).isZero();
        assertThat(position(read("d"))).isEqualTo(7);
    }

    @Test
    void aSessionInPartsWritesThem() throws RocksDBException {
        Claim claim = claim("c", false).claim();
        List<SessionChange> filters = IntStream.range(0, 300)
                .<SessionChange>mapToObj(i -> new SessionChange.Subscribed(
                        new TopicFilter("f" + i), Qos.AT_LEAST_ONCE, new QueueName("q" + i), StartPoint.EARLIEST))
                .toList();
        writer.done("n1", new Command.WriteSession(claim, filters));
        int rows = sessionTable().size();

        progress(moved(claim, 7));

        assertThat(sessionTable().keySet()).hasSize(rows + 1).noneMatch(key -> key.startsWith(PAGE));
    }

    @Test
    void aChangeOfRoutesIsNoProgress() {
        Command.WriteSession write = new Command.WriteSession(
                claim("c", false).claim(), List.of(new SessionChange.Unsubscribed(new TopicFilter("f"), QUEUE)));

        assertThatIllegalArgumentException().isThrownBy(() -> progress(write));
    }

    @Test
    void oldPagesAreFoldedAlikeByAMemberThatRestarts() throws RocksDBException {
        List<Claim> claims = IntStream.range(0, 20)
                .mapToObj(i -> claim("c" + i, false).claim())
                .toList();
        progress(moved(claim("quiet", false).claim(), 7));
        state.checkpoint(temp.resolve("other"));
        List<SessionState> expected =
                new ArrayList<>(claims.stream().map(claim -> SessionState.EMPTY).toList());
        Random random = new Random(1);
        String longName = "b".repeat(ProgressLog.MAX_BYTES / 200);

        try (MetaState other = MetaState.open(temp.resolve("other"))) {
            EntryWriter second = new EntryWriter(other);
            for (int step = 1; step <= 700; step++) {
                int session = random.nextBoolean() ? 0 : random.nextInt(claims.size());
                Command.WriteSession write = new Command.WriteSession(
                        claims.get(session),
                        List.of(new SessionChange.Moved(new QueueName("q" + random.nextInt(3)), longName, step)));
                boolean isDirect = session > 0 && random.nextInt(10) == 0;
                Command command = isDirect ? write : new Command.WriteProgress(List.of(write));
                writer.done("n1", command);
                second.done("n1", command);
                expected.set(session, expected.get(session).after(write.changes()));
                if (step % 300 == 0) {
                    restart();
                }
            }
            assertThat(checksum(state)).isEqualTo(checksum(other));
        }

        assertThat(claims.stream().map(claim -> read(claim.client().value()))).isEqualTo(expected);
        assertThat(position(read("quiet"))).isEqualTo(7);
        assertThat(sessionTable().keySet())
                .filteredOn(key -> key.startsWith(PAGE))
                .hasSizeLessThan(250);
    }

    private static OptionalLong checksum(MetaState of) {
        try (FrozenState frozen = of.freeze()) {
            return frozen.checksum();
        }
    }
}
