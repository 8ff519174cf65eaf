// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.DaemonThreads;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.state.MetaState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class QueryThreadsTest {

    @Test
    void otherQueriesDoNotWaitForALongSearch(@TempDir Path directory) throws Exception {
        ExecutorService searcher = DaemonThreads.pool("test-search", 1, 10);
        CompletableFuture<Void> busy = new CompletableFuture<>();
        searcher.execute(busy::join);
        try (MetaState state = MetaState.open(directory);
                QueryThreads threads = new QueryThreads(DaemonThreads.pool("test-reader", 1, 10), searcher)) {
            state.apply(
                    1,
                    1,
                    new Entry(
                            0,
                            "s",
                            1,
                            IntStream.range(0, 1_000)
                                    .mapToObj(QueryThreadsTest::put)
                                    .toList()));

            CompletableFuture<Answer> withoutIndex = threads.search(() -> state.search(find("+/999")));

            assertThat(topics(threads.search(() -> state.search(find("7/#"))))).containsExactly("7/7");
            assertThat(topics(threads.answer(() -> state.query(find("8/8"))))).containsExactly("8/8");
            assertThat(withoutIndex).isNotDone();
            busy.complete(null);
            assertThat(topics(withoutIndex)).containsExactly("999/999");
        }
    }

    private static Command put(int i) {
        return new Command.PutRetained(
                new Message(new TopicName(i + "/" + i), Payload.ofUtf8("x"), Qos.AT_LEAST_ONCE, true, null));
    }

    private static Query.FindRetained find(String filter) {
        return new Query.FindRetained(new TopicFilter(filter), null, 10_000, true, true);
    }

    private static List<String> topics(CompletableFuture<Answer> answer) throws Exception {
        Answer.RetainedPage found = (Answer.RetainedPage) answer.get(30, SECONDS);
        return found.page().messages().stream()
                .map(each -> each.topic().value())
                .toList();
    }
}
