// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.rocketmq.auth.config.AuthConfig;
import org.apache.rocketmq.common.BrokerConfig;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.namesrv.NamesrvConfig;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyServerConfig;
import org.apache.rocketmq.store.config.MessageStoreConfig;

/** The configuration objects of RocketMQ for a small broker on 127.0.0.1. */
final class Settings {

    static final String LOOPBACK = "127.0.0.1";

    /** The property that keeps light queues in RocksDB. Unlike in RocketMQ, it needs no other, and is on by default. */
    static final String IN_ROCKSDB = "combineCQUseRocksdbForLmq";

    /** How long the broker remembers the filter of a pull. It does so for each queue, by default for ten minutes. */
    private static final long PULL_FILTER_MILLIS = 5_000;

    /** For 1,000 messages, since most light queues have few. Other queues would need too many of these files. */
    private static final int SMALL_QUEUE_FILE_BYTES = 20_000;

    private static final Map<String, String> DEFAULTS = Map.ofEntries(
            Map.entry("enablePropertyFilter", "true"),
            // It shares its host with the gateway, so a loss of power would also take the gateway's copies.
            Map.entry("flushDiskType", "SYNC_FLUSH"),
            // light queues
            Map.entry("enableLmq", "true"),
            Map.entry("enableMultiDispatch", "true"),
            Map.entry("maxLmqConsumeQueueNum", "2000000"),
            Map.entry(IN_ROCKSDB, "true"),
            // After a crash, index all that the queues lack, not only the last ten files of the commit log.
            Map.entry("commitLogRecoverMaxNum", "1000000"),
            Map.entry("mappedFileSizeCommitLog", "67108864"),
            // the index of keys, in small files: the gateway finds messages of interrupted sends with it
            Map.entry("messageIndexEnable", "true"),
            Map.entry("maxHashSlotNum", "10000"),
            Map.entry("maxIndexNum", "40000"),
            Map.entry("enableCompaction", "false"),
            // Each flush compares the whole timer wheel of 38 MB. After a crash it is restored from the timer log.
            Map.entry("timerFlushIntervalMs", "10000"),
            Map.entry("diskMaxUsedSpaceRatio", "95"),
            Map.entry("diskSpaceWarningLevelRatio", "97"),
            Map.entry("diskSpaceCleanForciblyRatio", "96"),
            // Keeps the order of a connection, so that gateways can have several messages of a device in flight: one
            // thread, and no message is refused for a moment.
            Map.entry("sendMessageThreadPoolNums", "1"),
            Map.entry("sendThreadPoolQueueCapacity", "1000000"),
            Map.entry("brokerFastFailureEnable", "false"),
            Map.entry("osPageCacheBusyTimeOutMills", "10000000"),
            // The threads of the sockets also decode and encode, which saves two hand-offs for each request.
            Map.entry("serverNettyWorkerGroupEnable", "false"),
            // Otherwise each entry of a consume queue or light queue costs two system calls.
            Map.entry("putConsumeQueueDataByFileChannel", "false"),
            // few threads
            Map.entry("pullMessageThreadPoolNums", "4"),
            Map.entry("litePullMessageThreadPoolNums", "2"),
            Map.entry("ackMessageThreadPoolNums", "2"),
            Map.entry("putMessageFutureThreadPoolNums", "2"),
            Map.entry("processReplyMessageThreadPoolNums", "1"),
            Map.entry("queryMessageThreadPoolNums", "2"),
            Map.entry("adminBrokerThreadPoolNums", "2"),
            Map.entry("clientManageThreadPoolNums", "2"),
            Map.entry("consumerManageThreadPoolNums", "2"),
            Map.entry("heartbeatThreadPoolNums", "1"),
            Map.entry("endTransactionThreadPoolNums", "1"),
            Map.entry("loadBalanceProcessorThreadPoolNums", "1"),
            Map.entry("serverWorkerThreads", "2"),
            Map.entry("serverSelectorThreads", "2"));

    final Path dataFolder;
    final boolean joinsNameServer;
    final boolean lightQueuesInRocksDb;
    final BrokerConfig broker = new QuickBrokerConfig();
    final MessageStoreConfig store = new MessageStoreConfig();
    final NettyServerConfig brokerServer = new NettyServerConfig();
    final NettyClientConfig brokerClient = new NettyClientConfig();
    final AuthConfig auth = new AuthConfig();
    final NamesrvConfig nameServer = new NamesrvConfig();
    final NettyServerConfig nameServerServer = new NettyServerConfig();
    final NettyClientConfig nameServerClient = new NettyClientConfig();

    @SuppressWarnings("deprecation") // a broker can still use DLedger
    Settings(EmbeddedOptions options) {
        dataFolder = options.dataFolder().toAbsolutePath().normalize();
        joinsNameServer = options.properties().containsKey("namesrvAddr");
        DEFAULTS.forEach(this::set);
        options.properties().forEach(this::set);
        lightQueuesInRocksDb = store.isCombineCQUseRocksdbForLmq()
                && !store.isEnableRocksDBStore()
                && !store.isEnableDLegerCommitLog();
        lightQueues(options);
        nameServer(options);
        broker(options);
        store(options, dataFolder.resolve("store"));
    }

    private void lightQueues(EmbeddedOptions options) {
        store.setCombineCQUseRocksdbForLmq(false); // until the store exists: see LightQueueStart
        if (lightQueuesInRocksDb) {
            store.setRocksdbCQDoubleWriteEnable(false);
            if (!options.properties().containsKey("subscriptionExpiredTimeout")) {
                broker.setSubscriptionExpiredTimeout(PULL_FILTER_MILLIS);
            }
        } else if (!options.properties().containsKey("mappedFileSizeConsumeQueue")) {
            store.setMappedFileSizeConsumeQueue(SMALL_QUEUE_FILE_BYTES);
        }
    }

    private void nameServer(EmbeddedOptions options) {
        Path folder = dataFolder.resolve("namesrv");
        nameServer.setRocketmqHome(dataFolder.toString());
        nameServer.setKvConfigPath(folder.resolve("kvConfig.json").toString());
        nameServer.setConfigStorePath(folder.resolve("namesrv.properties").toString());
        nameServerServer.setBindAddress(LOOPBACK);
        nameServerServer.setListenPort(options.nameServerPort());
        nameServerServer.setServerWorkerThreads(2);
        nameServerServer.setServerSelectorThreads(1);
    }

    private void broker(EmbeddedOptions options) {
        broker.setRocketmqHome(dataFolder.toString());
        broker.setBrokerConfigPath(dataFolder.resolve("broker.properties").toString());
        broker.setBrokerName(options.brokerName());
        if (!options.properties().containsKey("brokerId")) {
            broker.setBrokerId(MixAll.MASTER_ID);
        }
        broker.setBrokerIP1(LOOPBACK);
        broker.setBrokerIP2(LOOPBACK);
        // After the first transactional message, RocketMQ 5.5.0 would keep one core busy with the default values.
        broker.setTransactionOpBatchInterval(Integer.MAX_VALUE);
        broker.setTransactionOpMsgMaxSize(1);
        brokerServer.setBindAddress(LOOPBACK);
        brokerServer.setListenPort(options.brokerPort());
        auth.setConfigName(options.brokerName());
        auth.setClusterName(broker.getBrokerClusterName());
        auth.setAuthConfigPath(dataFolder.resolve("store").resolve("config").toString());
    }

    private void store(EmbeddedOptions options, Path root) {
        store.setStorePathRootDir(root.toString());
        store.setStorePathCommitLog(root.resolve("commitlog").toString());
        if (!options.properties().containsKey("haListenPort")) {
            store.setHaListenPort(0); // see OptionalReplication
        }
    }

    /** Sets a property in each configuration object that has it. Fails if the name or the value is wrong. */
    private void set(String name, String value) {
        Properties one = new Properties();
        one.setProperty(name, value);
        boolean known = false;
        for (Object config : List.of(broker, store, brokerServer, brokerClient, auth)) {
            MixAll.properties2Object(one, config);
            String now = MixAll.object2Properties(config).getProperty(name);
            known |= now != null;
            if (now != null && !now.equals(value.trim())) {
                throw new EmbeddedStartException(name + ": " + value + " is not understood (it is " + now + ")");
            }
        }
        if (!known) {
            throw new EmbeddedStartException(name + ": no such broker property");
        }
    }
}
