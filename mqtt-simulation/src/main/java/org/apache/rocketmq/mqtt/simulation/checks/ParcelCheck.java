// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.BROKER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_PAUSED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.INDEX_LAG;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.META_CUT;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Parcel;
import org.apache.rocketmq.mqtt.simulation.history.Parcel.Arrival;
import org.apache.rocketmq.mqtt.simulation.history.Parcel.Change;
import org.apache.rocketmq.mqtt.simulation.history.Request;

/** A {@link Parcel} reaches exactly one destination, which its bindings allow, and none without a commit. */
record ParcelCheck(History history, Excuses excuses, Verdict verdict) {
    void run() {
        for (Parcel parcel : history.parcels) {
            if (parcel.sent == NEVER) {
                verdict.check("parcel-rolled-back", parcel.arrivals.isEmpty(), () -> parcel + " " + parcel.arrivals);
                continue;
            }
            if (parcel.confirmed != NEVER) {
                verdict.await(
                        "parcel-lost",
                        !parcel.arrivals.isEmpty(),
                        () -> Excuse.BROKER_LOST_MESSAGE
                                .when(parcel.destroyed)
                                .or(() -> changeMissed(parcel, parcel.confirmed)),
                        () -> parcel + " was confirmed, but neither delivered nor returned");
            }
            if (!parcel.arrivals.isEmpty()) {
                Arrival first = parcel.arrivals.get(0);
                verdict.check(
                        "parcel-misrouted",
                        isAllowed(parcel, first),
                        () -> changeMissed(parcel, routedBy(parcel, first)),
                        () -> parcel + " " + first + ", against its bindings");
            }
            for (int i = 1; i < parcel.arrivals.size(); i++) {
                checkRepeat(parcel, parcel.arrivals.get(i - 1), parcel.arrivals.get(i));
            }
        }
    }

    private static long routedBy(Parcel parcel, Arrival first) {
        return parcel.way == Parcel.Way.DEAD_LETTER ? first.at() : Math.min(parcel.confirmed, first.at());
    }

    private boolean isAllowed(Parcel parcel, Arrival arrival) {
        long to = routedBy(parcel, arrival);
        return arrival.isBound()
                ? parcel.way.needs.stream().allMatch(part -> mayBe(part, true, parcel.sent, to))
                : parcel.way.needs.stream().anyMatch(part -> mayBe(part, false, parcel.sent, to));
    }

    /** Whether a part may have been present, or absent, at some moment. A change without an answer can happen at any time. */
    private boolean mayBe(Parcel.Part part, boolean isPresent, long from, long to) {
        List<Change> changes = history.bindingChanges.stream()
                .filter(each -> each.part() == part)
                .toList();
        long lastFinishedSent = changes.stream()
                .filter(each -> each.request().answered < from)
                .mapToLong(each -> each.request().sent)
                .max()
                .orElse(-1);
        return (!isPresent && lastFinishedSent < 0)
                || changes.stream()
                        .anyMatch(each -> each.adds() == isPresent
                                && each.request().sent < to
                                && each.request().answered > lastFinishedSent);
    }

    /** See "Changes of bindings" in docs/guides/amqp.md. */
    private Optional<Excuse> changeMissed(Parcel parcel, long to) {
        boolean isDeadLetter = parcel.way == Parcel.Way.DEAD_LETTER;
        int gateway = isDeadLetter ? ANY : parcel.connection.gateway;
        long end = isDeadLetter ? to + Checks.PROMPT : to;
        return Excuse.NO_METADATA
                .when(faults().hit(gateway, parcel.sent, end, META_CUT, GATEWAY_PAUSED))
                .or(() -> Excuse.BROKER_AWAY.when(history.bindingChanges.stream()
                        .filter(each -> parcel.way.needs.contains(each.part()) && !each.adds())
                        .map(Change::request)
                        .anyMatch(each -> each.answered > parcel.sent && mayEndEarly(each, parcel.sent, end))));
    }

    /** Whether the holder of the queue may not have heard from a broker between a message and a removal. */
    private boolean mayEndEarly(Request removal, long from, long to) {
        long end = Math.min(removal.answered, history.now());
        return history.holdersOf(Parcel.MAIN, removal.sent, end).stream()
                .anyMatch(holder -> faults().hit(holder, from, to + SECOND, BROKER_FAILED)
                        && faults().hit(holder, removal.sent, end, BROKER_FAILED));
    }

    private void checkRepeat(Parcel parcel, Arrival first, Arrival second) {
        verdict.check(
                "parcel-in-both",
                first.destination().equals(second.destination()),
                () -> parcel.way == Parcel.Way.DEAD_LETTER ? storedTwice(parcel, second) : Optional.empty(),
                () -> parcel + " " + second + ", although it " + first);
        verdict.check(
                "parcel-repeated",
                second.isRedelivered() && first.connection().ended < second.at(),
                () -> storedTwice(parcel, second)
                        .or(() -> Excuse.GATEWAY_AWAY.when(faults().hitCluster(parcel.sent, second.at())))
                        .or(() -> Excuse.PATH_BROKEN.when(faults().hitPath(first.connection(), first.at(), second.at())
                                || wasHeldUp(second, first))),
                () -> parcel + " " + second + ", although it " + first);
    }

    /**
     * The gateway sent the parcel into a broken path, closed that connection, and gave the parcel to another consumer
     * with {@code redelivered}. When the path healed, the earlier copy arrived too.
     */
    private boolean wasHeldUp(Arrival late, Arrival repeat) {
        return repeat.isRedelivered()
                && late.connection() != repeat.connection()
                && late.connection().opened < repeat.at()
                && late.connection().ended <= late.at() + SECOND
                && faults().hitPath(late.connection(), repeat.at(), repeat.at());
    }

    private Optional<Excuse> storedTwice(Parcel parcel, Arrival second) {
        return Excuse.BROKER_LOST_MESSAGE
                .when(parcel.destroyed)
                .or(() -> Excuse.SEND_REPEATED.when(
                        faults().hit(ANY, parcel.sent, parcel.arrivals.get(0).at(), BROKER_FAILED, INDEX_LAG)))
                .or(() -> Excuse.GATEWAY_SUSPENDED.when(faults().hit(ANY, parcel.sent, second.at(), GATEWAY_PAUSED)));
    }

    private Disturbances faults() {
        return excuses.causes().faults();
    }
}
