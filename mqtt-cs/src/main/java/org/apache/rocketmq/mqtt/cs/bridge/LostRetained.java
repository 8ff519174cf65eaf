// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardContent;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget.Item;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.jspecify.annotations.Nullable;

/**
 * Sends the retained messages of the outbound filters to a server that has no session of the bridge, because it may have
 * lost them too. It begins when the waiting messages have crossed in both directions, and leaves out the topics that the
 * server has shown or got since. Event loop only; ends with its connection.
 */
final class LostRetained {
    private static final int PAGE_BYTES = 256 << 10;

    /** MQTT does not mark the last retained message that a subscription brings. */
    private static final int QUIET_SECONDS = 10;

    private final BridgeServices services;
    private final Forward forward;
    private final Bridge bridge;
    private final RetainedWrites writes;
    private final OutboundMessages outbound;
    private final ForwardTarget.Progress progress;
    private final BridgeConnection connection;

    /** Later messages cross as new ones. */
    private long lastRevision;

    LostRetained(
            BridgeServices services,
            Forward forward,
            RetainedWrites writes,
            OutboundMessages outbound,
            ForwardTarget.Progress progress,
            BridgeConnection connection) {
        this.services = services;
        this.forward = forward;
        this.bridge = Objects.requireNonNull(forward.bridge());
        this.writes = writes;
        this.outbound = outbound;
        this.progress = progress;
        this.connection = connection;
    }

    void start() {
        call(() -> services.ports().retained().find(forward.filters().get(0), null, 1), page -> {
            lastRevision = page.revision() == 0 ? Long.MAX_VALUE : page.revision();
            awaitOthers(services.host().millis(), -1);
        });
    }

    private void awaitOthers(long sinceMillis, int known) {
        boolean fetches = bridge.commonFilter(forward.filters()) != null;
        call(() -> progress.isDoneUpTo(sinceMillis), isDone -> {
            if (isDone && (!fetches || (!writes.needsAll && writes.shownTopics() == known))) {
                send(0, null);
            } else {
                int now = writes.shownTopics();
                Timers.after(
                        writes.loop,
                        Duration.ofSeconds(fetches ? QUIET_SECONDS : 1),
                        () -> awaitOthers(sinceMillis, now));
            }
        });
    }

    private void send(int filter, @Nullable TopicName after) {
        if (filter == forward.filters().size()) {
            writes.serverIsComplete();
            return;
        }
        call(() -> services.ports().retained().find(forward.filters().get(filter), after, PAGE_BYTES), page -> {
            List<CompletableFuture<Void>> sent = page.messages().stream()
                    .filter(this::isMissing)
                    .map(each -> outbound.add(new Item(each, "", Long.MAX_VALUE, Long.MAX_VALUE))
                            .thenAccept(answer -> report(each, answer)))
                    .toList();
            call(() -> Stages.all(sent), done -> send(page.next() == null ? filter + 1 : filter, page.next()));
        });
    }

    private boolean isMissing(Message local) {
        ForwardContent content = new ForwardContent(forward);
        return local.revision() <= lastRevision
                && writes.mayLackAtServer(local.topic())
                && (content.isInbound(local) || content.mayCross(local));
    }

    private void report(Message local, Answer answer) {
        if (answer.kind() == Answer.Kind.REFUSED) {
            connection.report("the retained message of "
                    + LogText.of(Tenant.local(local.topic().value())) + " did not cross: " + answer.reason());
        }
    }

    private <T> void call(Supplier<CompletionStage<T>> request, Consumer<T> next) {
        if (!connection.isClosing()) {
            PortCall.call(
                    connection,
                    request,
                    result -> {
                        if (!connection.isClosing()) {
                            next.accept(result);
                        }
                    },
                    fault -> {
                        connection.report("retained messages wait: " + GatewayException.plainText(fault));
                        Timers.after(writes.loop, Duration.ofSeconds(1), () -> call(request, next));
                    });
        }
    }
}
