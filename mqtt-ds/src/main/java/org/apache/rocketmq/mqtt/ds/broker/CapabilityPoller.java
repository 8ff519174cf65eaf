// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.ds.broker.health.BrokerFactsCalls;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RuntimeInfo;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts.Server;
import org.apache.rocketmq.mqtt.ds.capability.Finding;
import org.apache.rocketmq.mqtt.ds.capability.LightQueuePull;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueBudget;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks brokers for their capabilities after each start, and every minute, since settings can change. Thread-safe. */
final class CapabilityPoller {

    private static final Logger LOG = LoggerFactory.getLogger(CapabilityPoller.class);
    private static final long INTERVAL_MILLIS = 60_000;
    private static final Backoff RETRIES = new Backoff(2_000, INTERVAL_MILLIS);

    private final BrokerFactsCalls calls;
    private final Map<Broker, Poll> polls = new ConcurrentHashMap<>();

    /** What a broker told at its start, and when it is asked next. */
    private record Poll(long bootMillis, String version, long dueNanos, int failures) {

        Poll after(long nowNanos, long pauseMillis, int failuresInARow) {
            return new Poll(bootMillis, version, nowNanos + pauseMillis * 1_000_000, failuresInARow);
        }
    }

    CapabilityPoller(BrokerFactsCalls calls) {
        this.calls = calls;
    }

    /** Asks a broker for its capabilities if it was started since the last request. Never fails. */
    CompletionStage<Void> afterStart(Broker broker, Map<String, String> runtimeInfo) {
        long bootMillis = RuntimeInfo.bootMillis(runtimeInfo);
        Poll last = polls.get(broker);
        return bootMillis == (last == null ? 0 : last.bootMillis())
                ? CompletableFuture.completedStage(null)
                : ask(broker, new Poll(bootMillis, RuntimeInfo.version(runtimeInfo), 0, 0));
    }

    void repeat(Collection<Broker> brokers) {
        for (Broker broker : brokers) {
            Poll last = polls.get(broker);
            if (last != null && broker.host().nanos() - last.dueNanos() > 0) {
                var _ = ask(broker, last);
            } else if (broker.lightQueues.hasReachedQuota()) {
                var _ = checkQuota(broker);
            }
        }
    }

    /** Asks RocketMQ 4.9 whether it reads light queues: above its quota, it still accepts each send. Never fails. */
    CompletionStage<Void> checkQuota(Broker broker) {
        Poll last = polls.get(broker);
        LightQueueBudget budget = broker.lightQueues.budget();
        if (last == null || budget == null || !budget.stopsReads()) {
            return CompletableFuture.completedStage(null);
        }
        LightQueuePull change = budget.isExceeded() ? LightQueuePull.ANSWERED : LightQueuePull.TOO_MANY_QUEUES;
        return calls.pull(broker.address(), last.version())
                .thenCompose(pull -> pull == change ? ask(broker, last) : CompletableFuture.completedStage(null))
                .exceptionally(fault -> {
                    LOG.debug("broker={} does not tell whether it reads light queues: {}", broker, fault.toString());
                    return null;
                });
    }

    private CompletionStage<Void> ask(Broker broker, Poll last) {
        Poll next = last.after(broker.host().nanos(), INTERVAL_MILLIS, 0);
        polls.put(broker, next);
        Server master = new Server("", broker.name(), MixAll.MASTER_ID, broker.address());
        return calls.ask(master, last.version()).handle((facts, fault) -> {
            if (fault == null) {
                BrokerCapabilities now = BrokerCapabilities.of(facts);
                broker.mayUseDLedger = !facts.hasConfiguration() || facts.isOn("enableDLegerCommitLog");
                broker.hidesConfiguration = !facts.hasConfiguration();
                broker.isRocketMq = facts.release().isPresent();
                broker.lightQueues.setBudget(LightQueueBudget.of(facts));
                broker.hasQueuesInRocksDb = now.hasLightQueues() && !facts.keepsLightQueuesInFiles();
                broker.hasDuplication = facts.isOn("duplicationEnable");
                logChanges(master, broker.capabilities.update(before -> now), now);
            } else {
                LOG.warn("broker={} does not report its capabilities: {}", broker, fault.toString());
                polls.replace(
                        broker,
                        next,
                        last.after(broker.host().nanos(), RETRIES.pauseMillis(last.failures()), last.failures() + 1));
            }
            return null;
        });
    }

    private static void logChanges(Server master, BrokerCapabilities before, BrokerCapabilities now) {
        if (!before.version().equals(now.version())) {
            LOG.info("broker={} version={}", master, now.version());
        }
        for (Finding finding : now.findings()) {
            if (!before.findings().contains(finding)) {
                LOG.atLevel(finding.level()).log("{}", finding);
            }
        }
        if (now.hasLightQueues() && !before.hasLightQueues()) {
            LOG.info("broker={} delivers to devices", master);
        }
    }
}
