// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Log;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Write;
import org.junit.jupiter.api.Test;

public abstract class AccessStoreContract {
    /** An empty store. */
    protected abstract AccessStore store() throws Exception;

    private static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @Test
    void writesAllOrNothingAndLogsOnlyChanges() throws Exception {
        AccessStore store = store();
        long first = get(store.logAfter(-1)).latest();
        CompletableFuture<Void> told = new CompletableFuture<>();
        store.listen(() -> told.complete(null));

        assertThat(get(store.write("k", List.of(new Edit("a", "1", Edit.ABSENT), new Edit("b", "1")))))
                .isTrue();
        assertThat(get(store.write("k", List.of(new Edit("c", "2"), new Edit("a", "2", Edit.ABSENT)))))
                .isFalse();
        assertThat(get(store.write("k", List.of(new Edit("a", "1"), new Edit("c", null)))))
                .isTrue();
        assertThat(get(store.write("k", List.of(new Edit("a", "3", first + 1), new Edit("b", null)))))
                .isTrue();

        long last = first + 2;
        assertThat(get(store.find("k", List.of("a", "b", "c")))).containsExactly(new Row("a", "3", last));
        assertThat(get(store.logAfter(first)).writes())
                .containsExactly(
                        new Write("k", List.of("a", "b"), List.of()), new Write("k", List.of(), List.of("a", "b")));
        assertThat(get(store.logAfter(last))).isEqualTo(new Log(List.of(), last, last));
        assertThat(get(store.logAfter(-1)))
                .isEqualTo(new Log(null, last, last))
                .isEqualTo(get(store.logAfter(last + 1)));
        assertThat(told).succeedsWithin(Duration.ofSeconds(30));
    }

    @Test
    void listsOneKindInOrderAndReportsAGapInTheLog() throws Exception {
        AccessStore store = store();
        long first = get(store.logAfter(-1)).latest();
        List<String> names = List.of("a", "b", "b\uFF21", "b\uD83D\uDE00", "c");
        get(store.write("k", names.stream().map(name -> new Edit(name, "")).toList()));
        IntStream.range(0, AccessStore.LOGGED_WRITES)
                .mapToObj(i -> store.write("kb", List.of(new Edit("b", "v" + i))))
                .toList()
                .forEach(AccessStoreContract::get);

        assertThat(get(store.list("k", "", "", 9))).extracting(Row::name).isEqualTo(names);
        assertThat(get(store.list("k", "b", "", 2))).extracting(Row::name).isEqualTo(names.subList(1, 3));
        assertThat(get(store.list("k", "b", "b", 9))).extracting(Row::name).isEqualTo(names.subList(2, 4));
        assertThat(get(store.list("k", "a", "b", 9))).isEmpty();
        assertThat(get(store.logAfter(first)).writes()).isNull();
        assertThat(get(store.logAfter(first + 1)).writes()).hasSize(AccessStore.LOGGED_WRITES);
    }
}
