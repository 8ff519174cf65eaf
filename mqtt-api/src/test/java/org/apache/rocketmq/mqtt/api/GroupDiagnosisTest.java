// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.junit.jupiter.api.Test;

/** The client {@code car} is a member of a group, which another gateway reads. */
final class GroupDiagnosisTest extends DeliveryQuestions {

    private static final String GROUP = "$share/g/a/#";
    private static final ClientId SESSION = new ClientId(GROUP);

    private void join(String client, String spelling, Delivery... inflight) {
        TopicFilter shared = new TopicFilter(spelling);
        events.subscriptionStarted(new ClientId(client), true, shared, StartPoint.EARLIEST);
        directory.store(
                client, new SessionState(Map.of(shared, Qos.AT_LEAST_ONCE), Map.of(), List.of(inflight), Map.of()));
    }

    private void begin(long position) {
        join("car", GROUP);
        events.subscriptionStarted(SESSION, true, FILTER, at(position));
    }

    private SessionState state(long position, Delivery... inflight) {
        return new SessionState(
                Map.of(FILTER, Qos.EXACTLY_ONCE), Map.of(queue, at(position)), List.of(inflight), Map.of());
    }

    private void read(long position, Delivery... inflight) {
        directory.connect(GROUP, "two", state(position, inflight));
    }

    private Delivery sent(long position) {
        return new Delivery(1, Qos.AT_LEAST_ONCE, false, new Delivery.Queued(queue, "b", position, position));
    }

    @Test
    void countsTheMessagesAheadInTheGroup() throws Exception {
        begin(0);
        read(3);
        for (String client : List.of("car", GROUP, "$oshare/g/a/#")) {
            assertThat(why(client)).startsWith("waiting: The message waits behind 2 others in the queue of the group");
        }
        assertThat(why(message(1, "expired"), "car")).startsWith("expired");

        directory.store(GROUP, state(3));
        assertThat(why("car")).startsWith("waiting: The group has no connected member since");
        assertThat(why(message(0, "plain"), "car")).startsWith("was_away");
    }

    @Test
    void findsTheGroupWithoutAName() throws Exception {
        join("car", "$queue/a/#");
        directory.store("$share/$queue/a/#", state(5));

        assertThat(why("car")).startsWith("waiting");
        assertThat(why("$queue/a/#")).startsWith("waiting");
        assertThat(why("$queue/b")).startsWith("no_subscription");
        assertThat(why(GROUP)).startsWith("unknown: The group has no session");
    }

    @Test
    void tellsThatAMemberHasTheMessage() throws Exception {
        begin(0);
        read(6, sent(5));
        assertThat(why("car")).startsWith("in_flight: The message is in flight at a member of the group");

        join("car", GROUP, sent(5));
        assertThat(why("car")).startsWith("in_flight").contains("the client has not acknowledged it");
        directory.store(GROUP, state(6, sent(5)));
        assertThat(why(GROUP)).as("all members have left").startsWith("waiting");
    }

    @Test
    void onlyTheOnlyMemberIsKnownToHaveGotTheMessage() throws Exception {
        begin(0);
        read(6, sent(4));
        join("bus", "$share/other/a/#");
        assertThat(why("car")).startsWith("delivered").endsWith("The client was the only member.");

        join("bus", "$oshare/g/a/#");
        assertThat(why("car"))
                .startsWith("unknown: A member of the group got the message")
                .contains("may have been another member");
        assertThat(why(GROUP)).startsWith("delivered: A member of the group got the message");
    }

    @Test
    void thePositionOfTheGroupIsNotAlwaysAProof() throws Exception {
        begin(0);
        read(6);

        assertThat(why(message(0, "plain"), GROUP)).startsWith("unknown").contains("QoS 0");
        assertThat(why(message(2, "plain"), GROUP)).startsWith("unknown").contains("QoS 2");
        assertThat(why(message(1, "expired"), GROUP)).startsWith("unknown").contains("expired");
        assertThat(why("a.1", GROUP)).as("before the gateways started").startsWith("unknown");
        serving.traces.omitted(SESSION, OmittedMessages.single(queue, "b", 5, Omission.LARGER_THAN_ACCEPTED));
        assertThat(why(GROUP)).startsWith("unknown").contains("larger than a member accepts");
        serving.traces.omitted(SESSION, OmittedMessages.refused(new Delivery.Queued(queue, "b", 5, 5), 0x80));
        assertThat(why("car")).isEqualTo("skipped: A member of the group refused the message (0x80).");
    }

    @Test
    void readsTheDiscardsOfRelease220() throws Exception {
        begin(0);
        read(6);
        String since = "'1970-01-01T00:00:00Z'";
        Payload evidence = Payload.ofUtf8("{changes:[],changedFilters:[],changesSince:" + since
                + ",connections:[],connectionsSince:" + since + ",omissions:{'" + queue.value()
                + "':'NOT_REPEATED'},moves:{},omissionsSince:" + since
                + ",discards:{'" + queue.value()
                + "':'TOO_OLD'},background:{refusals:[],denials:[],steps:[],members:[],subscriptionsSince:" + since
                + ",isComplete:true}}");
        cluster.join("old")
                .serve(Peers.Service.OPERATIONS, (node, request) -> CompletableFuture.completedStage(evidence));

        assertThat(why(GROUP)).contains("backlogMaxAge");
    }

    @Test
    void knowsThatTheGroupBeganLater() throws Exception {
        begin(6);
        read(6);

        assertThat(why("car")).startsWith("subscribed_later: The group began at");
        assertThat(why(message(1, "retained"), "car"))
                .as("groups get no retained messages")
                .startsWith("subscribed_later");
    }

    @Test
    void anEarlierGroupMayHaveGotTheMessage() throws Exception {
        events.subscriptionEnded(SESSION, true, FILTER);
        begin(6);
        read(6);

        assertThat(why("car")).startsWith("unknown: The group began at").contains("An earlier group");
    }
}
