// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait for absent clients. No gateway reads for these clients, so the charts lack their messages.
 * Consoles ask every few seconds, and share one count. Safe for any thread.
 */
public final class AbsentBacklogResource {
    private static final int MOST_SESSIONS = 1_000;

    /** A count serves further requests so long for each session that it has read. */
    private static final Duration PAUSE_PER_SESSION = Duration.ofMillis(50);

    private final BacklogRanking ranking;
    private final Host host;

    // guarded by this object
    private @Nullable CompletionStage<AbsentBacklog> latest;
    private boolean isCounting;
    private long dueNanos;

    /** @param clients how many absent clients were counted */
    record AbsentBacklog(long behind, String behindBound, int clients, Instant countedAt) {}

    public AbsentBacklogResource(BacklogRanking ranking) {
        this.ranking = ranking;
        this.host = ranking.backlog().host();
    }

    public List<Route> routes() {
        return List.of(Route.get("/backlog/away", Role.VIEWER, request -> count()));
    }

    private synchronized CompletionStage<AbsentBacklog> count() {
        if (latest == null || (!isCounting && host.nanos() - dueNanos >= 0)) {
            isCounting = true;
            latest = Stages.invoke(() -> ranking.sumOfAbsent(MOST_SESSIONS))
                    .thenApply(sum -> new AbsentBacklog(
                            sum.messages().value(), sum.messages().bound(), sum.clients(), host.instant()))
                    .whenComplete((counted, fault) -> pauseAfter(counted == null ? 0 : counted.clients));
        }
        return latest;
    }

    private synchronized void pauseAfter(int sessions) {
        isCounting = false;
        dueNanos = host.nanos() + PAUSE_PER_SESSION.toNanos() * sessions;
    }
}
