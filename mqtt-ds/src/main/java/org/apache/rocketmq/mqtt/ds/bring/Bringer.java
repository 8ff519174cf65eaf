// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bring;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.OpenTopics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The duty to copy diverted messages into the topics for which an operator has asked, one topic at a time. Owned by the
 * scheduler's thread.
 *
 * <p>Gateways learn of an opening at different times, so the default topic can get further messages after a pass. A gateway
 * that has diverted one asks for another pass: see {@code StrayMessages.save}. It may crash before that, and its last sends may
 * still be on their way. So passes are repeated for some time after each request.
 */
public final class Bringer implements Duties.Duty {

    public static final String DUTY = "bring-topics";

    private static final Logger LOG = LoggerFactory.getLogger(Bringer.class);
    private static final long PAUSE_MILLIS = 2_000;

    private final BringContext context;
    private final OpenTopics open;
    private final Duration repeatsFor;
    private volatile @Nullable Rounds rounds; // null without the duty

    private record Request(long number, long seenAtNanos) {}

    /** @param repeatsFor the time in which a working gateway learns of an opening, and ends the sends that it has begun */
    public Bringer(BringContext context, Duration repeatsFor) {
        this.context = context;
        this.open = context.cluster().openTopics();
        this.repeatsFor = repeatsFor;
        context.copies().add(0);
    }

    @Override
    public void begin(BooleanSupplier sure) {
        context.owner().execute(() -> {
            Rounds begun = new Rounds(sure);
            rounds = begun;
            begun.round();
        });
    }

    /** The next holder searches for the last copies, so none of them may be on its way then. */
    @Override
    public CompletionStage<Void> end() {
        return Stages.start(
                () -> {
                    Rounds ending = rounds;
                    rounds = null;
                    return ending == null ? CompletableFuture.completedStage(null) : ending.end();
                },
                context.owner());
    }

    /** A sentence for each topic that is in its first pass, or has failed in its last one. Any thread. */
    public List<String> unfinished() {
        Rounds held = rounds;
        return held == null
                ? List.of()
                : open.records().toBring().stream()
                        .filter(topic -> !held.upToDate.contains(topic))
                        .map(topic -> held.failures.getOrDefault(topic, about(topic) + " are being copied into it"))
                        .toList();
    }

    /** Lives while this gateway holds the duty. Has an entry for each open request. */
    private final class Rounds {
        private final BooleanSupplier sure;
        private final Map<String, Request> requests = new HashMap<>();
        private final Set<String> upToDate = ConcurrentHashMap.newKeySet();
        private final Map<String, String> failures = new ConcurrentHashMap<>();
        private @Nullable CopyPass pass;
        private volatile boolean isOver;

        Rounds(BooleanSupplier sure) {
            this.sure = sure;
        }

        CompletionStage<Void> end() {
            isOver = true;
            return pass == null ? CompletableFuture.completedStage(null) : pass.whenIdle();
        }

        void round() {
            if (isOver) {
                return;
            }
            List<String> topics = open.records().toBring();
            requests.keySet().retainAll(topics);
            upToDate.retainAll(topics);
            failures.keySet().retainAll(topics);
            topics.forEach(this::note);
            CompletionStage<Void> _ = Stages.inTurn(topics, this::copy)
                    .whenComplete((done, fault) -> context.scheduler().after(PAUSE_MILLIS, this::round));
        }

        private void note(String topic) {
            long number = open.records().bringRequest(topic);
            Request known = requests.get(topic);
            if (known == null || known.number() != number) {
                requests.put(topic, new Request(number, now()));
            }
        }

        private CompletionStage<Void> copy(String topic) {
            Request request = Objects.requireNonNull(requests.get(topic));
            boolean isLast = now() - request.seenAtNanos() > repeatsFor.toNanos();
            CopyPass begun = new CopyPass(context, topic, () -> !isOver && sure.getAsBoolean() && open.isOpen(topic));
            pass = begun;
            return begun.run()
                    .thenCompose(done ->
                            isLast ? open.brought(topic, request.number()) : CompletableFuture.completedStage(null))
                    .handleAsync((done, fault) -> onEnd(topic, begun, fault), context.owner());
        }

        private @Nullable Void onEnd(String topic, CopyPass ended, @Nullable Throwable fault) {
            if (fault != null) {
                String problem = about(topic) + " are not all copied yet: " + GatewayException.plainText(fault);
                upToDate.remove(topic);
                if (!problem.equals(failures.put(topic, problem)) && !isOver) {
                    LOG.warn("{}", problem);
                }
            } else if (upToDate.add(topic) || ended.copied() > 0) {
                failures.remove(topic);
                LOG.info("{} are in it now; the last pass has copied {}", about(topic), ended.copied());
            }
            return null;
        }
    }

    private String about(String topic) {
        return "topic " + topic + ": its messages in " + context.parents().defaultBeside(topic);
    }

    private long now() {
        return context.cluster().host().nanos();
    }
}
