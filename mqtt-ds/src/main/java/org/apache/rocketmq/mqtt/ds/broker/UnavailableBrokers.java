// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.health.Failure;
import org.apache.rocketmq.mqtt.ds.broker.health.Outage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves out brokers that do not answer or cannot store messages: new messages go to others if there are any. After a
 * first failure without an answer, any answer ends that. Otherwise the broker has to answer a probe and pass a trial,
 * so that topics do not move back and forth. The pause between probes doubles until it stores a message. Thread-safe.
 */
final class UnavailableBrokers {

    private static final Logger LOG = LoggerFactory.getLogger(UnavailableBrokers.class);

    private final Scheduler scheduler;
    private final Function<Broker, CompletionStage<?>> probe;
    private final Meters.Counter outages;
    private final Set<Broker> probed = ConcurrentHashMap.newKeySet(); // with a probe that is planned or open
    private volatile Function<Broker, CompletionStage<Boolean>> trial =
            broker -> CompletableFuture.completedStage(true);
    private volatile Runnable onReturn = () -> {};
    private volatile boolean closed;

    /** @param probe sends any request to a broker; fails if there is no answer */
    UnavailableBrokers(Scheduler scheduler, Function<Broker, CompletionStage<?>> probe, Meters meters) {
        this.scheduler = scheduler;
        this.probe = probe;
        this.outages = meters.counter("mqtt_broker_outages");
    }

    /** @param storing sends a message to a broker; false if it still cannot store */
    void tryWith(Function<Broker, CompletionStage<Boolean>> storing) {
        trial = storing;
    }

    /** The listener runs when a broker that was left out is used again. */
    void onReturn(Runnable listener) {
        onReturn = listener;
    }

    /** A request got no answer. */
    void failed(Broker broker, Throwable why) {
        leaveOut(broker, Failure.of(why), why.toString());
    }

    /** @param why for the log */
    void leaveOut(Broker broker, Failure failure, String why) {
        if (closed) {
            return;
        }
        Outage before = broker.outage.update(outage -> outage.after(failure));
        if (!before.isLeftOut()) {
            outages.increment();
            LOG.warn("broker={} is left out, messages go to other brokers if there are any: {}", broker, why);
            planProbe(broker, before.pauseMillis());
        }
    }

    private void planProbe(Broker broker, long pauseMillis) {
        if (probed.add(broker)) {
            scheduler.after(pauseMillis, () -> probe(broker));
        }
    }

    private void probe(Broker broker) {
        boolean isWanted = broker.isAway() && !closed;
        CompletionStage<Boolean> works = isWanted ? works(broker) : CompletableFuture.completedStage(false);
        works.whenComplete((isUsable, fault) -> {
            if (fault == null && isUsable) {
                useAgain(broker);
            } else if (fault != null) {
                broker.outage.update(outage -> outage.isLeftOut() ? outage.after(Failure.of(fault)) : outage);
            }
            probed.remove(broker);
            Outage before = broker.outage.update(Outage::afterFailedProbe);
            if (before.isLeftOut() && !closed) {
                planProbe(broker, before.pauseMillis());
            }
        });
    }

    private CompletionStage<Boolean> works(Broker broker) {
        return probe.apply(broker)
                .thenCompose(answer -> broker.outage.get().needsProbe()
                        ? trial.apply(broker)
                        : CompletableFuture.completedStage(true));
    }

    private void useAgain(Broker broker) {
        if (broker.outage.update(Outage::end).isLeftOut()) {
            LOG.info("broker={} answers, messages are sent to it again", broker);
            onReturn.run();
        }
    }

    void answered(Broker broker) {
        if (!broker.outage.get().needsProbe()) {
            useAgain(broker);
        }
    }

    void stored(Broker broker) {
        if (!broker.outage.get().isNone()
                && !broker.outage.update(outage -> Outage.NONE).isNone()) {
            LOG.info("broker={} stores messages again", broker);
            onReturn.run();
        }
    }

    /** The gateway closes its connections from now on: failures say nothing about the brokers. */
    void close() {
        closed = true;
    }
}
