// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.CONNECT;
import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.META;
import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.SERVICE;
import static org.apache.rocketmq.mqtt.launcher.config.Key.ignored;
import static org.apache.rocketmq.mqtt.launcher.config.Key.unsupported;

import java.util.List;

/** The keys of rocketmq-mqtt 1.0.1 and its branches that have no effect here. Each file may contain them. */
final class PredecessorKeys {
    private PredecessorKeys() {}

    static final List<Key<?>> ALL = List.of(
            ignored(SERVICE, "clientP2pTopic", "each RocketMQ topic can carry messages to a single client"),
            ignored(SERVICE, "eventNotifyRetryMaxTime", "a notification is kept until its gateway has read it"),
            ignored(SERVICE, "retainMsgExpire", "retained messages are kept until they are replaced or cleared"),
            ignored(SERVICE, "authThreadNum", "the gateway chooses"),
            ignored(SERVICE, "pullBatch", "the gateway chooses"),
            ignored(SERVICE, "threadNum", "the gateway chooses"),
            ignored(SERVICE, "enableMetaModule", "the gateway always has metadata"),
            ignored(SERVICE, "staticFirstTopics", "the gateway asks RocketMQ for its topics"),
            unsupported(CONNECT, "enableTlsSever", "set mqttTlsPort"),
            unsupported(CONNECT, "needClientAuth", "set tlsClientAuth"),
            ignored(CONNECT, "sslCaCertFile", "set tlsClientCa"),
            ignored(CONNECT, "sslServerCertFile", "set tlsCertificate"),
            ignored(CONNECT, "sslServerKeyFile", "set tlsKey"),
            ignored(CONNECT, "sslServerKeyPassword", "set tlsKey to a file without a password"),
            unsupported(CONNECT, "enableQuic", "set mqttQuicPort"),
            ignored(CONNECT, "quicPort", "set mqttQuicPort"),
            unsupported(CONNECT, "enableCoapConnect", "there is no CoAP"),
            ignored(CONNECT, "coapPort", "there is no CoAP"),
            ignored(CONNECT, "coapSessionTimeout", "there is no CoAP"),
            ignored(CONNECT, "nettySelectorThreadNum", "the gateway uses one thread"),
            ignored(CONNECT, "order", "messages of one topic always keep their order"),
            ignored(CONNECT, "sizeOfNotRollWhenAckSlow", "the gateway chooses"),
            ignored(CONNECT, "queueCacheSize", "set windowMemoryBytes, for all queues together"),
            ignored(CONNECT, "pullBatchSize", "the gateway chooses"),
            ignored(CONNECT, "maxTransferCountOnMessageInDisk", "the gateway chooses"),
            ignored(CONNECT, "rpcListenPort", "set csRpcPort"),
            ignored(CONNECT, "enablePrometheus", "metrics are always there"),
            ignored(CONNECT, "exportJvmInfo", "metrics always include those of the JVM"),
            ignored(CONNECT, "enableRetain", "retained messages are always supported"),
            ignored(CONNECT, "enableSharedSubscription", "shared subscriptions are always supported"),
            ignored(CONNECT, "enableSubscriptionIdentifier", "subscription identifiers are always supported"),
            ignored(CONNECT, "topicAliasMaximum", "clients may use 16 topic aliases"),
            ignored(CONNECT, "serverReceiveMaximum", "set `receiveMaximum`"),
            unsupported(META, "raftServiceName", "set membersAddress"),
            ignored(META, "raftNodePort", "set selfAddress"),
            ignored(META, "metaPort", "set selfAddress"),
            ignored(META, "allNodeAddress", "set membersAddress"),
            ignored(META, "clusterName", "set membersAddress"),
            ignored(META, "dbPath", "set metaDirectory"),
            ignored(META, "raftDataPath", "set metaDirectory"),
            ignored(META, "maxRetainedTopicNum", "the disk is the only limit"),
            ignored(META, "electionTimeoutMs", "the members choose"),
            ignored(META, "snapshotIntervalSecs", "set snapshotEntries"),
            ignored(META, "scanNum", "the gateway chooses"));
}
