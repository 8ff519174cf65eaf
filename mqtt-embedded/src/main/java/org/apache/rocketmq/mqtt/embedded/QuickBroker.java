// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.rocketmq.broker.BrokerController;
import org.apache.rocketmq.broker.offset.ConsumerOffsetManager;
import org.apache.rocketmq.broker.offset.LmqConsumerOffsetManager;
import org.apache.rocketmq.broker.processor.PopReviveService;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.mqtt.embedded.queue.LightQueueStart;
import org.apache.rocketmq.store.DefaultMessageStore;

/**
 * A RocketMQ broker that completes its light queues before it listens, and stops faster. Nine of its threads check their
 * stop flag only every one to three seconds, and RocketMQ stops them one after another. This class stops them at the
 * same time, after the broker has left the name server. The ordinary shutdown then stops them again, which has no effect.
 */
final class QuickBroker extends BrokerController {

    private static final long FORGET_PULLS_SECONDS = 5;

    private final List<Runnable> alsoStop;
    private final boolean lightQueuesInRocksDb;

    /** @param alsoStop stopped at the same time */
    QuickBroker(Settings settings, List<Runnable> alsoStop) {
        super(settings.broker, settings.brokerServer, settings.brokerClient, settings.store, settings.auth);
        this.alsoStop = alsoStop;
        this.lightQueuesInRocksDb = settings.lightQueuesInRocksDb;
        if (lightQueuesInRocksDb) {
            Properties reported = new Properties();
            reported.setProperty("mqttLightQueueIndex", "true"); // gateways then give the broker no budget of names
            getConfiguration().registerConfig(reported);
        }
    }

    @Override
    public boolean recoverAndInitService() {
        if (!(getMessageStore() instanceof DefaultMessageStore store)) {
            throw new EmbeddedStartException("messageStorePlugIn: not supported");
        }
        LightQueueStart start = new LightQueueStart(store);
        try {
            return lightQueuesInRocksDb
                    ? start.inRocksDb(super::recoverAndInitService, this::consumedQueues)
                    : start.inFiles(super::recoverAndInitService);
        } catch (Exception e) {
            throw EmbeddedStartException.of("the light queues cannot be loaded", e);
        }
    }

    /** Gateways store no offsets in the broker, so these are queues of other consumers. */
    Set<String> consumedQueues() {
        ConsumerOffsetManager offsets = getConsumerOffsetManager();
        Set<String> keys = new HashSet<>(offsets.getOffsetTable().keySet());
        if (offsets instanceof LmqConsumerOffsetManager light) {
            keys.addAll(light.getLmqOffsetTable().keySet());
        }
        return keys.stream()
                .map(key -> key.substring(0, key.lastIndexOf(ConsumerOffsetManager.TOPIC_GROUP_SEPARATOR)))
                .collect(Collectors.toSet());
    }

    @Override
    public void start() throws Exception {
        super.start();
        Future<?> _ = getScheduledExecutorService()
                .scheduleWithFixedDelay(
                        this::forgetPulls, FORGET_PULLS_SECONDS, FORGET_PULLS_SECONDS, TimeUnit.SECONDS);
    }

    /** For its metrics, RocketMQ would keep the offset of the last pull from each light queue on the heap for ever. */
    private void forgetPulls() {
        getConsumerOffsetManager().getPullOffsetTable().keySet().removeIf(MixAll::isLmq);
    }

    @Override
    protected void unregisterBrokerAll() {
        super.unregisterBrokerAll();
        List<Runnable> slow = new ArrayList<>(alsoStop);
        remotingServerMap.values().forEach(server -> slow.add(server::shutdown));
        slow.add(getBrokerOuterAPI()::shutdown);
        slow.add(getPopMessageProcessor().getPopBufferMergeService()::shutdown);
        for (PopReviveService revive : getAckMessageProcessor().getPopReviveServices()) {
            slow.add(revive::shutdown);
        }
        together(slow);
    }

    private static void together(List<Runnable> tasks) {
        List<Thread> threads = new ArrayList<>();
        for (Runnable task : tasks) {
            Thread thread = new Thread(task, "embedded-rocketmq-stop-" + threads.size());
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                // the ordinary shutdown waits for the threads
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
