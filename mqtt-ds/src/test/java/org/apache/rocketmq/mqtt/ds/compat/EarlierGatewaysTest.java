// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.ds.peer.ArrivalNotice;
import org.apache.rocketmq.mqtt.ds.peer.MessageNotices;
import org.apache.rocketmq.mqtt.ds.peer.NoticeProtocol;
import org.junit.jupiter.api.Test;

final class EarlierGatewaysTest {

    private final InMemoryCluster cluster = new InMemoryCluster();
    private final InMemoryCluster.Member own = cluster.join("own");
    private final EarlierGateways protocol = new EarlierGateways(NoticeProtocol.over(own), own, own);

    @Test
    void usesTheFormerServiceAndNoFeedsUntilTheLastEarlierGatewayHasEnded() {
        InMemoryCluster.Member other = cluster.join("other");
        for (Service service : List.of(Service.ARRIVALS, Service.MESSAGES)) {
            other.serve(service, (node, request) -> CompletableFuture.completedStage(Payload.ofUtf8(service.name())));
        }
        cluster.join("earlier", Feature.compatibleWith("9dc8cae3"));
        assertThat(protocol.hasFeeds()).isFalse();
        assertThat(serviceOfANotice()).succeedsWithin(Duration.ofSeconds(20)).isEqualTo("ARRIVALS");

        cluster.kill("earlier");

        assertThat(protocol.hasFeeds()).isTrue();
        assertThat(serviceOfANotice()).succeedsWithin(Duration.ofSeconds(20)).isEqualTo("MESSAGES");
    }

    @Test
    void readsTheNoticesThatWereStoredDuringAndAfterAnUpgrade() {
        MessageNotices notices =
                new MessageNotices(0, List.of(new ArrivalNotice(new QueueName("%LMQ%a"), "broker-a", 7)));
        cluster.join("earlier", Feature.compatibleWith("9dc8cae3"));
        Payload during = protocol.toStored(notices);
        cluster.kill("earlier");
        Payload after = protocol.toStored(notices);

        assertThat(EarlierNotices.decode(during)).isEqualTo(notices.notices());
        assertThat(after).isNotEqualTo(during);
        assertThat(List.of(during, after)).map(protocol::fromStored).containsExactly(notices, notices);
    }

    @Test
    void understandsTheRequestsOfEarlierReleasesForTheServiceWithMessages() {
        MessageNotices notices =
                new MessageNotices(5, List.of(new ArrivalNotice(new QueueName("%LMQ%a"), "broker-a", 7)));
        byte[] request = NoticeProtocol.over(own).toStored(notices).bytes();
        assertThat(protocol.fromLink(Payload.of(request))).isEqualTo(notices);

        request[0] = 1;

        assertThat(protocol.fromLink(Payload.of(request))).isEqualTo(notices);
        assertThat(protocol.fromLink(Payload.EMPTY).notices()).isEmpty();
    }

    private CompletionStage<String> serviceOfANotice() {
        return protocol.send("other", new MessageNotices(0, List.of())).thenApply(Payload::utf8);
    }
}
