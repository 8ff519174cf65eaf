// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.stepback;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.port.LeaseNotices;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the run of a gateway that is cut off from the metadata, when a {@link LeaseWitness} tells it that its lease has ended. That
 * closes its clients: their wills are due, and they can connect elsewhere. Silence confirms nothing, because clients continue in a
 * failure of the metadata. The scheduler's thread owns the state.
 */
public final class LeaseWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LeaseWatch.class);
    private static final long CHECK_MILLIS = 250;
    private static final String LEASE_ENDED =
            "cut off: other gateways reach the metadata, and report that its lease has ended. Check the network of this host";
    private static final String ALONE =
            "cut off: it reaches no metadata, no broker and no other gateway. Check the network of this host";

    /** What a gateway does when it is cut off. The methods do not block. */
    public interface Work {

        /** Closes all clients, gives up the lease, and joins again when the metadata answers. */
        void startNewRun();

        /** Refuses clients at once, which would otherwise wait for their claims in vain. A null reason ends that. */
        void cutOff(@Nullable String reason);
    }

    private final Scheduler scheduler;
    private final Nodes nodes;
    private final Peers peers;
    private final RouteCopy routes;
    private final @Nullable LeaseNotices notices;
    private final Work work;

    /** Checks are counted, and not the time, so that a pause of the process does not count as being alone. */
    private final long mostChecksAlone;

    private final Scheduler.RepeatingTask checking;
    private final LeaseWitness witness;

    private long checksAlone;
    private long reportedRun = RouteCopy.NO_RUN;
    private long endedRun = RouteCopy.NO_RUN;
    private boolean isCutOff;
    private volatile boolean isClosed;

    /**
     * Also makes this gateway a witness for the others.
     *
     * @param notices null if the messages are not in RocketMQ
     */
    public LeaseWatch(
            Scheduler scheduler,
            Nodes nodes,
            Peers peers,
            RouteCopy routes,
            @Nullable LeaseNotices notices,
            Duration lease,
            Work work) {
        this.scheduler = scheduler;
        this.nodes = nodes;
        this.peers = peers;
        this.routes = routes;
        this.notices = notices;
        this.work = work;
        this.mostChecksAlone = lease.toMillis() / CHECK_MILLIS;
        this.witness = new LeaseWitness(scheduler, nodes, peers, routes, notices);
        if (notices != null) {
            notices.listen(run -> scheduler.after(0, () -> reportedRun = Math.max(reportedRun, run)));
        }
        this.checking = scheduler.every(CHECK_MILLIS, this::check);
    }

    private void check() {
        if (isCutOff && nodes.isLeaseSure()) {
            isCutOff = false;
            work.cutOff(null);
        }
        long run = routes.run();
        if (!isInDoubt(run)) {
            checksAlone = 0;
            return;
        }
        List<String> others = nodes.living().stream()
                .map(Nodes.Node::name)
                .filter(name -> !name.equals(nodes.self()))
                .toList();
        List<String> linked = others.stream().filter(peers::isLinked).toList();
        linked.forEach(node -> ask(node, run));
        if (notices == null || others.isEmpty()) {
            return;
        }
        notices.startReading();
        checksAlone = linked.isEmpty() && !notices.canArrive() ? checksAlone + 1 : 0;
        if (reportedRun == run) {
            end(run, LEASE_ENDED);
        } else if (checksAlone > mostChecksAlone) {
            // No report can arrive, but without a broker the clients lose nothing that works.
            end(run, ALONE);
        }
    }

    private boolean isInDoubt(long run) {
        return !isClosed && !nodes.isLeaseSure() && run != RouteCopy.NO_RUN && run == routes.run() && run != endedRun;
    }

    /** The next check repeats a question that fails. */
    private void ask(String node, long run) {
        CompletionStage<Void> _ = LeaseWitness.HAS_ENDED.ask(peers, node, run).thenAccept(hasEnded -> {
            if (hasEnded) {
                scheduler.after(0, () -> end(run, LEASE_ENDED));
            }
        });
    }

    private void end(long run, String reason) {
        if (isInDoubt(run)) {
            endedRun = run;
            isCutOff = true;
            LOG.warn("this gateway closes its clients, and returns by itself. It is {}", reason);
            work.startNewRun();
            work.cutOff(reason);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        checking.stop();
        witness.close();
    }
}
