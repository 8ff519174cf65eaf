// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.rocketmq.broker.BrokerController;
import org.apache.rocketmq.broker.metrics.BrokerMetricsManager;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.mqtt.embedded.queue.LightQueueStart;
import org.apache.rocketmq.remoting.netty.NettyRemotingServer;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.store.DefaultMessageStore;

/**
 * The parts of a broker that store and read messages, with one topic. It has no name server, and starts none of the other
 * services, which would cost more than the warm-up itself.
 */
final class WarmUpBroker extends BrokerController implements AutoCloseable {

    private final boolean lightQueuesInRocksDb;

    WarmUpBroker(Settings settings) {
        super(settings.broker, settings.brokerServer, settings.brokerClient, settings.store, settings.auth);
        this.lightQueuesInRocksDb = settings.lightQueuesInRocksDb;
    }

    /** Returns the address at which it listens. */
    InetSocketAddress open(TopicConfig topic) throws Exception {
        getTopicConfigManager().getTopicConfigTable().put(topic.getTopicName(), topic);
        if (!initializeMessageStore() || !loadStore()) {
            throw new EmbeddedStartException("the store of the warm-up cannot be loaded");
        }
        registerMessageStoreHook();
        setBrokerMetricsManager(new BrokerMetricsManager(this));
        initializeResources();
        getMessageStore().start();

        NettyRemotingServer server = new NettyRemotingServer(getNettyServerConfig());
        setRemotingServer(server);
        server.setRemotingMetricsManager(getBrokerMetricsManager().getRemotingMetricsManager());
        server.registerProcessor(RequestCode.SEND_MESSAGE_V2, getSendMessageProcessor(), getSendMessageExecutor());
        server.registerProcessor(RequestCode.PULL_MESSAGE, getPullMessageProcessor(), getPullMessageExecutor());
        server.start();
        return new InetSocketAddress(Settings.LOOPBACK, server.localListenPort());
    }

    private boolean loadStore() throws Exception {
        LightQueueStart start = new LightQueueStart((DefaultMessageStore) getMessageStore());
        Callable<Boolean> load = getMessageStore()::load;
        return lightQueuesInRocksDb ? start.inRocksDb(load, Set::of) : start.inFiles(load);
    }

    @Override
    protected void unregisterBrokerAll() {
        // It is not registered.
    }

    /** Takes three seconds, which RocketMQ's store sleeps. */
    @Override
    public void close() {
        shutdown();
    }
}
