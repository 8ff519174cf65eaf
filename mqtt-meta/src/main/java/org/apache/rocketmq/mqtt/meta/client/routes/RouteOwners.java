// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.routes;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.topic.SipHash;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;

/**
 * The owners of each route of one kind: the nodes and stored sessions that need a topic filter or a client's direct
 * messages. A key of other nodes costs one map entry, any other little more than its text. One thread writes,
 * any thread may call {@link #has} and {@link #others} without waiting.
 */
final class RouteOwners {

    /** Owns the keys that are kept for nodes without a lease. It is no name of a node. */
    static final String KEPT = "\0";

    private final RouteRow.Kind kind;
    private final String self;
    private final PackedTexts stored;

    private final PackedTexts own;
    /** The other nodes of each key. The lists are immutable. Keys with the same single owner share one list. */
    private final Map<String, List<String>> owners = new ConcurrentHashMap<>();

    /** The shared list of each single owner. Used by the writing thread only. */
    private final Map<String, List<String>> singleOwners = new HashMap<>();

    /** The number of rows of other nodes. If it is 0, {@link #others} returns at once. */
    private volatile int otherRows;

    private volatile int ownRows;

    RouteOwners(RouteRow.Kind kind, String self, SipHash hash) {
        this(kind, self, new PackedTexts(hash), new PackedTexts(hash));
    }

    private RouteOwners(RouteRow.Kind kind, String self, PackedTexts stored, PackedTexts own) {
        this.kind = kind;
        this.self = self;
        this.stored = stored;
        this.own = own;
    }

    RouteOwners copy() {
        RouteOwners copy = new RouteOwners(kind, self, new PackedTexts(stored), new PackedTexts(own));
        copy.owners.putAll(owners);
        copy.otherRows = otherRows;
        copy.ownRows = ownRows;
        return copy;
    }

    /** The effect of a row. */
    enum Change {
        NONE,
        /** The owners of an existing key changed. */
        OWNERS,
        /** The key was added, or lost its last owner. */
        KEYS
    }

    Change set(RouteRow row) {
        boolean isOwn = row.owner().equals(self);
        if (isOwn || row.owner().equals(RouteRow.STORED)) {
            if (!(isOwn ? own : stored).set(row.key(), row.isPresent())) {
                return Change.NONE;
            }
            count(row.owner(), row.isPresent() ? 1 : -1);
            return owners.containsKey(row.key()) || (isOwn ? stored : own).contains(row.key())
                    ? Change.OWNERS
                    : Change.KEYS;
        }
        return row.isPresent() ? add(row.key(), row.owner()) : remove(row.key(), row.owner());
    }

    private Change add(String key, String owner) {
        List<String> before = owners.get(key);
        if (before != null && before.contains(owner)) {
            return Change.NONE;
        }
        List<String> one = singleOwners.computeIfAbsent(owner, List::of);
        if (before == null) {
            owners.put(key, one);
        } else {
            List<String> more = new ArrayList<>(before);
            more.addAll(one);
            owners.put(key, List.copyOf(more));
        }
        count(owner, 1);
        return before == null && !isPacked(key) ? Change.KEYS : Change.OWNERS;
    }

    private Change remove(String key, String owner) {
        List<String> before = owners.get(key);
        if (before == null || !before.contains(owner)) {
            return Change.NONE;
        }
        List<String> left =
                before.stream().filter(other -> !other.equals(owner)).toList();
        if (left.isEmpty()) {
            owners.remove(key);
        } else {
            owners.put(key, left.size() == 1 ? singleOwners.computeIfAbsent(left.get(0), List::of) : left);
        }
        count(owner, -1);
        return left.isEmpty() && !isPacked(key) ? Change.KEYS : Change.OWNERS;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only one thread writes
    private void count(String owner, int more) {
        if (isOther(owner)) {
            otherRows += more;
        } else if (owner.equals(self)) {
            ownRows += more;
        }
    }

    /** The number of keys of this node. */
    int ownRows() {
        return ownRows;
    }

    /** Whether the owner is another node. */
    boolean isOther(String owner) {
        return !owner.equals(self) && !owner.equals(RouteRow.STORED) && !owner.equals(KEPT);
    }

    /** Calls {@code node} for each other node that owns a key. */
    void others(String key, Consumer<String> node) {
        if (otherRows == 0) {
            return;
        }
        List<String> all = owners.get(key);
        if (all == null) {
            return;
        }
        for (String owner : all) {
            if (isOther(owner)) {
                node.accept(owner);
            }
        }
    }

    /** Looks at the nodes twice, because a key can pass between them and a stored session meanwhile. */
    boolean has(String key) {
        return owners.containsKey(key) || isPacked(key) || own.contains(key) || owners.containsKey(key);
    }

    private boolean isPacked(String key) {
        return own.contains(key) || stored.contains(key);
    }

    void forEachKey(Consumer<String> action) {
        stored.forEach(action);
        own().stream().filter(key -> !stored.contains(key)).forEach(action);
        owners.keySet().stream().filter(key -> !isPacked(key)).forEach(action);
    }

    /** The keys of this node. */
    List<String> own() {
        List<String> keys = new ArrayList<>();
        own.forEach(keys::add);
        return keys;
    }

    /** Calls {@code action} with the removal of each key and owner. */
    void forEachRemoval(Consumer<RouteRow> action) {
        stored.forEach(key -> action.accept(new RouteRow(kind, key, RouteRow.STORED, false)));
        own.forEach(key -> action.accept(new RouteRow(kind, key, self, false)));
        owners.forEach((key, all) -> all.forEach(owner -> action.accept(new RouteRow(kind, key, owner, false))));
    }
}
