// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a joining member from starting elections. The Raft library does so itself, until a late request that the leader
 * sent before the removal tells it that the member has caught up. A part of the log can then name it as the only
 * member. Runs on the scheduler of the member, until the partition has added it.
 */
final class ElectionHold implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(ElectionHold.class);

    /** Much shorter than the election timeout. */
    private static final long CHECK_MILLIS = 25;

    private final RaftServer.Division division;
    private final BooleanSupplier isAdded;
    private final Scheduler scheduler;
    private boolean isHeld;

    ElectionHold(RaftServer.Division division, BooleanSupplier isAdded, Scheduler scheduler) {
        this.division = division;
        this.isAdded = isAdded;
        this.scheduler = scheduler;
    }

    @Override
    public void run() {
        boolean mustHold = !isAdded.getAsBoolean();
        // the library accepts the request only in this state, and starts no election before it
        if (mustHold != isHeld && division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING) {
            hold(mustHold);
        }
        if (mustHold || isHeld) {
            scheduler.after(CHECK_MILLIS, this);
        }
    }

    private void hold(boolean wanted) {
        RaftGroupId partition = division.getGroup().getGroupId();
        LeaderElectionManagementRequest request = wanted
                ? LeaderElectionManagementRequest.newPause(ClientId.randomId(), division.getId(), partition, 0)
                : LeaderElectionManagementRequest.newResume(ClientId.randomId(), division.getId(), partition, 0);
        try {
            if (division.getRaftServer().leaderElectionManagement(request).isSuccess()) {
                isHeld = wanted;
            }
        } catch (IOException e) {
            LOG.warn("member={} cannot hold or resume its elections, and tries again", division.getId(), e);
        }
    }
}
