// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

/**
 * How far a slave has whole messages of a broker, in log positions. A slave reports bytes, and drops a part of a message when it
 * is promoted. So only an earlier end of the master counts. Any thread.
 */
final class CopiedLog {
    private volatile long end;

    /** The end of the master that counts next. Guarded by this. */
    private long awaited;

    long end() {
        return end;
    }

    synchronized void report(long ofMaster, long ofSlave) {
        if (ofSlave >= awaited) {
            end = Math.max(end, ofSlave >= ofMaster ? ofMaster : awaited);
            awaited = ofMaster;
        }
    }
}
