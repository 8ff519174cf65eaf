// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group.dispatch;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;

/** The messages that a group has received and no member has, in the order in which they are dispatched. Event loop only. */
public final class WaitingMessages implements Iterable<PendingMessage> {
    private final TreeMap<Long, PendingMessage> byRank = new TreeMap<>();
    private long payloadBytes;

    /** No message expires before it. */
    private long earliestExpiry = Long.MAX_VALUE;

    void add(PendingMessage pending) {
        if (byRank.isEmpty()) {
            earliestExpiry = Long.MAX_VALUE;
        }
        if (byRank.put(pending.rank, pending) == null) {
            payloadBytes += pending.message.content().payloadSize();
            noteExpiry(pending);
        }
    }

    private void noteExpiry(PendingMessage pending) {
        if (pending.message.expiresAtMillis() != 0) {
            earliestExpiry = Math.min(earliestExpiry, pending.message.expiresAtMillis());
        }
    }

    void remove(PendingMessage pending) {
        if (byRank.remove(pending.rank) != null) {
            payloadBytes -= pending.message.content().payloadSize();
        }
    }

    @Override
    public Iterator<PendingMessage> iterator() {
        Iterator<PendingMessage> all = byRank.values().iterator();
        return new Iterator<>() {
            private int lastSize;

            @Override
            public boolean hasNext() {
                return all.hasNext();
            }

            @Override
            public PendingMessage next() {
                PendingMessage next = all.next();
                lastSize = next.message.content().payloadSize();
                return next;
            }

            @Override
            public void remove() {
                all.remove();
                payloadBytes -= lastSize;
            }
        };
    }

    public Stream<PendingMessage> stream() {
        return byRank.values().stream();
    }

    public boolean isEmpty() {
        return byRank.isEmpty();
    }

    public int size() {
        return byRank.size();
    }

    public long payloadBytes() {
        return payloadBytes;
    }

    public boolean hasAnyOf(String broker) {
        for (PendingMessage each : byRank.values()) {
            if (each.message.source().broker().equals(broker)) {
                return true;
            }
        }
        return false;
    }

    /** Priorities do not count. There must be one. */
    public PendingMessage oldest() {
        return stream()
                .reduce((one, other) -> isOlder(other.message, one.message) ? other : one)
                .orElseThrow();
    }

    private static boolean isOlder(GroupMessage one, GroupMessage other) {
        return one.source().broker().equals(other.source().broker())
                ? one.source().place() < other.source().place()
                : one.storedAtMillis() < other.storedAtMillis();
    }

    /** {@link Long#MAX_VALUE} if no message expires. It may be too early. */
    public long earliestExpiry() {
        return byRank.isEmpty() ? Long.MAX_VALUE : earliestExpiry;
    }

    /** The caller must remove them. */
    public List<PendingMessage> expired(long nowMillis) {
        if (nowMillis < earliestExpiry()) {
            return List.of();
        }
        List<PendingMessage> expired = new ArrayList<>();
        earliestExpiry = Long.MAX_VALUE;
        for (PendingMessage each : byRank.values()) {
            long expiry = each.message.expiresAtMillis();
            if (expiry != 0 && expiry <= nowMillis) {
                expired.add(each);
            } else {
                noteExpiry(each);
            }
        }
        return Collections.unmodifiableList(expired);
    }
}
