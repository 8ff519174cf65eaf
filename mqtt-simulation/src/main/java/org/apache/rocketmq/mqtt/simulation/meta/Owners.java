// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Result;

/** Derives the owner of each session, group and duty from the committed commands, and finds writes of others. */
final class Owners {

    private record Lease(String node, long incarnation) {}

    private final int group;
    private final BiConsumer<String, String> failures;
    private final Map<ClientId, Claim> claims = new HashMap<>();
    private final Map<String, Lease> duties = new HashMap<>();

    private long epoch;

    /** @param failures receives the kind and the text of each violation */
    Owners(int group, BiConsumer<String, String> failures) {
        this.group = group;
        this.failures = failures;
    }

    /** @param cluster the state after the entry of the command */
    void check(Command command, Result result, ClusterState cluster) {
        if (result instanceof Result.Claimed claimed) {
            claimed(claimed.outcome().claim());
        } else if (result instanceof Result.ClaimedInParts claimed) {
            claimed(claimed.outcome().claim());
        } else if (result instanceof Result.Retained retained && retained.revision() != 0) {
            numbered(retained.revision());
        }
        if (!(result instanceof Result.Refused)
                && !(isOwnerOfSession(command, result) && isOwnerOfDuty(command, cluster))) {
            failures.accept("two_owners", command + " was accepted, but is not of the owner");
        }
    }

    private void claimed(Claim claim) {
        numbered(claim.epoch());
        claims.put(claim.client(), claim);
    }

    private void numbered(long next) {
        if (next <= epoch) {
            failures.accept("epoch_fell", "epoch " + next + " follows " + epoch);
        }
        epoch = next;
    }

    private boolean isOwnerOfSession(Command command, Result result) {
        if (command instanceof Command.WriteSession write) {
            return isLatest(write.claim());
        } else if (command instanceof Command.WriteProgress progress) {
            List<Integer> refused = result instanceof Result.NotWritten not ? not.indexes() : List.of();
            return IntStream.range(0, progress.writes().size())
                    .allMatch(i -> refused.contains(i)
                            || isLatest(progress.writes().get(i).claim()));
        } else if (command instanceof Command.Subscribe subscribe) {
            return isLatest(subscribe.claim());
        } else if (command instanceof Command.ParkSession park) {
            return isLatest(park.claim());
        } else if (command instanceof Command.Retain retain && retain.origin() instanceof Origin.Published published) {
            return result instanceof Result.Elsewhere
                    || (retain.precedence() != null && retain.precedence().rule() == Precedence.Rule.AT_MOST_ONCE)
                    || Homes.ofEpoch(published.claim().epoch()) != group
                    || isLatest(published.claim());
        } else if (command instanceof Command.ReleaseSession release) {
            claims.remove(release.claim().client(), release.claim());
        } else if (command instanceof Command.EndSession end) {
            claims.remove(end.claim().client(), end.claim());
        }
        return true;
    }

    private boolean isLatest(Claim claim) {
        return claim.equals(claims.get(claim.client()));
    }

    private boolean isOwnerOfDuty(Command command, ClusterState cluster) {
        if (command instanceof Command.TakeDuty take) {
            Lease taker = new Lease(take.node(), take.incarnation());
            Lease before = duties.put(take.duty(), taker);
            return before == null || before.equals(taker) || !cluster.lives(before.node, before.incarnation);
        } else if (command instanceof Command.SaveOfDuty save) {
            return new Lease(save.node(), save.incarnation()).equals(duties.get(save.duty()));
        } else if (command instanceof Command.BeginTimed begin) {
            return new Lease(begin.node(), begin.incarnation()).equals(duties.get(begin.timetable()));
        } else if (command instanceof Command.ReleaseDuty release) {
            duties.remove(release.duty(), new Lease(release.node(), release.incarnation()));
        }
        return true;
    }
}
