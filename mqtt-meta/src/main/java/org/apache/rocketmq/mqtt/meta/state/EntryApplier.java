// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.PartitionBookmarks;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.RouteRow.Kind;
import org.apache.rocketmq.mqtt.meta.state.SessionRows.Claimer;
import org.apache.rocketmq.mqtt.meta.state.rows.DutyRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.TimetableKeys;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands of one log entry to a transaction. The result must be the same on all members, so it must not
 * depend on clocks, random numbers or the order of a hash map. Lives as long as the transaction.
 */
final class EntryApplier {

    /** The maximum number of removals that one entry checks. */
    private static final int REMOVALS = 1_000;

    private static final Result NOT_JOINED = new Result.Refused("the sender has no lease");

    private final StateTransaction transaction;
    private final RouteRows routes;
    private final DueWillRows wills;
    private final SessionStateRows states;
    private final SessionRows sessions;
    private final TransitRows transits;
    private final SenderRows senders;
    private final NodeRows nodes;
    private final RetainedRows retained;
    private final CountedThings counted;
    private final PartitionBookmarkRows bookmarks;
    private final HomeRows homes;
    private final ForeignClaims foreign;
    private final TenantRemoval tenants;

    EntryApplier(
            StateTransaction transaction,
            RecentChanges changes,
            ProgressLog progress,
            RecentLateEnds lateEnds,
            ReplacedRetained replaced) {
        this.transaction = transaction;
        routes = new RouteRows(transaction, changes);
        wills = new DueWillRows(transaction);
        ClaimRows claims = new ClaimRows(transaction);
        states = new SessionStateRows(transaction, routes, progress);
        counted = new CountedThings(transaction, new QuotaRows(transaction), claims, states);
        sessions = new SessionRows(transaction, routes, wills, claims, states, counted, lateEnds);
        transits = new TransitRows(transaction, routes, claims, states, sessions);
        senders = new SenderRows(transaction);
        bookmarks = new PartitionBookmarkRows(transaction);
        homes = new HomeRows(transaction, claims, sessions, bookmarks);
        foreign = new ForeignClaims(transaction, sessions);
        nodes = new NodeRows(transaction, sessions, new NodeRemains(transaction, sessions, wills), senders);
        retained = new RetainedRows(transaction, sessions, wills, new RetainedIndex(transaction), replaced);
        tenants = new TenantRemoval(transaction, sessions, retained);
    }

    Reply apply(Entry entry) {
        List<Command> commands = entry.commands();
        Command last = commands.isEmpty() ? null : commands.get(commands.size() - 1);
        if (last instanceof Command.SetClockLag
                || last instanceof Command.Restored
                || last instanceof Command.RefuseGrowth) {
            var _ = apply(last, entry.sender());
            return apply(entry.withoutLast());
        }
        Reply repeated = senders.findReply(entry);
        if (repeated != null) {
            return repeated;
        }
        List<Result> results = new ArrayList<>(commands.size());
        for (Command command : commands) {
            results.add(apply(command, entry.sender()));
        }
        states.finish();
        Reply reply = new Reply(transaction.head.revision, results);
        senders.remember(entry, reply);
        return reply;
    }

    private Result apply(Command command, String sender) {
        return switch (command) {
            case Command.ClaimSession claim -> claim(claim, Claimer.CLIENT, sender);
            case Command.WriteSession write -> sessions.write(write.claim(), write.changes(), List.of());
            case Command.WriteProgress progress -> sessions.write(progress);
            case Command.Subscribe subscribe ->
                sessions.write(subscribe.claim(), subscribe.changes(), subscribe.routes());
            case Command.ReleaseSession release -> sessions.release(release.claim(), release.last());
            case Command.EndSession end -> unless(nodes.refusal(end.node(), sender), () -> sessions.end(end));
            case Command.WillPublished published -> {
                wills.published(published.claim().epoch());
                yield Result.DONE;
            }
            case Command.PutRetained put -> retained.put(put.message());
            case Command.Retain retain -> retain(retain, sender);
            case Command.SaveBookmarks save -> save(save.bookmarks());
            case Command.SaveOfDuty save ->
                unless(
                        nodes.dutyRefusal(save.duty(), new DutyRow(save.node(), save.incarnation())),
                        () -> save(save.bookmarks()));
            case Command.SaveBookmarksIf save ->
                unless(tenants.refusal(save.bookmarks()), () -> saveIf(save.expected(), save.bookmarks()));
            case Command.WriteAccess write -> tenants.write(write);
            case Command.AddRoutes add -> route(add.node(), sender, add.filters(), true);
            case Command.RemoveRoutes remove -> route(remove.node(), sender, remove.filters(), false);
            case Command.JoinNode join -> {
                Result joined = join(join, sender);
                if (joined instanceof Result.Done) {
                    bookmarks.joinedAlone();
                }
                yield joined;
            }
            case Command.JoinGroup join ->
                bookmarks.isAsChecked(join) ? join(join.join(), sender) : PartitionBookmarks.REPLACED;
            case Command.RenewNode renew -> nodes.renew(renew.node(), renew.incarnation());
            case Command.AddFeatures add -> nodes.addFeatures(add);
            case Command.LeaveNode leave -> nodes.leave(leave.node(), leave.incarnation());
            case Command.TakeDuty take -> nodes.takeDuty(take.duty(), new DutyRow(take.node(), take.incarnation()));
            case Command.ReleaseDuty release ->
                nodes.releaseDuty(release.duty(), new DutyRow(release.node(), release.incarnation()));
            case Command.ExpireNodes expire -> expire(expire);
            case Command.ExpireSessions expire ->
                new Result.Expired(nodes.expireSessions(expire.disconnectedBeforeMillis(), expire.most()));
            case Command.OvertakeSession overtake -> claim(overtake.claim(), Claimer.CLIENT_THAT_HAS_WAITED, sender);
            case Command.ClaimForOperator edit -> claim(edit.claim(), Claimer.OPERATOR, sender);
            case Command.ParkSession park -> transits.park(park, true, true);
            case Command.ParkStep step -> transits.park(step.park(), step.isFirst(), step.isLast());
            case Command.UnparkSession unpark ->
                unless(nodes.refusal(unpark.node(), sender), () -> transits.unpark(unpark));
            case Command.AbandonUnpark abandon ->
                unless(nodes.refusal(abandon.node(), sender), () -> transits.abandon(abandon));
            case Command.DelayWill delay -> transits.delayWill(delay);
            case Command.ChangeAbsentSession change -> sessions.changeAbsent(change);
            case Command.DiscardWill discard -> sessions.discardWill(discard.claim());
            case Command.PassWill pass -> sessions.passWill(pass);
            case Command.AddConnections add -> sessions.connections().add(add.connections());
            case Command.RemoveConnections remove -> sessions.connections().remove(remove.epochs());
            case Command.TakeEndedConnections _ -> sessions.connections().takeEnded();
            case Command.AddTimed add ->
                unless(
                        tenants.refusal(add.entry().message().topic().value()),
                        () -> timetable(add.timetable()).add(add.entry(), add.quota()));
            case Command.CancelTimed cancel -> timetable(cancel.timetable()).cancel(cancel.id());
            case Command.BeginTimed begin ->
                unless(
                        nodes.dutyRefusal(begin.timetable(), new DutyRow(begin.node(), begin.incarnation())),
                        () -> timetable(begin.timetable()).begin(begin.ids()));
            case Command.FinishTimed finish -> timetable(finish.timetable()).finish(finish.id());
            case Command.SetClockLag lag -> {
                transaction.setClockLag(lag.millis());
                yield Result.DONE;
            }
            case Command.SummarizeRoutes summarize -> routes.summarize(summarize.group());
            case Command.Restored restored -> {
                if (transaction.restored(restored.backupTerm()) && bookmarks.restored()) {
                    nodes.endAll(); // gateways may still run, with the other partitions
                }
                yield Result.DONE;
            }
            case Command.Reserve reserve -> counted.reserve(reserve);
            case Command.EndReplay end -> counted.endReplay(end);
            case Command.SetQuota set -> {
                Result refusal = nodes.hasFurtherPartitions()
                        ? new Result.Refused(NodeRows.QUOTAS_OR_PARTITIONS)
                        : tenants.refusal(set.user());
                yield refusal == null || set.limit() == null ? counted.set(set) : refusal;
            }
            case Command.ShareRates share ->
                unless(
                        nodes.refusal(share.node(), sender),
                        () -> new RateRows(transaction, counted.quotas()).share(share));
            case Command.RemoveTenant remove ->
                unless(nodes.refusal(remove.node(), sender), () -> tenants.remove(remove));
            case Command.LimitRetained limit -> retained.limit(limit.maxAge());
            case Command.RefuseGrowth _ -> {
                transaction.refusesGrowth = true;
                yield Result.DONE;
            }
            case Command.ExpireRetained _ -> new Result.Expired(retained.deleteTooOld(REMOVALS));
            case Command.Divide divide ->
                // A sweep from before a restore has not seen all rows.
                divide.isSettled() && !nodes.hasJoined(sender) ? NOT_JOINED : homes.divide(divide);
            case Command.ForgetAwaited _ -> nodes.hasJoined(sender) ? homes.forgetAwaited(REMOVALS) : NOT_JOINED;
            case Command.DiscardSession discard -> homes.discard(discard);
            case Command.LocateSession locate -> homes.locate(locate.client());
            case Command.CopySession copy -> homes.copy(copy);
            case Command.DropSession drop -> homes.drop(drop);
            case Command.SettleSession settle -> homes.settle(settle);
            case Command.CopyRetained copy -> {
                Result refusal = bookmarks.refusalOfCopy();
                Result result = refusal == null ? retained.copy(copy.retained()) : refusal;
                yield result instanceof Result.Done ? bookmarks.copied() : result;
            }
            case Command.DropRetained drop -> {
                bookmarks.handedOver(drop.copy());
                yield retained.drop(drop.topic());
            }
            case Command.HoldTaken hold -> foreign.hold(hold);
            case Command.ForgetTaken forget -> foreign.forget(forget.claim());
        };
    }

    private static Result unless(@Nullable Result refusal, Supplier<Result> effect) {
        return refusal == null ? effect.get() : refusal;
    }

    private Result retain(Command.Retain retain, String sender) {
        if (tenants.refusal(retain.message().topic().value()) != null) {
            return Result.DONE; // as if it had been removed with the others
        }
        return unless(refusalOfForeign(retain, sender), () -> retained.put(retain));
    }

    private Result expire(Command.ExpireNodes expire) {
        retained.deleteOldRemovals(REMOVALS);
        retained.deleteExpired(REMOVALS);
        fillIndexes();
        TimetableRows.forgetOld(transaction, REMOVALS);
        foreign.forgetOld(REMOVALS);
        counted.endReservations();
        counted.countOlderClaims();
        return nodes.expire(expire.deadlineMillis());
    }

    private Result join(Command.JoinNode join, String sender) {
        Result joined = nodes.join(join, sender);
        fillIndexes(); // the only step that a new cluster needs
        return joined;
    }

    private void fillIndexes() {
        retained.index().build();
        new FilterOwners(transaction).fill();
    }

    private Result claim(Command.ClaimSession claim, Claimer claimer, String sender) {
        Result refusal = nodes.refusal(claim.node(), sender);
        refusal = refusal == null ? tenants.refusal(claim.client().value()) : refusal;
        Result instead = refusal == null ? homes.beforeClaim(claim.client()) : refusal;
        return instead == null
                ? sessions.claim(claim, claimer, nodes.supports(claim.node(), Feature.SENT_AHEAD))
                : instead;
    }

    /** Only the partition of a claim knows whether it is live. Here the lease of its node and later claims count. */
    private @Nullable Result refusalOfForeign(Command.Retain retain, String sender) {
        Claim claim = retain.claim();
        if (claim == null || !transaction.head.division.isForeign(claim)) {
            return null;
        }
        Result refusal = nodes.refusal(retain.node(), sender);
        if (refusal != null || !(retain.origin() instanceof Origin.Published)) {
            return refusal;
        }
        Result fenced = foreign.admit(claim);
        return fenced != null && retained.outlastsClaim(retain) ? null : fenced;
    }

    private TimetableRows timetable(String name) {
        return new TimetableRows(transaction, new TimetableKeys(name));
    }

    private Result save(Map<String, Long> bookmarks) {
        bookmarks.forEach((name, value) -> {
            if (value < 0) {
                transaction.delete(Table.BOOKMARKS, Keys.of(name));
                counted.bookmarkDeleted(name);
            } else {
                transaction.put(Table.BOOKMARKS, Keys.of(name), value);
            }
        });
        return Result.DONE;
    }

    private Result saveIf(Map<String, Long> expected, Map<String, Long> bookmarks) {
        boolean isAsExpected = expected.entrySet().stream().allMatch(each -> {
            Long value = transaction.get(Table.BOOKMARKS, Keys.of(each.getKey()));
            return each.getValue() < 0 ? value == null : each.getValue().equals(value);
        });
        if (isAsExpected) {
            save(bookmarks);
        }
        return new Result.Compared(isAsExpected);
    }

    private Result route(String node, String sender, List<TopicFilter> filters, boolean isAdded) {
        Result refusal = nodes.refusal(node, sender);
        if (refusal != null) {
            return refusal;
        }
        for (TopicFilter filter : filters) {
            routes.set(new RouteRow(Kind.FILTER, filter.value(), node, isAdded));
        }
        return Result.DONE;
    }
}
