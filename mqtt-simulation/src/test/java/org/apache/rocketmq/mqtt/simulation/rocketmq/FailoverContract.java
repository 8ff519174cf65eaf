// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import static org.apache.rocketmq.mqtt.simulation.rocketmq.Servers.bodies;
import static org.apache.rocketmq.mqtt.simulation.rocketmq.Servers.messages;
import static org.apache.rocketmq.mqtt.simulation.rocketmq.Servers.pull;
import static org.apache.rocketmq.mqtt.simulation.rocketmq.Servers.request;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.EpochEntry;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.ClusterInfo;
import org.apache.rocketmq.remoting.protocol.body.EpochEntryCache;
import org.apache.rocketmq.remoting.protocol.body.HARuntimeInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What RocketMQ and its model show after a controller has elected a slave that is behind. */
abstract class FailoverContract {
    static final BrokerSetup SETUP = new BrokerSetup(Flavour.V5_5_1, Replication.CONTROLLER_ASYNC, false, true, false);

    /** Both servers have it from their start. */
    private static final String TOPIC = RocketMq.CLUSTER + "_REPLY_TOPIC";

    private static final String LIGHT = "%LMQ%failover";

    private Servers servers;

    abstract Servers start(Path folder) throws IOException;

    @Test
    void newMessagesTakeThePlaceOfLostOnes(@TempDir Path folder) throws IOException {
        try (Servers started = start(folder)) {
            servers = started;
            InetSocketAddress former = servers.master();
            InetSocketAddress next = servers.slave();
            servers.awaitUntil(() -> isListedAsMaster(former));
            store(former, "kept");
            servers.awaitUntil(
                    () -> status(former).getInSyncSlaveNums() == 1 && read(next).size() == 1);
            int epoch = lastEpoch(former).getEpoch();
            servers.stopReplication();
            MessageExt lost = store(former, "lost");

            servers.failOver(() -> isListedAsMaster(next) && status(next).isMaster());
            MessageExt first = store(next, "new");

            assertThat(lastEpoch(next).getEpoch()).isGreaterThan(epoch);
            assertThat(first.getCommitLogOffset())
                    .isEqualTo(lost.getCommitLogOffset())
                    .isEqualTo(lastEpoch(next).getStartOffset());
            assertThat(first.getQueueOffset()).isEqualTo(lost.getQueueOffset());
            assertThat(read(next)).containsExactly("kept", "new");
            assertThat(messages(servers.call(next, pull(LIGHT, 0, 0))))
                    .map(MessageExt::getStoreHost)
                    .containsExactly(former, next);
            servers.awaitUntil(() -> read(former).contains("new"));
            assertThat(read(former)).containsExactly("kept", "new");
            assertThat(status(former).isMaster()).isFalse();
            assertThat(lastEpoch(former).getEpoch()).isEqualTo(lastEpoch(next).getEpoch());
            RemotingCommand refusal = send(former, "refused");
            assertThat(refusal.getCode()).as(refusal.getRemark()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        }
    }

    private RemotingCommand send(InetSocketAddress server, String body) {
        return servers.call(
                server, Servers.send(TOPIC, 0, body, Map.of("UNIQ_KEY", body, "INNER_MULTI_DISPATCH", LIGHT)));
    }

    private MessageExt store(InetSocketAddress server, String body) {
        servers.awaitUntil(() -> send(server, body).getCode() == ResponseCode.SUCCESS);
        servers.awaitUntil(() -> read(server).contains(body));
        return messages(servers.call(server, pull(LIGHT, read(server).indexOf(body), 0)))
                .get(0);
    }

    private List<String> read(InetSocketAddress server) {
        return bodies(servers.call(server, pull(LIGHT, 0, 0)));
    }

    private boolean isListedAsMaster(InetSocketAddress server) {
        String address = server.getAddress().getHostAddress() + ":" + server.getPort();
        return ask(servers.nameServer(), RequestCode.GET_BROKER_CLUSTER_INFO, ClusterInfo.class)
                .getBrokerAddrTable()
                .values()
                .stream()
                .anyMatch(broker -> address.equals(broker.getBrokerAddrs().get(0L)));
    }

    private HARuntimeInfo status(InetSocketAddress server) {
        return ask(server, RequestCode.GET_BROKER_HA_STATUS, HARuntimeInfo.class);
    }

    private EpochEntry lastEpoch(InetSocketAddress server) {
        List<EpochEntry> all = ask(server, RequestCode.GET_BROKER_EPOCH_CACHE, EpochEntryCache.class)
                .getEpochList();
        return all.get(all.size() - 1);
    }

    private <T> T ask(InetSocketAddress server, int code, Class<T> type) {
        return RemotingSerializable.decode(servers.call(server, request(code)).getBody(), type);
    }
}
