// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Part;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.ds.peer.ArrivalNotice;
import org.apache.rocketmq.mqtt.ds.peer.MessageNotices;
import org.apache.rocketmq.mqtt.ds.peer.NoticeProtocol;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.DispatchRun;
import org.junit.jupiter.api.Test;

final class EarlierGatewaysTest {
    private static final QueueName QUEUE = new QueueName("%LMQ%a");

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

    @Test
    void aGatewayThatKnowsNoRunsReadsTheFirstMessageOfEach() {
        cluster.join("earlier", Feature.compatibleWith("2.0.0"))
                .serve(Service.MESSAGES, (node, request) -> CompletableFuture.completedStage(request));

        CompletionStage<MessageNotices> received = protocol.send(
                        "earlier",
                        new MessageNotices(
                                1, List.of(notice(new DispatchRun(1, true)), notice(new DispatchRun(1, false)))))
                .thenApply(protocol::fromLink);

        assertThat(received)
                .succeedsWithin(Duration.ofSeconds(20))
                .usingRecursiveComparison()
                .isEqualTo(new MessageNotices(1, List.of(new ArrivalNotice(QUEUE, "broker-a", 7), notice(null))));
    }

    private static ArrivalNotice notice(DispatchRun run) {
        Message message =
                new Message(new TopicName("a"), Payload.ofUtf8("m"), Qos.AT_LEAST_ONCE, true, new ClientId("d"), 5);
        return new ArrivalNotice(QUEUE, "broker-a", 7, message, Part.WHOLE, false, run);
    }

    private CompletionStage<String> serviceOfANotice() {
        return protocol.send("other", new MessageNotices(0, List.of())).thenApply(Payload::utf8);
    }
}
