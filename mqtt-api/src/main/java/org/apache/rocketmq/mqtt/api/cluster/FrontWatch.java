// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.mqtt.api.cluster.FrontCensus.Report;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls.NoDetails;
import org.apache.rocketmq.mqtt.api.cluster.StoredFronts.Row;
import org.apache.rocketmq.mqtt.api.cluster.StoredFronts.Rows;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks.Survey;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows the fronts of the cluster. Links tell which of them run, and the metadata remembers which should. Each gateway
 * may bring the two in line. Safe for any thread; no method blocks.
 */
public final class FrontWatch {
    private static final Logger LOG = LoggerFactory.getLogger(FrontWatch.class);
    private static final Duration METADATA_LIMIT = Duration.ofSeconds(2);
    private static final long PAUSE_MILLIS = 2_000;

    /** For a gateway that accepts no fronts and knows of none. */
    private static final long IDLE_PAUSE_MILLIS = 30_000;

    private static final int ATTEMPTS = 3;

    private final GatewayCalls calls;
    private final StoredFronts stored;
    private final Operation<NoDetails, Report> report;
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private volatile @Nullable FrontLinks links;
    private volatile boolean hasNews;
    private volatile long checkedNanos;

    /** Stands in while the metadata does not answer, and tells whether a front of 2.2.0 is listed. */
    private volatile Map<String, Row> lastRows = Map.of();

    private volatile Fronts latest = Fronts.NONE;

    /** The result of {@link #forget}. */
    public enum Forgetting {
        DONE,
        NOT_KNOWN,
        LINKED
    }

    public FrontWatch(GatewayCalls calls, Bookmarks bookmarks) {
        this.calls = calls;
        this.stored = new StoredFronts(bookmarks);
        this.report = calls.defineSync(
                "fronts.links",
                NoDetails.class,
                Report.class,
                request -> new Report(calls.nodes().self(), survey()));
    }

    /** To be called once, before the gateway accepts fronts. */
    public void follow(FrontLinks own) {
        links = own;
        own.acceptPlainWhile(this::mayHaveFormerFronts);
        own.onChange(() -> {
            hasNews = true;
            checkInBackground(); // at once, because this gateway may be the only witness, and stop next
        });
        checkInBackground(); // a front of 2.2.0 is refused until this gateway knows that it is listed
    }

    /** Until the upgrade is finished, any front may go back to 2.2.0. A lost front counts, because it may return. */
    private boolean mayHaveFormerFronts() {
        return !calls.nodes().allSupport(Feature.FORMAT_7)
                || lastRows.values().stream().map(Row::version).anyMatch(Fronts::isFormerRelease);
    }

    private Survey survey() {
        FrontLinks own = links;
        return own == null ? Survey.NONE : own.survey();
    }

    /** The result of the last check. */
    public Fronts latest() {
        return latest;
    }

    /** To be called about once a second. */
    public void checkIfDue() {
        long pause = isIdle() ? IDLE_PAUSE_MILLIS : PAUSE_MILLIS;
        if (hasNews || calls.host().nanos() - checkedNanos >= pause * 1_000_000) {
            checkInBackground();
        }
    }

    private boolean isIdle() {
        return survey().acceptingMillis() < 0 && latest.items().isEmpty() && !latest.isMissing();
    }

    /** For a gateway that stops: the metadata must know of the planned stops that it has seen. Never fails. */
    public CompletionStage<?> finish() {
        return survey().stopped().isEmpty() ? CompletableFuture.completedStage(null) : check();
    }

    private void checkInBackground() {
        if (isChecking.compareAndSet(false, true)) {
            hasNews = false;
            checkedNanos = calls.host().nanos();
            CompletionStage<Fronts> _ = check().whenComplete((found, fault) -> {
                isChecking.set(false);
                if (hasNews) {
                    checkInBackground();
                }
            });
        }
    }

    /** Asks all gateways, and updates the metadata. Never fails. */
    public CompletionStage<Fronts> check() {
        return check(ATTEMPTS).thenApply(found -> {
            latest = found;
            return found;
        });
    }

    /** Reads the rows before it asks, so that no answer is older than the rows that it replaces. */
    private CompletionStage<Fronts> check(int attempts) {
        return tried(CompletableFuture.completedFuture(stored).thenCompose(StoredFronts::load))
                .thenCompose(read -> {
                    // After a start, the fronts of 2.2.0 must not wait until all other gateways have answered.
                    read.ifPresent(found -> lastRows = found.rows());
                    return report.askLiving(new NoDetails())
                            .thenCompose(answers -> update(read.orElse(null), new FrontCensus(answers), attempts));
                });
    }

    private CompletionStage<Fronts> update(@Nullable Rows read, FrontCensus census, int attempts) {
        Map<String, Row> next = census.update(
                read == null ? lastRows : read.rows(), calls.host().millis());
        lastRows = next;
        Fronts found = census.describe(next);
        if (read == null || next.equals(read.rows())) {
            return CompletableFuture.completedStage(found);
        }
        return tried(stored.replace(read, next))
                .thenCompose(isSaved -> isSaved.orElse(true) || attempts == 1
                        ? CompletableFuture.completedStage(found)
                        : check(attempts - 1));
    }

    /** Empty after a failure; the next check repeats the request, and other parts report the metadata. */
    private <T> CompletionStage<Optional<T>> tried(CompletionStage<T> request) {
        return calls.host().within(METADATA_LIMIT, request).handle((answer, fault) -> {
            if (fault != null) {
                LOG.debug("the stored fronts are not available", fault);
            }
            return Optional.ofNullable(answer);
        });
    }

    /** Removes a front that has no link. Fails with RETRY if the metadata does not answer or another change was faster. */
    public CompletionStage<Forgetting> forget(String name) {
        return check().thenCompose(found -> {
            if (found.items().stream().anyMatch(front -> front.name().equals(name) && front.links() > 0)) {
                return CompletableFuture.completedStage(Forgetting.LINKED);
            }
            return stored.load().thenCompose(read -> remove(read, name));
        });
    }

    private CompletionStage<Forgetting> remove(Rows read, String name) {
        Map<String, Row> next = new TreeMap<>(read.rows());
        if (next.remove(name) == null) {
            return CompletableFuture.completedStage(Forgetting.NOT_KNOWN);
        }
        return stored.replace(read, next).thenCompose(isSaved -> {
            if (!isSaved) {
                throw new GatewayException(
                        GatewayException.Category.RETRY,
                        "the fronts have changed at the same time (expected: try again)");
            }
            return check().thenApply(found -> Forgetting.DONE);
        });
    }
}
