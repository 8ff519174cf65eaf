// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
            case Command.EndSession end -> {
                Result refusal = nodes.refusal(end.node(), sender);
                yield refusal == null ? sessions.end(end) : refusal;
            }
            case Command.WillPublished published -> {
                wills.published(published.claim().epoch());
                yield Result.DONE;
            }
            case Command.PutRetained put -> retained.put(put.message());
            case Command.Retain retain -> {
                if (tenants.refusal(retain.message().topic().value()) != null) {
                    yield Result.DONE; // as if it had been removed with the others
                }
                Result refusal = refusalOfForeign(retain, sender);
                yield refusal == null ? retained.put(retain) : refusal;
            }
            case Command.SaveBookmarks save -> save(save.bookmarks());
            case Command.SaveOfDuty save -> {
                Result refusal = nodes.dutyRefusal(save.duty(), new DutyRow(save.node(), save.incarnation()));
                yield refusal == null ? save(save.bookmarks()) : refusal;
            }
            case Command.SaveBookmarksIf save -> {
                Result refusal = tenants.refusal(save.bookmarks());
                yield refusal == null ? saveIf(save.expected(), save.bookmarks()) : refusal;
            }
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
            case Command.ExpireNodes expire -> {
                retained.deleteOldRemovals(REMOVALS);
                retained.deleteExpired(REMOVALS);
                fillIndexes();
                TimetableRows.forgetOld(transaction, REMOVALS);
                foreign.forgetOld(REMOVALS);
                counted.endReservations();
                counted.countOlderClaims();
                yield nodes.expire(expire.deadlineMillis());
            }
            case Command.ExpireSessions expire ->
                new Result.Expired(nodes.expireSessions(expire.disconnectedBeforeMillis(), expire.most()));
            default -> applyToTransit(command, sender);
        };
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

    private Result applyToTransit(Command command, String sender) {
        return switch (command) {
            case Command.OvertakeSession overtake -> claim(overtake.claim(), Claimer.CLIENT_THAT_HAS_WAITED, sender);
            case Command.ClaimForOperator edit -> claim(edit.claim(), Claimer.OPERATOR, sender);
            case Command.ParkSession park -> transits.park(park, true, true);
            case Command.ParkStep step -> transits.park(step.park(), step.isFirst(), step.isLast());
            case Command.UnparkSession unpark -> {
                Result refusal = nodes.refusal(unpark.node(), sender);
                yield refusal == null ? transits.unpark(unpark) : refusal;
            }
            case Command.AbandonUnpark abandon -> {
                Result refusal = nodes.refusal(abandon.node(), sender);
                yield refusal == null ? transits.abandon(abandon) : refusal;
            }
            case Command.DelayWill delay -> transits.delayWill(delay);
            case Command.ChangeAbsentSession change -> sessions.changeAbsent(change);
            case Command.DiscardWill discard -> sessions.discardWill(discard.claim());
            case Command.PassWill pass -> sessions.passWill(pass);
            default -> applyToConnections(command, sender);
        };
    }

    private Result applyToConnections(Command command, String sender) {
        return switch (command) {
            case Command.AddConnections add -> sessions.connections().add(add.connections());
            case Command.RemoveConnections remove -> sessions.connections().remove(remove.epochs());
            case Command.TakeEndedConnections _ -> sessions.connections().takeEnded();
            default -> applyToTimetable(command, sender);
        };
    }

    private Result applyToTimetable(Command command, String sender) {
        return switch (command) {
            case Command.AddTimed add -> {
                Result refusal = tenants.refusal(add.entry().message().topic().value());
                yield refusal == null ? timetable(add.timetable()).add(add.entry(), add.quota()) : refusal;
            }
            case Command.CancelTimed cancel -> timetable(cancel.timetable()).cancel(cancel.id());
            case Command.BeginTimed begin -> {
                Result refusal = nodes.dutyRefusal(begin.timetable(), new DutyRow(begin.node(), begin.incarnation()));
                yield refusal == null ? timetable(begin.timetable()).begin(begin.ids()) : refusal;
            }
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
            default -> applyToLimits(command, sender);
        };
    }

    private Result applyToLimits(Command command, String sender) {
        return switch (command) {
            case Command.Reserve reserve -> counted.reserve(reserve);
            case Command.EndReplay end -> counted.endReplay(end);
            case Command.SetQuota set -> {
                Result refusal = nodes.hasFurtherPartitions()
                        ? new Result.Refused(NodeRows.QUOTAS_OR_PARTITIONS)
                        : tenants.refusal(set.user());
                yield refusal == null || set.limit() == null ? counted.set(set) : refusal;
            }
            case Command.ShareRates share -> {
                Result refusal = nodes.refusal(share.node(), sender);
                yield refusal == null ? new RateRows(transaction, counted.quotas()).share(share) : refusal;
            }
            case Command.RemoveTenant remove -> {
                Result refusal = nodes.refusal(remove.node(), sender);
                yield refusal == null ? tenants.remove(remove) : refusal;
            }
            case Command.LimitRetained limit -> retained.limit(limit.maxAge());
            case Command.RefuseGrowth _ -> {
                transaction.refusesGrowth = true;
                yield Result.DONE;
            }
            case Command.ExpireRetained _ -> new Result.Expired(retained.deleteTooOld(REMOVALS));
            default -> applyToPartitions(command, sender);
        };
    }

    private Result applyToPartitions(Command command, String sender) {
        return switch (command) {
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
            default -> throw new IllegalArgumentException("command without a meaning: " + command);
        };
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
