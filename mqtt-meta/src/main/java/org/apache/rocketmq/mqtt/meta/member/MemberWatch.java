// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.host.HostName;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the connections to a member whose name leads to another address, or that does not answer. A host that hangs
 * closes none, and the Raft library looks up a name only for a new connection. Its scheduler owns the state.
 */
public final class MemberWatch {

    private static final Logger LOG = LoggerFactory.getLogger(MemberWatch.class);

    static final long CHECK_MILLIS = 1_000;

    /** A member is also silent while it receives large entries over a slow network, or installs a snapshot. */
    static final int SILENT_CHECKS = 30;

    private final Connections connections;
    private final HostName.Resolver resolver;
    private final Map<String, Watched> watched = new HashMap<>();

    /** The connections of a gateway or of a member. Members are named by {@code host:port}. */
    public interface Connections {

        Collection<String> members();

        /** Whether the member has not answered since the last check. Requests with a time-out need not tell. */
        default boolean isSilent(String member) {
            return false;
        }

        /** Tests an idle connection to the member, and returns whether it has failed. May block. */
        default boolean isBroken(String member) {
            return false;
        }

        /** Closes the connections to the member, so that the next request opens another. May block. */
        void replace(String member);
    }

    public MemberWatch(Connections connections, HostName.Resolver resolver) {
        this.connections = connections;
        this.resolver = resolver;
    }

    /** @param thread has no other tasks, because a check blocks; closing it ends the watch */
    public void start(Scheduler thread) {
        thread.after(0, this::check);
        Scheduler.RepeatingTask _ = thread.every(CHECK_MILLIS, this::check);
    }

    void check() {
        Collection<String> members = connections.members();
        watched.keySet().retainAll(members);
        members.forEach(member -> watched.computeIfAbsent(member, Watched::new).check());
    }

    private final class Watched {
        private final String member;
        private final HostName name;

        /** Null before the first lookup. They stay while DNS fails, as the connections do. */
        private @Nullable Set<InetAddress> addresses;

        /** Counts checks, so that a pause of this process does not look like silence of the other. */
        private int silentChecks;

        Watched(String member) {
            this.member = member;
            this.name = new HostName("metadata member", MetaSettings.host(member), resolver);
        }

        void check() {
            silentChecks = connections.isSilent(member) ? silentChecks + 1 : 0;
            if (hasMoved() || silentChecks >= SILENT_CHECKS || connections.isBroken(member)) {
                silentChecks = 0;
                connections.replace(member);
            }
        }

        private boolean hasMoved() {
            Set<InetAddress> before = addresses;
            Set<InetAddress> found = Set.copyOf(name.lookUp());
            if (before == null || !found.isEmpty()) {
                addresses = found;
            }
            boolean hasMoved = before != null && !found.isEmpty() && !found.equals(before);
            if (hasMoved) {
                LOG.info("member={} has a new address, connecting again: {}", member, found);
            }
            return hasMoved;
        }
    }
}
