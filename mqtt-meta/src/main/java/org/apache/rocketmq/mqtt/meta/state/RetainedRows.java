// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.Arrays;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.LeavingRetained;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.ClaimRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.LastWrite;
import org.apache.rocketmq.mqtt.meta.state.rows.RetainedRow;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * Changes the retained messages in a transaction. Remembers removals for an hour, because a message of a backend
 * service may be read again and must not undo a later removal.
 */
record RetainedRows(
        StateTransaction transaction,
        SessionRows sessions,
        DueWillRows wills,
        RetainedIndex index,
        ReplacedRetained replaced) {

    static final long MEMORY_MILLIS = 3_600_000;

    /** The number of old removals to delete with each new one. More than one, so that they cannot accumulate. */
    private static final int DELETED_PER_REMOVAL = 2;

    /** The longest lifetime in MQTT 5.0. */
    private static final long LONGEST_LIFETIME_MILLIS = 0xFFFF_FFFFL * 1_000;

    /** A quota counts whole blocks, so that a status can grow by a few bytes when the quota is used up. */
    private static final int BLOCK_BYTES = 256;

    /** Replaces the current message without a check. */
    Result put(Message message) {
        set(Keys.of(message.topic().value()), RetainedRow.of(message, RetainedRow.UNKNOWN, 0, 0, 0));
        return Result.DONE;
    }

    Result put(Command.Retain command) {
        Message message = command.message();
        if (!transaction.head.division.isHomeOf(message.topic())) {
            return transaction.head.elsewhere(null);
        }
        LastWrite last = last(message);
        if (command.origin() instanceof Origin.Backend backend) {
            return backend.isStored() ? putOfService(command, last) : replaceLast(command, last, 0);
        }
        boolean isWill = command.origin() instanceof Origin.OfWill;
        Claim claim = Objects.requireNonNull(command.claim());
        if (!transaction.head.division.isForeign(claim)
                && !sessions.isLive(claim)
                && !outlastsClaim(command)
                && !(isWill && wills.isDue(claim.epoch(), command.node()))) {
            return new Result.Refused(command.origin()
                    + " is fenced (expected: a claim that is live, or its will due to " + command.node() + ")");
        }
        if (command.numbered() && isWill && last != null && isSuperseded(command, claim.epoch(), last)) {
            return new Result.Retained(0);
        }
        return replaceLast(command, last, claim.epoch());
    }

    /** A device can still update its state, whose size varies a little. */
    private boolean grows(Message message) {
        RetainedRow row =
                transaction.get(Table.RETAINED, Keys.of(message.topic().value()));
        return message.payload().size() > (row == null ? 0 : row.payload().size() + BLOCK_BYTES);
    }

    /** Subscribers get such a message also if its client has connected again meanwhile. */
    boolean outlastsClaim(Command.Retain command) {
        Precedence precedence = command.precedence();
        if (precedence == null
                || precedence.rule() != Precedence.Rule.AT_MOST_ONCE
                || transaction.node(command.node()) == null) {
            return false;
        }
        LastWrite last = last(command.message());
        long epoch = Objects.requireNonNull(command.claim()).epoch();
        if (last == null || last.epoch() == epoch) {
            return last == null || last.kind() != LastWrite.Kind.WILL;
        }
        ClientId writer = last.publisher();
        if (writer != null && writer.equals(command.message().publisher())) {
            return last.epoch() < epoch;
        }
        // A removal does not name its client.
        return last.atMillis() <= command.atMillis() && (writer != null || last.epoch() < epoch);
    }

    private Result putOfService(Command.Retain command, @Nullable LastWrite last) {
        Precedence precedence = command.precedence();
        boolean isCompared = precedence != null && precedence.rule() == Precedence.Rule.COMPARED_SERVICE;
        Precedence.Rival rival = isCompared && last != null ? rivalOf(command, last) : null;
        if (rival != null) {
            return new Result.Yielded(rival);
        }
        boolean isLatest = last == null
                || isCompared
                || command.atMillis() >= last.atMillis()
                || (precedence != null
                        && precedence.rule() == Precedence.Rule.DELIVERED_SERVICE
                        && last.kind() != LastWrite.Kind.SERVICE
                        && canStillDeliver(command.node()));
        return isLatest && charge(command) == null
                ? replace(command, last, command.atMillis(), 0, LastWrite.Kind.SERVICE)
                : Result.DONE;
    }

    /** Null if the message of a service replaces the last write. */
    private Precedence.@Nullable Rival rivalOf(Command.Retain command, LastWrite last) {
        boolean isOfClient = last.kind() == LastWrite.Kind.PUBLISHED || last.kind() == LastWrite.Kind.WILL;
        boolean yields = isOfClient
                ? last.atMillis()
                        >= Objects.requireNonNull(command.precedence()).yieldsFromMillis()
                : last.atMillis() > command.atMillis();
        if (!yields) {
            return null;
        }
        RetainedRow row = transaction.get(
                Table.RETAINED, Keys.of(command.message().topic().value()));
        return new Precedence.Rival(last.atMillis(), row == null ? 0 : row.revision(), isOfClient);
    }

    /**
     * A gateway sends a service's message to be retained, and is cut off. Its lease ends, and the next reader retains and
     * delivers the message. A device retains a newer value, and then the first write arrives. No subscriber gets the
     * service's message again, so it must not replace that value. See
     * {@code PrecedenceTest#aServiceDoesNotReplaceADeviceAfterTheLeaseOfItsReaderHasEnded}.
     *
     * <p>Members of format 5 lack this rule, and all members must apply an entry alike.
     */
    private boolean canStillDeliver(String node) {
        return transaction.node(node) != null || !transaction.head.uses(Feature.FORMAT_6);
    }

    /** A message or removal that is here is the same or newer, because the former home takes no further ones. */
    Result copy(LeavingRetained copy) {
        Message message = copy.message();
        Division division = transaction.head.division;
        if (!division.isHomeOf(message.topic())) {
            return transaction.head.elsewhere(null);
        }
        byte[] topic = Keys.of(message.topic().value());
        if (!division.takesCopies()
                || transaction.has(Table.RETAINED, topic)
                || transaction.has(Table.MIXED, Keys.join(Keys.BY_TOPIC, topic))) {
            return Result.DONE;
        }
        if (message.payload().isEmpty()) {
            remember(topic, LastWrite.byUnknown(copy.atMillis()));
        } else {
            long deletedAt = copy.leftMillis() == 0 ? 0 : transaction.nowMillis + copy.leftMillis();
            set(topic, RetainedRow.of(message, copy.atMillis(), message.revision(), copy.epoch(), deletedAt));
        }
        return Result.DONE;
    }

    Result drop(TopicName name) {
        if (transaction.head.division.isHomeOf(name)) {
            return new Result.Refused(name + " is at home (expected: a topic of another group)");
        }
        byte[] topic = Keys.of(name.value());
        RetainedRow row = transaction.get(Table.RETAINED, topic);
        if (row != null) {
            delete(topic, row);
            index.remove(topic);
            new QuotaRows(transaction).release(QuotaKind.RETAINED_BYTES, name.value());
        }
        deleteRemoval(topic);
        return Result.DONE;
    }

    /** Counts a message in place of the present one of its topic, or returns the refusal. */
    private @Nullable Result charge(Command.Retain command) {
        QuotaRows quotas = new QuotaRows(transaction);
        QuotaKind kind = QuotaKind.RETAINED_BYTES;
        Message message = command.message();
        String topic = message.topic().value();
        String user = QuotaRows.orTenantOf(
                command.origin() instanceof Origin.Published
                        ? quotas.userOf(message.publisher(), kind)
                        : quotas.authorOf(message.publisher(), kind),
                topic);
        long bytes = user == null || message.payload().isEmpty()
                ? 0
                : (long) Keys.of(topic).length
                        + message.payload().size()
                        + message.properties().weight();
        long amount = (bytes + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
        Result refusal = quotas.refusal(kind, topic, user, amount, message.publisher());
        if (refusal == null) {
            quotas.charge(kind, topic, user, amount);
        }
        return refusal;
    }

    private Result replaceLast(Command.Retain command, @Nullable LastWrite last, long epoch) {
        boolean lacksRoom =
                transaction.refusesGrowth && !(command.origin() instanceof Origin.OfWill) && grows(command.message());
        Result refusal = lacksRoom ? Result.DISK_FULL : charge(command);
        if (refusal != null) {
            return refusal;
        }
        // always later than the replaced message, but not in the future, where no backend message
        // could replace it
        long atMillis = Math.max(
                Math.min(command.atMillis(), transaction.systemMillis()),
                (last == null ? RetainedRow.UNKNOWN : last.atMillis()) + 1);
        LastWrite.Kind kind =
                command.origin() instanceof Origin.OfWill ? LastWrite.Kind.WILL : LastWrite.Kind.PUBLISHED;
        return replace(command, last, atMillis, command.numbered() ? epoch : 0, kind);
    }

    /** A will replaces no message of its client's later connections, nor one that its {@link Precedence} yields to. */
    private boolean isSuperseded(Command.Retain will, long epoch, LastWrite last) {
        ClientId writer = last.publisher();
        if (last.epoch() == epoch
                || (writer != null && writer.equals(will.message().publisher()))) {
            return last.epoch() > epoch;
        }
        Precedence precedence = will.precedence();
        if (precedence == null
                || last.kind() == null
                || last.kind() == LastWrite.Kind.WILL
                || last.atMillis() < precedence.yieldsFromMillis()) {
            return false;
        }
        return precedence.rule() == Precedence.Rule.HELD_WILL
                || (precedence.rule() == Precedence.Rule.WILL
                        && last.epoch() > epoch
                        && writer != null
                        && hasWill(writer, will.message()));
    }

    private boolean hasWill(ClientId client, Message message) {
        ClaimRow claim = sessions.claims().latest(client);
        Will will = claim == null ? null : claim.will();
        return will != null
                && will.topic().equals(message.topic())
                && Arrays.equals(will.payload().bytes(), message.payload().bytes());
    }

    private @Nullable LastWrite last(Message message) {
        byte[] topic = Keys.of(message.topic().value());
        RetainedRow row = transaction.get(Table.RETAINED, topic);
        if (row != null) {
            return LastWrite.of(row);
        }
        byte[] removed = transaction.get(Table.MIXED, Keys.join(Keys.BY_TOPIC, topic));
        return removed == null ? null : LastWrite.ofRemoval(removed);
    }

    private Result replace(
            Command.Retain command, @Nullable LastWrite last, long atMillis, long epoch, LastWrite.Kind kind) {
        Message message = command.message();
        boolean isOrdered = command.precedence() != null;
        // epochs and revisions share one sequence, which is stored as long as there are claims
        long revision = command.numbered() || isOrdered ? transaction.head.nextEpoch() : 0;
        LastWrite write = new LastWrite(atMillis, epoch, message.publisher(), isOrdered ? kind : null);
        byte[] topic = Keys.of(message.topic().value());
        if (message.payload().isEmpty()) {
            remember(topic, write);
        } else {
            deleteRemoval(topic);
        }
        set(topic, RetainedRow.of(message, write, revision, deletedAt(command)));
        return revision == 0
                ? Result.DONE
                : new Result.Retained(revision, isOrdered && last != null && !last.isStoredBefore(write));
    }

    /** Adds the remaining lifetime to the clock of the state, which can differ from that of the expiry time. */
    private long deletedAt(Command.Retain command) {
        long expiresAt = command.message().properties().expiresAtMillis();
        long left = Math.min(expiresAt - command.atMillis(), LONGEST_LIFETIME_MILLIS);
        return expiresAt == 0 ? 0 : transaction.nowMillis + Math.max(1, left);
    }

    /** Deletes messages whose lifetime is over (MQTT 5.0 section 3.3.2.3.3). */
    void deleteExpired(int most) {
        for (byte[] key : transaction.takeTimed(Keys.BY_EXPIRY, transaction.nowMillis, most)) {
            byte[] topic = Arrays.copyOfRange(key, Keys.BY_EXPIRY.length + Long.BYTES, key.length);
            RetainedRow expired = transaction.get(Table.RETAINED, topic);
            if (expired == null) {
                throw new IllegalStateException("an expired retained message is not there: " + Keys.text(topic));
            }
            expire(topic, expired);
        }
    }

    private void expire(byte[] topic, RetainedRow row) {
        remember(topic, LastWrite.byUnknown(row.atMillis()));
        delete(topic, row);
        new QuotaRows(transaction).release(QuotaKind.RETAINED_BYTES, Keys.text(topic));
        index.remove(topic);
    }

    /** The messages that exist get their keys in steps, by {@link #deleteTooOld}. */
    Result limit(FilterLimits maxAge) {
        RetainedAges before = transaction.head.retainedAges;
        boolean isSame = maxAge.equals(before.limits());
        if (!isSame || before.exactFromMillis() == 0) {
            transaction.setRetainedAges(before.with(maxAge, transaction.systemMillis(), transaction.head.clockLag));
            transaction.set(Table.MIXED, Keys.MAX_AGE_PROGRESS, maxAge.isEmpty() ? null : Table.NONE);
        }
        return new Result.Compared(isSame);
    }

    /** Deletes messages that have reached their maximum age, and returns their number. */
    int deleteTooOld(int most) {
        byte[] progress = transaction.get(Table.MIXED, Keys.MAX_AGE_PROGRESS);
        if (progress != null) {
            transaction.set(
                    Table.MIXED, Keys.MAX_AGE_PROGRESS, RetainedIndex.step(transaction, progress, this::addAgeKey));
        }
        int deleted = 0;
        for (byte[] key : transaction.takeTimed(Keys.BY_MAX_AGE, transaction.systemMillis(), most)) {
            transaction.delete(Table.MIXED, key);
            byte[] topic = Arrays.copyOfRange(key, Keys.BY_MAX_AGE.length + Long.BYTES, key.length);
            RetainedRow row = transaction.get(Table.RETAINED, topic);
            if (row != null && transaction.head.isTooOld(topic, row)) {
                expire(topic, row);
                deleted++;
            }
        }
        return deleted;
    }

    private void addAgeKey(byte[] topic, RetainedRow row) {
        byte[] key = transaction.head.retainedAges.keyOf(topic, row);
        if (key != null) {
            transaction.put(Table.MIXED, key, Table.NONE);
        }
    }

    /** Remembers the removal of a message for an hour, instead of an earlier one. */
    private void remember(byte[] topic, LastWrite removal) {
        deleteRemoval(topic);
        transaction.put(Table.MIXED, Keys.join(Keys.BY_TOPIC, topic), removal.asRemoval(transaction.nowMillis));
        transaction.put(Table.MIXED, Keys.join(Keys.BY_TIME, Keys.of(transaction.nowMillis), topic), Table.NONE);
        deleteOldRemovals(DELETED_PER_REMOVAL);
    }

    private void set(byte[] topic, RetainedRow row) {
        RetainedRow before = transaction.get(Table.RETAINED, topic);
        if (before != null) {
            delete(topic, before);
            replaced.add(row.revision(), before);
        }
        if (before == null && !row.payload().isEmpty()) {
            index.add(topic);
        } else if (before != null && row.payload().isEmpty()) {
            index.remove(topic);
        }
        if (!row.payload().isEmpty()) { // [MQTT-3.3.1-10]
            transaction.put(Table.RETAINED, topic, row);
            transaction.head.retained++;
            addAgeKey(topic, row);
            if (row.deletedAt() != 0) {
                transaction.put(Table.MIXED, expiryKey(topic, row), Table.NONE);
            }
        }
    }

    private void delete(byte[] topic, RetainedRow row) {
        transaction.delete(Table.RETAINED, topic);
        transaction.head.retained--;
        byte[] ageKey = transaction.head.retainedAges.keyOf(topic, row);
        if (ageKey != null) {
            transaction.delete(Table.MIXED, ageKey);
        }
        if (row.deletedAt() != 0) {
            transaction.delete(Table.MIXED, expiryKey(topic, row));
        }
    }

    private static byte[] expiryKey(byte[] topic, RetainedRow row) {
        return Keys.join(Keys.BY_EXPIRY, Keys.of(row.deletedAt()), topic);
    }

    private void deleteRemoval(byte[] topic) {
        byte[] key = Keys.join(Keys.BY_TOPIC, topic);
        byte[] removed = transaction.get(Table.MIXED, key);
        if (removed != null) {
            transaction.delete(Table.MIXED, key);
            byte[] removedAt = Keys.of(Keys.number(removed, Long.BYTES));
            transaction.delete(Table.MIXED, Keys.join(Keys.BY_TIME, removedAt, topic));
        }
    }

    /** @param most maximum number of removals to check */
    void deleteOldRemovals(int most) {
        if (transaction.head.division.takesCopies()) {
            return; // a delayed copy would bring the message back
        }
        for (byte[] key : transaction.takeTimed(Keys.BY_TIME, transaction.nowMillis - MEMORY_MILLIS - 1, most)) {
            deleteRemoval(Arrays.copyOfRange(key, Keys.BY_TIME.length + Long.BYTES, key.length));
        }
    }
}
