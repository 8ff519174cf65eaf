// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads each key that the files of rocketmq-mqtt can have, in 1.0.1 and in its branches main and develop. */
final class PredecessorFilesTest {

    @TempDir
    Path directory = Path.of("");

    /** Sets a WebSocket port, because a missing one causes a warning. */
    private Configuration read(String file, String text) throws IOException {
        Files.writeString(directory.resolve(file), text);
        return ConfigurationReader.read(directory, Map.of("MQTT_MQTT_WS_PORT", "8888"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "service.conf|username=devices",
                "service.conf|secretKey=secret",
                "service.conf|NAMESRV_ADDR=10.0.0.1:9876;10.0.0.2:9876",
                "service.conf|eventNotifyRetryTopic=notify-retry",
                "service.conf|clientRetryTopic=client-retry",
                "service.conf|clientP2pTopic=p2p",
                "service.conf|metaAddr=10.0.0.1:8081,10.0.0.2:8081,10.0.0.3:8081",
                "service.conf|authThreadNum=32",
                "service.conf|csRpcPort=7001",
                "service.conf|eventNotifyRetryMaxTime=3",
                "service.conf|retainMsgExpire=259200000",
                "service.conf|pullBatch=64",
                "service.conf|threadNum=8",
                "service.conf|staticFirstTopics=a,b",
                "service.conf|enableMetaModule=true",
                "connect.conf|nettySelectorThreadNum=1",
                "connect.conf|nettyWorkerThreadNum=16",
                "connect.conf|mqttPort=1883",
                "connect.conf|mqttTlsPort=8883",
                "connect.conf|mqttWsPort=8888",
                "connect.conf|enableTlsSever=false",
                "connect.conf|needClientAuth=false",
                "connect.conf|sslCaCertFile=/cert/CA.crt",
                "connect.conf|sslServerCertFile=/cert/server.crt",
                "connect.conf|sslServerKeyFile=/cert/server.key",
                "connect.conf|sslServerKeyPassword=secret",
                "connect.conf|maxPacketSizeInByte=65536",
                "connect.conf|highWater=262144",
                "connect.conf|lowWater=16384",
                "connect.conf|maxConn=100000",
                "connect.conf|order=false",
                "connect.conf|maxRetryTime=15",
                "connect.conf|sizeOfNotRollWhenAckSlow=32",
                "connect.conf|queueCacheSize=128",
                "connect.conf|pullBatchSize=32",
                "connect.conf|rpcListenPort=7001",
                "connect.conf|retryIntervalSeconds=3",
                "connect.conf|exporterPort=9090",
                "connect.conf|enablePrometheus=true",
                "connect.conf|exportJvmInfo=true",
                "connect.conf|quicPort=14567",
                "connect.conf|enableQuic=false",
                "connect.conf|coapPort=5683",
                "connect.conf|enableCoapConnect=false",
                "connect.conf|coapSessionTimeout=90000",
                "connect.conf|enableSharedSubscription=false",
                "connect.conf|enableSharedSubscription=true",
                "connect.conf|enableRetain=false",
                "connect.conf|enableSubscriptionIdentifier=false",
                "connect.conf|topicAliasMaximum=10",
                "connect.conf|serverReceiveMaximum=32767",
                "connect.conf|maxTransferCountOnMessageInDisk=8",
                "meta.conf|clusterName=DefaultCluster",
                "meta.conf|allNodeAddress=10.0.0.1:8081",
                "meta.conf|dbPath=/data/db",
                "meta.conf|raftDataPath=/data/raft",
                "meta.conf|selfAddress=10.0.0.1:8081",
                "meta.conf|membersAddress=10.0.0.1:8081,10.0.0.2:8081",
                "meta.conf|metaPort=25000",
                "meta.conf|raftNodePort=8081",
                "meta.conf|maxRetainedTopicNum=10000",
                "meta.conf|electionTimeoutMs=1000",
                "meta.conf|snapshotIntervalSecs=60000",
                "meta.conf|scanNum=10000",
                "meta.conf|raftServiceName=",
            })
    void eachKeyIsAccepted(String file, String line) throws IOException {
        Key<?> key = Keys.find(line.substring(0, line.indexOf('='))).orElseThrow();

        Configuration found = read(file, line);

        assertThat(found.isSet(key)).isEqualTo(key.hasEffect());
        assertThat(found.warnings()).hasSize(key.support() == Key.Support.IGNORED ? 1 : 0);
    }

    @Test
    void itsFilesKeepMessagesToOneClientPrivate() throws IOException {
        assertThat(read("service.conf", "username=fleet\nclientRetryTopic=clientRetry")
                        .get(AclKeys.PRIVATE_P2P))
                .isTrue();
    }

    /** The sample files of rocketmq-mqtt have some keys in different files. */
    @ParameterizedTest
    @ValueSource(strings = {"service.conf", "connect.conf", "meta.conf"})
    void keysWithoutEffectAreAcceptedInEachFile(String file) throws IOException {
        assertThat(read(file, "sslCaCertFile=/cert/CA.crt\nscanNum=1\nthreadNum=1\nenableQuic=false")
                        .warnings())
                .hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"enableTlsSever=true", "needClientAuth=TRUE", "enableQuic=true", "enableCoapConnect=true"})
    void missingFeaturesAreRefused(String line) {
        assertThatThrownBy(() -> read("connect.conf", line)).hasMessageContaining(" (expected: not set): ");
    }
}
