// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.member.Replica;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The clock of the state is far behind the system clock, as after a time without a leader. */
final class ClockLagTest {

    private record Leader(MetaState state) implements Replica.Member {
        @Override
        public long leadingTerm() {
            return 1;
        }

        @Override
        public Answer complete(Query query, Answer ofState) {
            return ofState;
        }
    }

    @Test
    void olderMessageOfAServiceReplacesNoneInTheFirstEntryOfALeader(@TempDir Path temp) {
        try (MetaState state = MetaState.open(temp);
                ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
                Replica replica = new Replica(new Leader(state), scheduler, Host.system())) {
            EntryWriter writer = new EntryWriter(state);
            writer.done("n", new Command.JoinNode("n", 1, "n:1", null, Set.of(Feature.FLEETS.name())));
            Origin device =
                    new Origin.Published(writer.claim("n", "c", true, null).claim());
            long now = System.currentTimeMillis();
            long index = state.appliedIndex() + 1;
            Entry sent = new Entry(
                    0,
                    "n",
                    index,
                    List.of(retain("new", now, device), retain("old", now - 10, new Origin.Backend(now - 10))));

            Entry stamped = MetaCodec.ENTRY.decode(replica.stamped(ByteBuffer.wrap(MetaCodec.ENTRY.encode(sent))));

            assertThat(state.apply(1, index, stamped).results()).containsExactly(Result.DONE, Result.DONE);
            assertThat(state.query(new Query.FindRetained(new TopicFilter("t"), null, 1, false, false)))
                    .isInstanceOfSatisfying(
                            Answer.RetainedPage.class,
                            found -> assertThat(found.page().messages())
                                    .extracting(message -> message.payload().utf8())
                                    .containsExactly("new"));
        }
    }

    private static Command retain(String text, long atMillis, Origin origin) {
        Message message = new Message(new TopicName("t"), Payload.ofUtf8(text), Qos.AT_LEAST_ONCE, true, null);
        return new Command.Retain("n", message, atMillis, origin, false);
    }
}
