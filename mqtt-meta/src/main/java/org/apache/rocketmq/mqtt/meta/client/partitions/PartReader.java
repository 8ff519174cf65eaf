// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.command.SessionParts;

/**
 * Reads the parts of a large session, page by page. Only the latest claim changes them, so its holder gets a consistent
 * state. Safe for any thread.
 */
record PartReader(Partitions partitions) {

    /** @param parts 0 if the state is complete */
    CompletionStage<SessionState> complete(SessionState state, long parts) {
        return parts == 0
                ? CompletableFuture.completedStage(state)
                : read(parts, "", new ArrayList<>()).thenApply(pages -> SessionParts.join(state, pages));
    }

    CompletionStage<Claimed> complete(Result.ClaimedInParts result) {
        Claimed claimed = result.outcome();
        return complete(claimed.state(), result.parts())
                .thenApply(state -> new Claimed(
                        claimed.claim(),
                        claimed.isPresent(),
                        state,
                        claimed.overtaken(),
                        claimed.previousNode(),
                        claimed.fencedEpoch()));
    }

    private CompletionStage<List<SessionState>> read(long parts, String from, List<SessionState> pages) {
        return partitions
                .ofEpoch(parts)
                .meta()
                .ask(new Query.ReadParts(parts, from))
                .thenCompose(answer -> {
                    Answer.PartPage page = (Answer.PartPage) answer;
                    pages.add(SessionParts.join(
                            SessionState.EMPTY,
                            page.parts().stream()
                                    .map(part -> MetaCodec.STATE.decode(part.bytes()))
                                    .toList()));
                    return page.next() == null
                            ? CompletableFuture.completedStage(pages)
                            : read(parts, page.next(), pages);
                });
    }
}
