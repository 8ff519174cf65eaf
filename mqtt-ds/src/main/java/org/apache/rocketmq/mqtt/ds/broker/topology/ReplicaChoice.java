// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.topology;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.jspecify.annotations.Nullable;

/** Which servers of one broker refuse pulls, and which slave the master suggests. Thread-safe. */
public final class ReplicaChoice {

    /** How long a broker's suggestion to read from a slave is followed. */
    private static final long SUGGESTION_NANOS = 10_000_000_000L;

    /** How long a slave that refused a pull is avoided. Its setting can be changed while it runs. */
    private static final long REFUSAL_NANOS = 30_000_000_000L;

    private record Suggestion(long serverId, long atNanos) {}

    private final Map<Long, Long> refusedAtNanos = new ConcurrentHashMap<>(); // by the id of the server
    private volatile @Nullable Long masterRefusedAtNanos; // also if it has served other queues since
    private volatile Suggestion suggestion = new Suggestion(MixAll.MASTER_ID, 0);

    private final Host host;

    public ReplicaChoice(Host host) {
        this.host = host;
    }

    /** The master suggested to read old messages from a slave, or from itself (0). */
    public void suggest(long serverId) {
        suggestion = new Suggestion(serverId, host.nanos());
    }

    /** The slave that the master suggested recently; null if there is none. */
    public @Nullable Replica suggested(BrokerServers servers) {
        Suggestion last = suggestion;
        Replica slave = last.serverId() != MixAll.MASTER_ID && host.nanos() - last.atNanos() < SUGGESTION_NANOS
                ? servers.slave(last.serverId())
                : null;
        return slave == null || refuses(slave) ? null : slave;
    }

    public void refused(Replica server) {
        long now = host.nanos();
        refusedAtNanos.put(server.id(), now);
        if (server.isMaster()) {
            masterRefusedAtNanos = now;
        }
    }

    public void served(Replica server) {
        refusedAtNanos.remove(server.id());
    }

    public boolean refuses(Replica server) {
        return isRecent(refusedAtNanos.get(server.id()));
    }

    public boolean hasMasterRefusedAny() {
        return isRecent(masterRefusedAtNanos);
    }

    private boolean isRecent(@Nullable Long atNanos) {
        return atNanos != null && host.nanos() - atNanos < REFUSAL_NANOS;
    }

    /** The first slave that has not refused recently; null if there is none. */
    public @Nullable Replica willing(List<Replica> slaves) {
        return slaves.stream().filter(slave -> !refuses(slave)).findFirst().orElse(null);
    }
}
