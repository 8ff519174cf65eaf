// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.topology;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.MixAll;
import org.jspecify.annotations.Nullable;

/**
 * The servers of one broker, as the name server last listed them. Immutable. The address of the master is kept while it
 * is not listed, and empty if never known. {@code hasMaster} is also true if it answers without being listed.
 *
 * @param isMasterListed whether the latest list has the master
 * @param masterListedNanos the latest list with the master, or the first without it, plus the time since then without a
 *     name server
 * @param askedNanos when the latest request for the list has ended
 */
public record BrokerServers(
        String master,
        boolean hasMaster,
        boolean isMasterListed,
        List<Replica> slaves,
        long masterListedNanos,
        long askedNanos) {

    public BrokerServers withMaster(String address) {
        return new BrokerServers(address, hasMaster, isMasterListed, slaves, masterListedNanos, askedNanos);
    }

    /** Applies the listed addresses by id, 0 for the master, which may answer although it is not listed. */
    public BrokerServers listed(Map<Long, String> addresses, boolean masterAnswers, long nowNanos) {
        boolean isListedNow = addresses.containsKey(MixAll.MASTER_ID);
        List<Replica> listed = addresses.entrySet().stream()
                .map(each -> new Replica(each.getKey(), each.getValue()))
                .filter(server -> !server.isMaster())
                .sorted(Comparator.comparingLong(Replica::id))
                .toList();
        boolean hasJustLeft = isMasterListed && !masterAnswers;
        return new BrokerServers(
                master,
                isListedNow || masterAnswers,
                isListedNow,
                listed,
                isListedNow || hasJustLeft ? nowNanos : masterListedNanos,
                nowNanos);
    }

    /** The name server has not answered, so the time since the last request tells nothing about the master. */
    public BrokerServers withoutList(long nowNanos) {
        return new BrokerServers(
                master, hasMaster, isMasterListed, slaves, masterListedNanos + (nowNanos - askedNanos), nowNanos);
    }

    public BrokerServers withoutSlave(long id) {
        List<Replica> others = slaves.stream().filter(slave -> slave.id() != id).toList();
        return new BrokerServers(master, hasMaster, isMasterListed, others, masterListedNanos, askedNanos);
    }

    @Nullable
    Replica slave(long id) {
        return slaves.stream().filter(slave -> slave.id() == id).findFirst().orElse(null);
    }
}
