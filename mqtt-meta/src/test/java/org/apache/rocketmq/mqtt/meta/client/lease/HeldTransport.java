// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.awaitility.Awaitility;

/** Keeps entries without an answer until the test completes them, without a new revision of the routes. */
public final class HeldTransport extends WriteOnlyTransport {

    public final List<Entry> entries = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<Reply>> replies = new CopyOnWriteArrayList<>();

    @Override
    public CompletionStage<Reply> write(byte[] entry) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        replies.add(reply);
        entries.add(MetaCodec.ENTRY.decode(entry));
        return reply;
    }

    @Override
    public CompletionStage<Boolean> barrier(long revision, int waitMillis) {
        return CompletableFuture.completedStage(true);
    }

    public void awaitEntries(int count) {
        Awaitility.await().untilAsserted(() -> assertThat(entries).hasSize(count));
    }

    public void answer(int at) {
        answer(at, Result.DONE);
    }

    /** @param result of each command */
    public void answer(int at, Result result) {
        int commands = entries.get(at).commands().size();
        replies.get(at).complete(new Reply(-1, Collections.nCopies(commands, result)));
    }

    void fail(int at) {
        fail(at, Category.RETRY);
    }

    void fail(int at, Category category) {
        replies.get(at).completeExceptionally(new GatewayException(category, "on purpose"));
    }
}
