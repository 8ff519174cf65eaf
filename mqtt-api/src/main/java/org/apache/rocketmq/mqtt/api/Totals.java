// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.jspecify.annotations.Nullable;

/**
 * Counts of the whole cluster.
 *
 * @param sessions stored sessions, connected or not
 */
public record Totals(long connected, long sessions, long retained) {
    private static final int PAGE = 1_000;

    /** The metadata also counts the sessions of shared groups and forwards, which are no clients. */
    public CompletionStage<Totals> ofClients(ClientDirectory sessions) {
        return without(sessions, TopicFilter.SHARED, null)
                .thenCompose(rest -> rest.without(sessions, TopicFilter.SHARED_IN_ORDER, null));
    }

    private CompletionStage<Totals> without(ClientDirectory directory, String prefix, @Nullable String after) {
        return directory
                .list(new ClientDirectory.Selection(prefix, null, null), after, PAGE)
                .thenCompose(page -> {
                    long live = page.entries().stream()
                            .filter(each -> each.node() != null)
                            .count();
                    long stored = page.entries().stream()
                            .filter(ClientDirectory.Entry::isStored)
                            .count();
                    Totals rest = new Totals(Math.max(0, connected - live), Math.max(0, sessions - stored), retained);
                    return page.next() == null
                            ? CompletableFuture.completedStage(rest)
                            : rest.without(directory, prefix, page.next());
                });
    }
}
