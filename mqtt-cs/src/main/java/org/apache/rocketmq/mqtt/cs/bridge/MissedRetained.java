// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardContent;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the retained messages of QoS 0 after a reconnect, because a session does not keep them, and stores those that
 * are newer than the value here. After the loss of the session, it fetches those of QoS 1 too. It has a connection of
 * its own: on that of the bridge, they would look like new messages. Event loop only; the methods of the listener hand
 * over. Ends with the bridge's connection, or when no further message comes.
 */
final class MissedRetained implements RemoteClient.Listener {
    private static final int MOST_LOOKUPS = 64;
    private static final int MOST_WRITTEN = 100_000;
    /** MQTT does not mark the last retained message. */
    private static final long QUIET_SECONDS = 10;

    private static final int BYTES_OF_PINGS = 1_024;

    private final BridgeServices services;
    private final Forward forward;
    private final Bridge bridge;
    private final InboundMessages inbound;
    private final InboundMessages.BridgeSession main;
    private final RetainedWrites writes;
    private final ForwardTarget.Progress progress;
    private final Deque<Found> unread = new ArrayDeque<>();
    private final List<Found> different = new ArrayList<>();
    /** A message for these topics has crossed meanwhile, and is newer than the one that is found. */
    private final Set<TopicName> written = new HashSet<>();

    private RemoteClient.@Nullable Connection connection;
    private int lookups;
    private int unfinished;
    private boolean hasStarted;
    private boolean hasHeard;
    private boolean isHarmless;
    private boolean isClosed;

    private record Found(Message remote, Message local, Runnable done) {}

    MissedRetained(
            BridgeServices services,
            Forward forward,
            InboundMessages inbound,
            RetainedWrites writes,
            ForwardTarget.Progress progress) {
        this.services = services;
        this.forward = forward;
        this.bridge = Objects.requireNonNull(forward.bridge());
        this.inbound = inbound;
        this.main = inbound.owner;
        this.writes = writes;
        this.progress = progress;
    }

    void start() {
        writes.observe(topic -> {
            if (written.add(topic) && written.size() > MOST_WRITTEN) {
                giveUp("more than " + MOST_WRITTEN + " topics have changed meanwhile");
            }
        });
        hasStarted = true;
        PortCall.call(
                main, () -> Probe.of(services.remote(), forward.url(), withRandomSuffix()), this::probed, this::failed);
    }

    private Bridge withRandomSuffix() {
        String suffix = HexFormat.of().toHexDigits(services.host().random().nextInt());
        return bridge.withClientId(new ClientId(bridge.clientId() + "-" + suffix));
    }

    /** The session of this connection ends with it, so it must not be that of the bridge. */
    private void probed(Probe.Result result) {
        if (result.failure() != null) {
            giveUp(result.failure());
        } else if (result.hasSession()) {
            giveUp("the server gives each connection of this user the same session");
        } else if (!isClosed) {
            isHarmless = true;
            connection =
                    services.remote().connect(forward.url(), withRandomSuffix(), RemoteClient.Purpose.RETAINED, this);
        }
    }

    /** False if the bridge's connection may have ended because of this one. */
    boolean wasHarmless() {
        return !hasStarted || isHarmless;
    }

    @Override
    public void connected(boolean hasSession) {
        onLoop(() -> PortCall.call(
                main,
                () -> Objects.requireNonNull(connection).subscribe(RemoteClient.Retained.ALL),
                refusals -> closeWhenQuiet(),
                this::failed));
    }

    private void closeWhenQuiet() {
        hasHeard = false;
        RemoteClient.Connection open = Objects.requireNonNull(connection);
        long bytes = open.receivedBytes();
        after(QUIET_SECONDS, () -> {
            if (hasHeard || unfinished > 0 || open.receivedBytes() - bytes > BYTES_OF_PINGS) {
                closeWhenQuiet();
            } else {
                writes.needsAll = false;
                close();
            }
        });
    }

    @Override
    public void received(Message remote, @Nullable String fault, Runnable done) {
        onLoop(() -> {
            hasHeard = true;
            Message local = fault == null ? bridge.toLocal(remote, Forward.sessionOf(forward.name())) : null;
            if (local != null) {
                writes.shownByServer(local.topic());
            }
            if (!writes.needsAll && remote.qos() != Qos.AT_MOST_ONCE) {
                done.run(); // the session has kept it
            } else if (local != null && inbound.faultOf(local.topic()) == null) {
                unfinished++;
                unread.add(new Found(remote, local, () -> {
                    unfinished--;
                    done.run();
                }));
                compare();
            } else if (writes.needsAll) {
                inbound.received(remote, fault, done);
            } else {
                done.run(); // each reconnect would make another dead letter
            }
        });
    }

    @Override
    public void dropped(String failure) {
        onLoop(() -> {
            if (writes.needsAll) {
                inbound.dropped(failure);
            }
        });
    }

    private void compare() {
        while (lookups < MOST_LOOKUPS && !unread.isEmpty()) {
            Found next = unread.remove();
            lookups++;
            PortCall.call(
                    main,
                    () -> writes.present(next.local.topic()),
                    present -> onLoop(() -> compared(next, present.orElse(null))),
                    this::failed);
        }
    }

    private void compared(Found found, @Nullable Message present) {
        lookups--;
        hasHeard = true;
        if (present != null
                && Arrays.equals(
                        present.payload().bytes(), found.remote.payload().bytes())) {
            writes.remember(found.local);
            found.done.run();
        } else if (present == null ? writes.hasCrossed(found.local) : mayBeOnlyHere(present)) {
            found.done.run(); // the difference has arisen here
        } else if (different.add(found) && different.size() == 1) {
            storeAfterOutbound(1, services.host().millis());
        }
        compare();
    }

    /** Whether it was published here, and the other server gets no copy of it. */
    private boolean mayBeOnlyHere(Message present) {
        ForwardContent content = new ForwardContent(forward);
        return !content.isInbound(present) && !(content.mayCross(present) && content.matches(present));
    }

    /** The value here may be newer, and still wait for the bridge. */
    private void storeAfterOutbound(int count, long comparedAtMillis) {
        after(
                1,
                () -> PortCall.call(
                        main,
                        () -> progress.isDoneUpTo(comparedAtMillis),
                        isDone -> {
                            if (!isDone) {
                                storeAfterOutbound(count, comparedAtMillis);
                            } else if (!isClosed) {
                                store(count);
                            }
                        },
                        this::failed));
    }

    private void store(int count) {
        List<Found> due = List.copyOf(different.subList(0, count));
        different.subList(0, count).clear();
        hasHeard = true;
        for (Found each : due) {
            if (isClosed || written.contains(each.local.topic()) || writes.hasOutbound(each.local.topic())) {
                each.done.run();
            } else {
                inbound.received(each.remote, null, each.done);
                written.remove(each.local.topic()); // it comes only once
            }
        }
        if (!different.isEmpty()) {
            storeAfterOutbound(different.size(), services.host().millis());
        }
    }

    @Override
    public void ended(String reason, boolean blamesMessage) {
        onLoop(() -> giveUp(reason));
    }

    private void failed(Throwable fault) {
        giveUp(GatewayException.plainText(fault));
    }

    private void giveUp(String reason) {
        if (isClosed) {
            return;
        }
        if (writes.needsAll) { // the next connection of the bridge fetches them itself
            isHarmless = false;
            main.interrupt("retained messages were not compared: " + reason);
        } else {
            main.report("retained messages of QoS 0 were not compared: " + reason);
        }
        close();
    }

    void close() {
        if (!isClosed && hasStarted) {
            isClosed = true;
            writes.observe(topic -> {});
            written.clear();
            unread.clear();
            different.clear();
            if (connection != null) {
                connection.close(true);
            }
        }
    }

    private void after(long seconds, Runnable task) {
        Timers.after(main.executor(), Duration.ofSeconds(seconds), () -> onLoop(task));
    }

    private void onLoop(Runnable task) {
        PortCall.execute(main.executor(), () -> {
            if (!isClosed) {
                PortCall.run(task, main);
            }
        });
    }
}
