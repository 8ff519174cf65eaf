// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.ClaimRow;
import org.apache.rocketmq.mqtt.meta.state.rows.SessionRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Transit;
import org.jspecify.annotations.Nullable;

/** Parks, unparks and drains claims in a transaction. A new route is always added before the old one is removed. */
record TransitRows(
        StateTransaction transaction,
        RouteRows routes,
        ClaimRows claims,
        SessionStateRows states,
        SessionRows sessions) {

    Result park(Command.ParkSession command, boolean isFirst, boolean isLast) {
        Claim claim = command.claim();
        ClaimRow row = claims.live(claim);
        if (row == null) {
            return parked(claim, command.seal()) != null
                    ? Result.DONE
                    : new Result.Refused(claim + " is fenced (expected: the client's latest claim, not released)");
        }
        ClientId client = claim.client();
        String node = Objects.requireNonNull(row.node());
        if (row.clean() && isFirst) {
            states.deleteIfPresent(client);
            states.create(client, SessionState.EMPTY);
        }
        states.change(client, command.last());
        if (!isLast) {
            return Result.DONE;
        }
        Transit parked = new Transit.Parked(node, command.seal(), transaction.nowMillis + command.patienceMillis());
        claims.put(client, row.ended(transaction.nowMillis, row.expirySeconds()).with(parked));
        routes.setClient(client, node, false);
        return Result.DONE;
    }

    Result unpark(Command.UnparkSession command) {
        ClaimRow row = parked(command.parked(), command.seal());
        if (row == null) {
            return new Result.Compared(false);
        }
        ClientId client = command.parked().client();
        SessionRow stored = states.get(client);
        routes.setClient(client, command.node(), true);
        // The node has yet to read the parts, and to add its own routes. They stay until the claim ends or is parked.
        if (row.clean() && !stored.hasParts()) {
            states.delete(client);
        }
        long epoch = transaction.head.nextEpoch();
        Transit arrived = new Transit.Arrived(transaction.nowMillis, command.attempt());
        claims.deleteKeys(client, row);
        claims.put(
                client,
                new ClaimRow(
                        epoch,
                        row.clean(),
                        0,
                        command.node(),
                        row.will(),
                        row.expirySeconds(),
                        arrived,
                        row.epochOfConnect(),
                        row.holder()));
        Claimed claimed = new Claimed(new Claim(client, epoch), true, stored.state(), null, null, 0);
        return !row.clean() && !stored.hasParts() && transaction.head.uses(Feature.FORMAT_5)
                ? sessions.withRoutes(claimed, List.of(), command.node())
                : Result.ofClaim(claimed, stored.parts());
    }

    Result abandon(Command.AbandonUnpark command) {
        ClaimRow row = claims.latest(command.client());
        if (row != null
                && command.node().equals(row.node())
                && row.transit() instanceof Transit.Arrived arrived
                && arrived.attempt() == command.attempt()) {
            var _ = sessions.endWithWill(command.client(), row, List.of(), command.node(), true);
        }
        return Result.DONE;
    }

    Result delayWill(Command.DelayWill command) {
        ClaimRow row = claims.live(command.claim());
        if (row != null && command.millis() > 0) {
            // A rolling restart elects a leader while the will waits, so the time is converted now.
            long since =
                    transaction.head.uses(Feature.FORMAT_5) ? transaction.systemMillisOf(transaction.nowMillis) : 0;
            claims.put(command.claim().client(), row.with(new Transit.Drained(command.millis(), since)));
        }
        return Result.DONE;
    }

    private @Nullable ClaimRow parked(Claim claim, Payload seal) {
        ClaimRow row = claims.latest(claim.client());
        boolean fits = row != null
                && row.epoch() == claim.epoch()
                && row.transit() instanceof Transit.Parked parked
                && Arrays.equals(parked.seal().bytes(), seal.bytes());
        return fits ? row : null;
    }
}
