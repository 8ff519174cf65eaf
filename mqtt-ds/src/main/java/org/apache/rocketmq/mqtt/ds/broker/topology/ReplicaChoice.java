// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.topology;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.jspecify.annotations.Nullable;

/** Which slaves of one broker get pulls: those that the master suggests, and not those that refuse. Thread-safe. */
public final class ReplicaChoice {

    /** How long a broker's suggestion to read from a slave is followed. */
    private static final long SUGGESTION_NANOS = 10_000_000_000L;

    /** How long a slave that refused a pull is avoided. Its setting can be changed while it runs. */
    private static final long REFUSAL_NANOS = 30_000_000_000L;

    private record Suggestion(long serverId, long atNanos) {}

    private final Map<Long, Long> refusedAtNanos = new ConcurrentHashMap<>(); // by the id of the slave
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

    public void refused(Replica slave) {
        refusedAtNanos.put(slave.id(), host.nanos());
    }

    public void served(Replica slave) {
        refusedAtNanos.remove(slave.id());
    }

    public boolean refuses(Replica slave) {
        Long at = refusedAtNanos.get(slave.id());
        return at != null && host.nanos() - at < REFUSAL_NANOS;
    }

    /** The first slave that has not refused recently; null if there is none. */
    public @Nullable Replica willing(List<Replica> slaves) {
        return slaves.stream().filter(slave -> !refuses(slave)).findFirst().orElse(null);
    }
}
