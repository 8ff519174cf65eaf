// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.junit.jupiter.api.Test;

final class RetainedAgesTest extends StateTestBase {

    private static final long DAY = 86_400_000;

    @Test
    void hidesOlderMessagesAtOnceAndDeletesThemInSteps() {
        int count = RetainedIndex.TOPICS_PER_STEP + 1;
        List<Command> puts =
                IntStream.range(0, count).mapToObj(i -> retain("a/" + i)).toList();
        state.apply(1, state.appliedIndex() + 1, new Entry(writer.now, "n2", 1, puts));
        writer = new EntryWriter(state);
        writer.done("n1", retain("a/kept"));
        writer.now += 60_000;
        limit("a/kept:none", "a/#:1m");

        assertThat(found("#")).containsExactly("a/kept");
        assertThat(found("a/7")).isEmpty();
        assertThat(deleteTooOld()).isEqualTo(count);
        assertThat(stored()).isOne();
    }

    @Test
    void aNewMessageHasANewAge() {
        limit("a:1m");
        writer.done("n1", retain("a"));
        writer.now += 30_000;
        writer.done("n1", retain("a"));
        writer.now += 59_999;
        assertThat(deleteTooOld()).isZero();

        writer.now++;
        assertThat(deleteTooOld()).isOne();
    }

    @Test
    void aChangedRuleAppliesToAllMessagesAlsoAfterARestart() {
        limit("#:1m");
        List.of("longer", "shorter", "free").forEach(topic -> writer.done("n1", retain(topic)));
        assertThat(deleteTooOld()).isZero();
        limit("longer:2m", "shorter:1s");
        state.close();
        state = MetaState.open(temp.resolve("state"));
        writer = new EntryWriter(state);

        writer.now += 1_000;
        assertThat(deleteTooOld()).isOne();
        writer.now += 60_000;
        assertThat(deleteTooOld()).isZero();
        writer.now += 60_000;
        assertThat(deleteTooOld()).isOne();
        assertThat(found("#")).containsExactly("free");
    }

    @Test
    void theTimeWithoutALeaderCounts() {
        limit("a:1h");
        writer.done("n1", retain("a"));
        writer.setClockLag(3_600_000);

        assertThat(found("a")).isEmpty();
    }

    @Test
    void theLagOfTheClockBeforeAnUpgradeMakesNoMessageOlder() {
        writer.done("n1", retain("a")); // by the clock of the state, as in release 9dc8cae3
        writer.now += 60_000;
        writer.setClockLag(2 * DAY);
        limit("#:1d");
        assertThat(deleteTooOld()).isZero();

        writer.now += DAY - 60_001;
        assertThat(deleteTooOld()).isZero();
        writer.now++;
        assertThat(deleteTooOld()).isOne();
    }

    @Test
    void theLagOfTheClockMakesNoMessageYoungerThatIsRetainedAfterAnUpgrade() {
        writer.setClockLag(2 * DAY);
        limit();
        writer.now += 1_000;
        long at = writer.now + 2 * DAY;
        writer.done("n1", new Command.Retain("n1", message("a"), at, new Origin.Backend(at), false));
        writer.now += DAY;
        limit("#:1d");

        assertThat(deleteTooOld()).isOne();
    }

    @Test
    void aMessageWithoutATimeIsAsOldAsTheRule() {
        writer.done("n1", new Command.PutRetained(message("a")));
        writer.now += 600_000;
        limit("a:1m");
        assertThat(deleteTooOld()).isZero();

        writer.now += 60_000;
        limit("a:1m"); // another gateway starts
        assertThat(deleteTooOld()).isOne();
    }

    private void limit(String... rules) {
        writer.apply("n1", new Command.LimitRetained(FilterLimits.ofAges(List.of(rules))));
    }

    private int deleteTooOld() {
        int deleted = 0;
        while (state.hasTooOldRetained(writer.now)) {
            deleted += ((Result.Expired) writer.apply("leader", new Command.ExpireRetained())).sessions();
        }
        return deleted;
    }

    private Command retain(String topic) {
        return new Command.Retain("n1", message(topic), writer.now, new Origin.Backend(writer.now), false);
    }

    private static Message message(String topic) {
        return new Message(new TopicName(topic), Payload.ofUtf8("m"), Qos.AT_LEAST_ONCE, true, null);
    }

    private List<String> found(String filter) {
        Answer answer = state.query(new Query.FindRetained(new TopicFilter(filter), null, 1 << 20, true, true));
        return ((Answer.RetainedPage) answer)
                .page().messages().stream().map(each -> each.topic().value()).toList();
    }

    private long stored() {
        return ((Answer.StatusCounts) state.query(new Query.Status())).retained();
    }
}
