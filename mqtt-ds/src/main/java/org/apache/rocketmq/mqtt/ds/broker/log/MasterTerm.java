// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import java.util.List;
import org.apache.rocketmq.remoting.protocol.EpochEntry;

/**
 * The time in which one process is the master of a broker. Within a term, the commit log only grows.
 *
 * @param bootMillis start of the process by its clock; 0 if unknown
 * @param epoch number of the election in controller mode; otherwise 0
 */
public record MasterTerm(long bootMillis, long epoch) {

    public static final MasterTerm UNKNOWN = new MasterTerm(0, 0);

    /** 0 outside controller mode. */
    public static long latestEpoch(List<EpochEntry> epochs) {
        return epochs.stream().mapToLong(EpochEntry::getEpoch).max().orElse(0);
    }

    public boolean isKnown() {
        return bootMillis > 0;
    }
}
