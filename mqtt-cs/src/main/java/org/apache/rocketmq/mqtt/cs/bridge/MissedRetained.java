// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.Bridge;
import org.apache.rocketmq.mqtt.common.internal.Forward;
import org.apache.rocketmq.mqtt.common.internal.ForwardTarget;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the retained messages of QoS 0 after a reconnect, because a session does not keep them, and stores those that
 * differ here. It has a connection of its own: on that of the bridge, they would look like new messages. Event loop only;
 * the methods of the listener hand over. Ends with the bridge's connection, or when no further message comes.
 */
final class MissedRetained implements RemoteClient.Listener {
    private static final int MOST_LOOKUPS = 64;
    private static final int MOST_WRITTEN = 100_000;
    /** MQTT does not mark the last retained message. */
    private static final long QUIET_SECONDS = 10;

    private final BridgeServices services;
    private final Forward forward;
    private final Bridge bridge;
    private final InboundMessages inbound;
    private final InboundMessages.Owner main;
    private final RetainedWrites writes;
    private final ForwardTarget.Progress progress;
    private final Deque<Found> unread = new ArrayDeque<>();
    private final List<Found> different = new ArrayList<>();
    /** A message for these topics has crossed meanwhile, and is newer than the one that is found. */
    private final Set<TopicName> written = new HashSet<>();

    private RemoteClient.@Nullable Connection connection;
    private int lookups;
    private boolean hasHeard;
    private boolean hasOwnSession;
    private boolean isClosed;

    private record Found(Message remote, TopicName topic, Runnable done) {}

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
        String suffix = HexFormat.of().toHexDigits(services.host().random().nextInt());
        connection = services.remote()
                .connect(
                        forward.url(),
                        bridge.withClientId(new ClientId(bridge.clientId() + "-" + suffix)),
                        RemoteClient.Purpose.RETAINED,
                        this);
    }

    /** False if the server may have ended the bridge's connection in favour of this one. */
    boolean wasHarmless() {
        return connection == null || hasOwnSession;
    }

    @Override
    public void connected(boolean hasSession) {
        onLoop(() -> {
            if (hasSession) {
                giveUp("the server gives each connection of this user the same session");
                return;
            }
            hasOwnSession = true;
            PortCall.call(
                    main, Objects.requireNonNull(connection)::subscribe, refusals -> closeWhenQuiet(), this::failed);
        });
    }

    private void closeWhenQuiet() {
        hasHeard = false;
        after(QUIET_SECONDS, () -> {
            if (hasHeard || lookups > 0 || !different.isEmpty()) {
                closeWhenQuiet();
            } else {
                close();
            }
        });
    }

    @Override
    public void received(Message remote, @Nullable String fault, Runnable done) {
        onLoop(() -> {
            hasHeard = true;
            Message local = fault == null ? bridge.toLocal(remote, Forward.sessionOf(forward.name())) : null;
            if (local == null || inbound.faultOf(local.topic()) != null) {
                done.run(); // each reconnect would make another dead letter
            } else {
                unread.add(new Found(remote, local.topic(), done));
                compare();
            }
        });
    }

    private void compare() {
        while (lookups < MOST_LOOKUPS && !unread.isEmpty()) {
            Found next = unread.remove();
            lookups++;
            PortCall.call(
                    main,
                    () -> writes.present(next.topic),
                    present -> onLoop(() -> compared(next, present.orElse(null))),
                    this::failed);
        }
    }

    private void compared(Found found, @Nullable Message present) {
        lookups--;
        hasHeard = true;
        if (present != null && present.payload().equals(found.remote.payload())) {
            found.done.run();
        } else if (different.add(found) && different.size() == 1) {
            storeAfterOutbound(1, services.host().millis());
        }
        compare();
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
            if (isClosed || written.contains(each.topic) || writes.hasOutbound(each.topic)) {
                each.done.run();
            } else {
                inbound.received(each.remote, null, each.done);
                written.remove(each.topic); // it comes only once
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
        if (!isClosed) {
            main.report("retained messages of QoS 0 were not compared: " + reason);
            close();
        }
    }

    void close() {
        if (!isClosed && connection != null) {
            isClosed = true;
            writes.observe(topic -> {});
            written.clear();
            unread.clear();
            different.clear();
            connection.close(hasOwnSession);
        }
    }

    private void after(long seconds, Runnable task) {
        Future<?> unused = main.executor().schedule(() -> onLoop(task), seconds, TimeUnit.SECONDS);
    }

    private void onLoop(Runnable task) {
        PortCall.execute(main.executor(), () -> {
            if (!isClosed) {
                PortCall.run(task, main);
            }
        });
    }
}
