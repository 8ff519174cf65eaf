// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.meta.client.MemberLink;
import org.apache.rocketmq.mqtt.meta.client.MemberLink.Kind;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.member.MemberRequest;
import org.junit.jupiter.api.Test;

/** What a gateway may expect of three members, whether they run the Raft library or its model. */
abstract class LogContract {

    static final int MEMBERS = 3;

    private static final String NAME = "counter";

    abstract MemberLink link(int member);

    abstract void stop(int member) throws IOException;

    abstract void start(int member) throws IOException;

    abstract <T> T await(CompletionStage<T> stage);

    /** Repeats an attempt until it has a result. */
    abstract <T> T eventually(Supplier<Optional<T>> attempt);

    /** One story, because real members take seconds to start. */
    @Test
    void keepsAcknowledgedEntriesAndAnswersOnlyWithAMajority() throws IOException {
        Reply first = write(1);
        assertThat(first.results()).containsExactly(new Result.Compared(true));
        assertThat(write(1)).as("a repeated entry").isEqualTo(first);
        assertThat(IntStream.range(0, MEMBERS).mapToObj(member -> eventually(() -> read(member))))
                .containsOnly(1L);

        Leader old = leader();
        assertThat(send(old.member, Kind.ENTRY, Arrays.copyOf(entry(2), 12)))
                .as("an incomplete entry")
                .isEmpty();
        stop(old.member);
        assertThat(write(1)).as("an entry that is repeated to the next leader").isEqualTo(first);
        assertThat(write(2).results()).containsExactly(new Result.Compared(true));
        Leader next = leader();
        assertThat(next.term).isGreaterThan(old.term);

        stop(MEMBERS - old.member - next.member);
        assertThat(send(next.member, Kind.ENTRY, entry(3)))
                .as("an entry without a majority")
                .isEmpty();
        assertThat(read(next.member)).as("a read without a majority").isEmpty();
        assertThat(leading(next.member)).isEmpty();

        start(old.member);
        assertThat(eventually(() -> read(old.member)))
                .as("a member that is behind; a failed entry may take effect")
                .isIn(2L, 3L);
        assertThat(write(3).results()).containsExactly(new Result.Compared(true));
        assertThat(eventually(() -> read(old.member))).isEqualTo(3);
    }

    private record Leader(int member, long term) {}

    private Leader leader() {
        return eventually(() -> IntStream.range(0, MEMBERS)
                .mapToObj(this::leading)
                .flatMap(Optional::stream)
                .findFirst());
    }

    private Optional<Leader> leading(int member) {
        return send(member, Kind.LEADER_CHECK, MemberRequest.CODEC.encode(new MemberRequest.ConfirmLeader()))
                .map(term -> new Leader(member, Codec.I64.decode(term)));
    }

    private Reply write(long value) {
        return MetaCodec.REPLY.decode(eventually(() -> send(leader().member, Kind.ENTRY, entry(value))));
    }

    private static byte[] entry(long value) {
        Command raise = new Command.SaveBookmarksIf(Map.of(NAME, value == 1 ? -1 : value - 1), Map.of(NAME, value));
        return MetaCodec.ENTRY.encode(new Entry(0, "test", value, List.of(raise)));
    }

    private Optional<Long> read(int member) {
        return send(
                        member,
                        Kind.QUERY,
                        MemberRequest.CODEC.encode(new MemberRequest.RunQuery(new Query.LoadBookmarks(NAME))))
                .map(bytes -> ((Answer.BookmarkValues) MetaCodec.ANSWER.decode(bytes))
                        .values()
                        .getOrDefault(NAME, 0L));
    }

    /** Empty if the request fails. */
    private Optional<ByteBuffer> send(int member, Kind kind, byte[] request) {
        return await(link(member).send(kind, request).handle((answer, fault) -> Optional.ofNullable(answer)));
    }
}
