// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.client.lease.MemberFormats;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.member.MemberFeatures;
import org.apache.rocketmq.mqtt.meta.member.MemberRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The members a and b have format 7, and c has format 6. */
final class RemoteFormatsTest {

    private static final Map<String, Integer> FORMATS = Map.of("a:1", 7, "b:1", 7, "c:1", 6);

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private volatile String leader = "a:1";
    private volatile String silent = "";
    private volatile boolean movesLeadBeforeList;

    private final RemoteTransport transport = new RemoteTransport(
            new MemberNetwork() {
                @Override
                public MemberLink connect(String address) {
                    return new Member(address);
                }

                @Override
                public void close() {}
            },
            List.of("a:1", "b:1"),
            "gateway",
            scheduler,
            Host.system());

    private final class Member implements MemberLink {
        private final String address;

        Member(String address) {
            this.address = address;
        }

        @Override
        public CompletionStage<ByteBuffer> send(Kind kind, byte[] bytes) {
            MemberRequest request = MemberRequest.CODEC.decode(bytes);
            if (address.equals(silent) || (request instanceof MemberRequest.ConfirmLeader && !address.equals(leader))) {
                return CompletableFuture.failedStage(new IllegalStateException("no answer"));
            }
            return CompletableFuture.completedStage(ByteBuffer.wrap(
                    request instanceof MemberRequest.RunQuery run
                            ? MetaCodec.ANSWER.encode(run.query().equals(MemberFeatures.QUERY) ? features() : members())
                            : Codec.I64.encode(1L)));
        }

        private Answer features() {
            return new Answer.BookmarkValues(
                    Feature.namesIn(FORMATS.get(address)).stream().collect(Collectors.toMap(name -> name, _ -> 1L)));
        }

        /** As with the Raft library, a follower knows only the leader and itself. */
        private Answer members() {
            if (movesLeadBeforeList) {
                leader = "b:1";
            }
            Stream<String> known = address.equals(leader) ? FORMATS.keySet().stream() : Stream.of(leader, address);
            return new Answer.ClusterView(
                    known.map(each -> new Answer.Member(each, "", 0)).toList(), List.of(), Map.of());
        }

        @Override
        public void close() {}
    }

    @AfterEach
    void stop() {
        transport.close();
        scheduler.close();
    }

    @Test
    void asksAlsoAMemberThatIsNotConfiguredWhenTheLeadMoves() {
        movesLeadBeforeList = true;

        assertThat(transport.formats())
                .succeedsWithin(Duration.ofSeconds(30))
                .isEqualTo(new MemberFormats(FORMATS, List.of()));
    }

    @Test
    void namesASilentMember() {
        silent = "c:1";

        assertThat(transport.formats())
                .succeedsWithin(Duration.ofSeconds(30))
                .isEqualTo(new MemberFormats(Map.of("a:1", 7, "b:1", 7), List.of("c:1")));
    }
}
