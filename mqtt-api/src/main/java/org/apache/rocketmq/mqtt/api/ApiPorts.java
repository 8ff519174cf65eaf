// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.api.history.History;
import org.apache.rocketmq.mqtt.api.history.Refusals;
import org.apache.rocketmq.mqtt.api.history.TopicActivity;
import org.apache.rocketmq.mqtt.api.history.Traces;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.api.report.SystemSource;
import org.apache.rocketmq.mqtt.common.internal.forward.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch;
import org.apache.rocketmq.mqtt.common.internal.port.ServerSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues;
import org.apache.rocketmq.mqtt.common.internal.state.StoredForwards;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Redelivery;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.jspecify.annotations.Nullable;

/**
 * What the API needs from the other parts of a gateway.
 *
 * @param clients the connected clients; fails while the gateway starts
 * @param report describes this gateway
 * @param draining starts to send the clients of this gateway to others, or ends that
 * @param forgetBroker an operator removed the broker with this name for good; false if this gateway does not know it
 * @param totals asks the metadata
 */
public record ApiPorts(
        Nodes nodes,
        Peers peers,
        ClientDirectory directory,
        Supplier<ConnectedClients> clients,
        LightQueues queues,
        StoredQueues storedQueues,
        Supplier<GatewayReport> report,
        Consumer<Boolean> draining,
        Predicate<String> forgetBroker,
        Supplier<CompletionStage<Totals>> totals,
        Messages messages,
        History history,
        Traces traces,
        Insight insight,
        Devices devices) {

    /**
     * What the API needs for delayed messages, receipts, replays, forwards, AMQP queues and subscriptions of clients.
     *
     * @param publishedReceipts finds those of a message id, as JSON
     * @param forwarding fails while the gateway starts
     * @param subscriptions the same
     * @param namedQueues the same
     * @param takeRates the same; counts a message for the rates of its tenant, unless one is used up
     */
    public record Devices(
            DevicePorts ports,
            Timetable delayed,
            Timetable receipts,
            Function<String, CompletionStage<List<String>>> publishedReceipts,
            StoredForwards forwards,
            Supplier<Forwarding> forwarding,
            Supplier<ServerSubscriptions> subscriptions,
            Supplier<NamedQueues> namedQueues,
            Predicate<Message> takeRates,
            Meters meters) {}

    /**
     * What the API needs for its view of the whole system.
     *
     * @param subscriptions fails while the gateway starts
     * @param chartFolder of this gateway only; need not exist
     */
    public record Insight(
            Supplier<LocalSubscriptions> subscriptions,
            Refusals refusals,
            TopicActivity topics,
            SystemSource system,
            AccessSource access,
            Path chartFolder) {}

    /**
     * What the API needs for messages.
     *
     * @param directTopic first level of the topics for messages to one client
     * @param topicLimits returns what is expected in place of a topic that exceeds a limit, or null
     */
    public record Messages(
            MessageStore store,
            RetainedOrder retained,
            MessageArchive archive,
            Redelivery redelivery,
            RouteTable routes,
            Authorizer authorizer,
            String directTopic,
            MessageSearch search,
            Function<String, @Nullable String> topicLimits,
            boolean checksReading) {}
}
