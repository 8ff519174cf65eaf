// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.jspecify.annotations.Nullable;

/** Keeps a client connected, and holds its actions while it is not. After a lost connection it tries the next address. */
abstract class Client<L extends Link<?>> {
    private record Waiting<L>(Consumer<L> action, boolean needsConnAck) {}

    final Environment environment;
    final Profile profile;
    final Acknowledgements acknowledgements = new Acknowledgements();
    private final Queue<Waiting<L>> waiting = new ArrayDeque<>();
    private @Nullable L link;
    private int address;
    private int failures;

    Client(Environment environment, Profile profile) {
        this.environment = environment;
        this.profile = profile;
        this.address = profile.home();
    }

    abstract L open(int choice);
    /** Drops the state of the connection that has ended. */
    abstract void ended(L old);

    /** The client is about to leave a connection. */
    void leaving(L current, Action.Leave leave) {}

    abstract void publish(Content content);

    abstract void subscribe(String filter, int qos, Runnable onGranted);

    /** Does nothing while the client has a connection or is opening one. */
    final void connect() {
        if (link == null) {
            link = open(address);
        }
    }

    final void whenReady(Consumer<L> action) {
        waiting.add(new Waiting<>(action, false));
        proceed();
    }

    final void proceed() {
        while (link != null
                && link.isReady()
                && !waiting.isEmpty()
                && (link.connection.accepted != NEVER || !waiting.element().needsConnAck())) {
            waiting.remove().action().accept(link);
        }
    }

    final void lost() {
        failures = Objects.requireNonNull(link).connection.accepted == NEVER ? failures + 1 : 0;
        reconnect(50 << Math.min(failures, 5), 1);
    }

    final void leave(Action.Leave leave) {
        Consumer<L> action = current -> {
            if (environment.history().calm == NEVER) {
                leaving(current, leave);
                current.leave(leave.how());
                reconnect(leave.awayMillis(), leave.move());
            }
        };
        // A sensor sends all packets from CONNECT to DISCONNECT at once, and then sleeps.
        boolean isSensor =
                !profile.isPersistent() && leave.how() == Connection.End.DISCONNECTED && leave.awayMillis() > 1_000;
        waiting.add(new Waiting<>(action, !isSensor));
        proceed();
    }

    private void reconnect(int afterMillis, int move) {
        ended(Objects.requireNonNull(link));
        link = null;
        address += move;
        acknowledgements.clear();
        environment.after(afterMillis, this::connect);
    }

    final void stall(Action.Stall stall) {
        L current = link;
        long now = environment.now();
        if (current == null
                || !current.isReady()
                || current.connection.accepted == NEVER
                || current.connection.isStalled(now, now)) {
            return;
        }
        boolean reads =
                stall.way() == Action.Stall.Way.SKIPS_A_MESSAGE || stall.way() == Action.Stall.Way.DOES_NOT_ACKNOWLEDGE;
        if (reads) {
            acknowledgements.hold(stall.way() == Action.Stall.Way.SKIPS_A_MESSAGE);
        } else {
            current.stopReading(stall.way() == Action.Stall.Way.IS_SILENT);
        }
        // The client needs a moment to read what has piled up.
        current.connection.stalls.add(
                new Connection.Stall(now, now + TimeUnit.MILLISECONDS.toNanos(stall.millis() + 100L), reads));
        environment.after(stall.millis(), () -> {
            if (current.connection.end == null) {
                current.resume();
                acknowledgements.release();
                proceed();
            }
        });
    }
}
