// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.compat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.store.RouteCopy;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;

/**
 * Stands between the stores, which build commands and queries of the present format, and members that may have an
 * earlier release. It translates what they could not read, or answers in their place. Safe for any thread.
 */
public final class EarlierMembers {
    /** Release 9dc8cae3 can only delay the will of a live claim. The release or the client's next claim deletes it. */
    private static final long FOREVER_MILLIS = Long.MAX_VALUE / 2;

    private final Nodes nodes;

    /** Stays true: a cluster whose leases have all ended may name no features, but still has its rows. */
    private volatile boolean hasAccessRows;

    public EarlierMembers(Nodes nodes) {
        this.nodes = nodes;
    }

    /** To be called for each new state of the cluster. */
    public void clusterChanged() {
        if (hasFormat4()) {
            hasAccessRows = true;
        }
    }

    /** The result of a command that must not be sent; null for the others. */
    public @Nullable Result resultInPlaceOf(Command command) {
        return switch (command) {
            case Command.WriteAccess _ ->
                // gateways of an earlier release would not obey it
                hasAccessRows ? null : refused("");
            case Command.PassWill _ -> hasFormat5() ? null : Result.DONE;
            case Command.SetQuota _ -> hasFormat4() ? null : refused("quotas are ");
            case Command.LimitRetained _, Command.SummarizeRoutes _ -> hasFormat4() ? null : refused("");
            case Command.DelayWill _, Command.DiscardWill _ -> canPark() ? null : Result.DONE;
            case Command.ParkSession _, Command.UnparkSession _, Command.AbandonUnpark _ ->
                canPark() ? null : refused("parking: ");
            case Command.AddTimed _, Command.CancelTimed _, Command.BeginTimed _, Command.FinishTimed _ ->
                nodes.allSupport(Feature.TIMETABLES) ? null : refused("");
            default -> null;
        };
    }

    private static Result refused(String what) {
        return new Result.Refused(what + Feature.NOT_YET);
    }

    /** The command without the parts that a member may not know. */
    public Command translate(Command command) {
        if (command instanceof Command.Retain put && !hasFormat5()) {
            return new Command.Retain(put.node(), put.message(), put.atMillis(), put.origin(), put.numbered());
        } else if (hasFormat4()) {
            return command;
        } else if (command instanceof Command.ClaimSession claim) {
            return withoutHolder(claim);
        } else if (command instanceof Command.OvertakeSession overtake) {
            return new Command.OvertakeSession(withoutHolder(overtake.claim()));
        } else if (command instanceof Command.DiscardWill discard) {
            return new Command.DelayWill(discard.claim(), FOREVER_MILLIS);
        } else if (command instanceof Command.AddTimed add) {
            return new Command.AddTimed(add.timetable(), add.entry().withoutAuthor(), add.quota());
        }
        return command;
    }

    private static Command.ClaimSession withoutHolder(Command.ClaimSession claim) {
        return new Command.ClaimSession(
                claim.client(), claim.node(), claim.clean(), claim.will(), claim.positions(), claim.expirySeconds());
    }

    /** Asks the members. A table that they may not know yet is empty. */
    public CompletionStage<Answer> ask(Query query, Function<Query, CompletionStage<Answer>> members) {
        if (query instanceof Query.FindRetained find && !hasFormat5()) {
            return members.apply(new Query.FindRetained(
                    find.filter(), find.after(), find.maxBytes(), find.numbered(), find.hasProperties()));
        } else if (query instanceof Query.ReadAccessLog read && !hasAccessRows) {
            return readAccessLog(read, members);
        }
        Answer empty = answerInPlaceOf(query);
        return empty == null ? members.apply(query) : CompletableFuture.completedStage(empty);
    }

    private @Nullable Answer answerInPlaceOf(Query query) {
        return switch (query) {
            case Query.FindAccess _, Query.ListAccess _ -> hasAccessRows ? null : new Answer.AccessPage(List.of());
            case Query.ListQuotas _ -> hasFormat4() ? null : new Answer.QuotaPage(new Quotas.Page(List.of(), null));
            case Query.QuotaRefusals _ -> hasFormat4() ? null : new Answer.QuotaRefusals(List.of());
            case Query.FindTimed _, Query.ListTimed _ ->
                nodes.allSupport(Feature.TIMETABLES) ? null : new Answer.TimedPage(Timetable.Page.EMPTY);
            default -> null;
        };
    }

    /** The others may finish the upgrade, and write, while this gateway is cut off. */
    private CompletionStage<Answer> readAccessLog(
            Query.ReadAccessLog read, Function<Query, CompletionStage<Answer>> members) {
        Query state = new Query.RouteChanges(nodes.self(), RouteCopy.NO_RUN, -1, 1, null, -1, true);
        return members.apply(state).thenCompose(answer -> {
            ClusterState cluster = ((Answer.RouteDelta) answer).clusterState();
            if (cluster == null || !cluster.features().contains(Feature.FLEETS.name())) {
                return CompletableFuture.completedStage(
                        new Answer.AccessLog(new AccessStore.Log(read.after() == 0 ? List.of() : null, 0, 0)));
            }
            hasAccessRows = true;
            return members.apply(read);
        });
    }

    public boolean canPark() {
        return nodes.allSupport(Feature.PLANNED_RESTARTS);
    }

    public boolean addsRoutesWithSession() {
        return nodes.allSupport(Feature.ROUTES_WITH_SESSION);
    }

    public boolean hasFormat4() {
        return nodes.allSupport(Feature.FLEETS);
    }

    public boolean hasFormat5() {
        return nodes.allSupport(Feature.FORMAT_5);
    }
}
