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
            Result unused = apply(last, entry.sender());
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
        if (command instanceof Command.ClaimSession claim) {
            return claim(claim, Claimer.CLIENT, sender);
        } else if (command instanceof Command.WriteSession write) {
            return sessions.write(write.claim(), write.changes(), List.of());
        } else if (command instanceof Command.WriteProgress progress) {
            return sessions.write(progress);
        } else if (command instanceof Command.Subscribe subscribe) {
            return sessions.write(subscribe.claim(), subscribe.changes(), subscribe.routes());
        } else if (command instanceof Command.ReleaseSession release) {
            return sessions.release(release.claim(), release.last());
        } else if (command instanceof Command.EndSession end) {
            Result refusal = nodes.refusal(end.node(), sender);
            return refusal == null ? sessions.end(end) : refusal;
        } else if (command instanceof Command.WillPublished published) {
            wills.published(published.claim().epoch());
            return Result.DONE;
        } else if (command instanceof Command.PutRetained put) {
            return retained.put(put.message());
        } else if (command instanceof Command.Retain retain) {
            if (tenants.refusal(retain.message().topic().value()) != null) {
                return Result.DONE; // as if it had been removed with the others
            }
            Result refusal = refusalOfForeign(retain, sender);
            return refusal == null ? retained.put(retain) : refusal;
        } else if (command instanceof Command.SaveBookmarks save) {
            return save(save.bookmarks());
        } else if (command instanceof Command.SaveOfDuty save) {
            Result refusal = nodes.dutyRefusal(save.duty(), new DutyRow(save.node(), save.incarnation()));
            return refusal == null ? save(save.bookmarks()) : refusal;
        } else if (command instanceof Command.SaveBookmarksIf save) {
            Result refusal = tenants.refusal(save.bookmarks());
            return refusal == null ? saveIf(save.expected(), save.bookmarks()) : refusal;
        } else if (command instanceof Command.WriteAccess write) {
            return tenants.write(write);
        } else if (command instanceof Command.AddRoutes add) {
            return route(add.node(), sender, add.filters(), true);
        } else if (command instanceof Command.RemoveRoutes remove) {
            return route(remove.node(), sender, remove.filters(), false);
        } else if (command instanceof Command.JoinNode join) {
            Result joined = join(join, sender);
            if (joined instanceof Result.Done) {
                bookmarks.joinedAlone();
            }
            return joined;
        } else if (command instanceof Command.JoinGroup join) {
            return bookmarks.isAsChecked(join) ? join(join.join(), sender) : PartitionBookmarks.REPLACED;
        } else if (command instanceof Command.RenewNode renew) {
            return nodes.renew(renew.node(), renew.incarnation());
        } else if (command instanceof Command.LeaveNode leave) {
            return nodes.leave(leave.node(), leave.incarnation());
        } else if (command instanceof Command.TakeDuty take) {
            return nodes.takeDuty(take.duty(), new DutyRow(take.node(), take.incarnation()));
        } else if (command instanceof Command.ReleaseDuty release) {
            return nodes.releaseDuty(release.duty(), new DutyRow(release.node(), release.incarnation()));
        } else if (command instanceof Command.ExpireNodes expire) {
            retained.deleteOldRemovals(REMOVALS);
            retained.deleteExpired(REMOVALS);
            fillIndexes();
            TimetableRows.forgetOld(transaction, REMOVALS);
            foreign.forgetOld(REMOVALS);
            counted.endReservations();
            counted.countOlderClaims();
            return nodes.expire(expire.deadlineMillis());
        } else if (command instanceof Command.ExpireSessions expire) {
            return new Result.Expired(nodes.expireSessions(expire.disconnectedBeforeMillis(), expire.most()));
        }
        return applyToTransit(command, sender);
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
        if (command instanceof Command.OvertakeSession overtake) {
            return claim(overtake.claim(), Claimer.CLIENT_THAT_HAS_WAITED, sender);
        } else if (command instanceof Command.ClaimForOperator edit) {
            return claim(edit.claim(), Claimer.OPERATOR, sender);
        } else if (command instanceof Command.ParkSession park) {
            return transits.park(park, true, true);
        } else if (command instanceof Command.ParkStep step) {
            return transits.park(step.park(), step.isFirst(), step.isLast());
        } else if (command instanceof Command.UnparkSession unpark) {
            Result refusal = nodes.refusal(unpark.node(), sender);
            return refusal == null ? transits.unpark(unpark) : refusal;
        } else if (command instanceof Command.AbandonUnpark abandon) {
            Result refusal = nodes.refusal(abandon.node(), sender);
            return refusal == null ? transits.abandon(abandon) : refusal;
        } else if (command instanceof Command.DelayWill delay) {
            return transits.delayWill(delay);
        } else if (command instanceof Command.DiscardWill discard) {
            return sessions.discardWill(discard.claim());
        } else if (command instanceof Command.PassWill pass) {
            return sessions.passWill(pass);
        }
        return applyToTimetable(command, sender);
    }

    private Result applyToTimetable(Command command, String sender) {
        if (command instanceof Command.AddTimed add) {
            Result refusal = tenants.refusal(add.entry().message().topic().value());
            return refusal == null ? timetable(add.timetable()).add(add.entry(), add.quota()) : refusal;
        } else if (command instanceof Command.CancelTimed cancel) {
            return timetable(cancel.timetable()).cancel(cancel.id());
        } else if (command instanceof Command.BeginTimed begin) {
            Result refusal = nodes.dutyRefusal(begin.timetable(), new DutyRow(begin.node(), begin.incarnation()));
            return refusal == null ? timetable(begin.timetable()).begin(begin.ids()) : refusal;
        } else if (command instanceof Command.FinishTimed finish) {
            return timetable(finish.timetable()).finish(finish.id());
        } else if (command instanceof Command.SetClockLag lag) {
            transaction.setClockLag(lag.millis());
            return Result.DONE;
        } else if (command instanceof Command.SummarizeRoutes summarize) {
            return routes.summarize(summarize.group());
        } else if (command instanceof Command.Restored restored) {
            if (transaction.restored(restored.backupTerm()) && bookmarks.restored()) {
                nodes.endAll(); // gateways may still run, with the other partitions
            }
            return Result.DONE;
        }
        return applyToLimits(command, sender);
    }

    private Result applyToLimits(Command command, String sender) {
        if (command instanceof Command.Reserve reserve) {
            return counted.reserve(reserve);
        } else if (command instanceof Command.EndReplay end) {
            return counted.endReplay(end);
        } else if (command instanceof Command.SetQuota set) {
            Result refusal = nodes.hasFurtherPartitions()
                    ? new Result.Refused(NodeRows.QUOTAS_OR_PARTITIONS)
                    : tenants.refusal(set.user());
            return refusal == null || set.limit() == null ? counted.set(set) : refusal;
        } else if (command instanceof Command.ShareRates share) {
            Result refusal = nodes.refusal(share.node(), sender);
            return refusal == null ? new RateRows(transaction, counted.quotas()).share(share) : refusal;
        } else if (command instanceof Command.RemoveTenant remove) {
            Result refusal = nodes.refusal(remove.node(), sender);
            return refusal == null ? tenants.remove(remove) : refusal;
        } else if (command instanceof Command.LimitRetained limit) {
            return retained.limit(limit.maxAge());
        } else if (command instanceof Command.RefuseGrowth) {
            transaction.refusesGrowth = true;
            return Result.DONE;
        } else if (command instanceof Command.ExpireRetained) {
            return new Result.Expired(retained.deleteTooOld(REMOVALS));
        }
        return applyToPartitions(command, sender);
    }

    private Result applyToPartitions(Command command, String sender) {
        if (command instanceof Command.Divide divide) {
            // A sweep from before a restore has not seen all rows.
            return divide.isSettled() && !nodes.hasJoined(sender) ? NOT_JOINED : homes.divide(divide);
        } else if (command instanceof Command.ForgetAwaited) {
            return nodes.hasJoined(sender) ? homes.forgetAwaited(REMOVALS) : NOT_JOINED;
        } else if (command instanceof Command.DiscardSession discard) {
            return homes.discard(discard);
        } else if (command instanceof Command.LocateSession locate) {
            return homes.locate(locate.client());
        } else if (command instanceof Command.CopySession copy) {
            return homes.copy(copy);
        } else if (command instanceof Command.DropSession drop) {
            return homes.drop(drop);
        } else if (command instanceof Command.SettleSession settle) {
            return homes.settle(settle);
        } else if (command instanceof Command.CopyRetained copy) {
            Result refusal = bookmarks.refusalOfCopy();
            Result result = refusal == null ? retained.copy(copy.retained()) : refusal;
            return result instanceof Result.Done ? bookmarks.copied() : result;
        } else if (command instanceof Command.DropRetained drop) {
            bookmarks.handedOver(drop.copy());
            return retained.drop(drop.topic());
        } else if (command instanceof Command.HoldTaken hold) {
            return foreign.hold(hold);
        } else if (command instanceof Command.ForgetTaken forget) {
            return foreign.forget(forget.claim());
        }
        throw new IllegalArgumentException("command without a meaning: " + command);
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
