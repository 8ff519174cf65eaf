// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.trial;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.ds.broker.BatchBody;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.KeyIndex;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls;
import org.apache.rocketmq.mqtt.ds.broker.SendResult;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.EncodedMessages;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestHeaders;
import org.apache.rocketmq.mqtt.ds.capability.TrialResult;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.internal.UniqueKeys;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;

/**
 * Stores a message and a batch, and finds them again in each way that a gateway uses. Gateways do not deliver them. Owns
 * their offsets; one call runs at a time.
 */
public final class TrialMessages {

    private static final long HOLD_MILLIS = 5_000;

    private final AsyncRemotingClient client;
    private final String address;
    private final String topic;
    private final String lightQueue;
    private final UniqueKeys keys;
    private final String key;
    private final byte[] body;

    // of the last send
    private long queueOffset;
    private long logOffset;

    TrialMessages(AsyncRemotingClient client, String address, String topic, String lightQueue) {
        this.client = client;
        this.address = address;
        this.topic = topic;
        this.lightQueue = lightQueue;
        this.keys = new UniqueKeys(client.host());
        this.key = keys.next();
        this.body = ("check " + key).getBytes(StandardCharsets.UTF_8);
    }

    public CompletionStage<TrialResult> send() {
        Map<String, String> properties = new HashMap<>(RequestHeaders.trialProperties(key));
        properties.put(MessageProperties.DISPATCH_LIST, lightQueue);
        return store(
                RequestCode.SEND_MESSAGE_V2,
                RequestHeaders.send(topic, 0, 1, properties, client.host().millis()),
                body);
    }

    public CompletionStage<TrialResult> sendBatch() {
        List<SendCalls.Content> batch = Stream.generate(keys::next)
                .limit(2)
                .map(each -> new SendCalls.Content(RequestHeaders.trialProperties(each), Payload.of(body)))
                .toList();
        return store(
                RequestCode.SEND_BATCH_MESSAGE,
                RequestHeaders.sendBatch(topic, 0, 1, client.host().millis()),
                BatchBody.encode(batch, Map.of()));
    }

    private CompletionStage<TrialResult> store(int code, CommandCustomHeader header, byte[] content) {
        return TrialCalls.result(
                client.call(address, code, header, content, AsyncRemotingClient.TIMEOUT_MILLIS), response -> {
                    if (SendResult.of(response.getCode(), response.getRemark()).stored() != SendResult.IsStored.YES) {
                        return false;
                    }
                    queueOffset = Long.parseLong(field(response, "queueOffset"));
                    logOffset = SendCalls.commitLogOffsetOf(field(response, "msgId"));
                    return true;
                });
    }

    public CompletionStage<TrialResult> readLightQueue() {
        return pull(lightQueue, PullFilter.ALL, 0);
    }

    public CompletionStage<TrialResult> readTopic() {
        return pull(topic, PullFilter.ALL, queueOffset);
    }

    public CompletionStage<TrialResult> readByProperty() {
        return pull(topic, PullFilter.sql(MessageProperties.GATEWAY + " IS NOT NULL"), queueOffset);
    }

    private CompletionStage<TrialResult> pull(String queue, PullFilter filter, long offset) {
        CommandCustomHeader header = filter.addTo(RequestHeaders.pull(queue, 0, offset, 1, HOLD_MILLIS));
        long timeoutMillis = HOLD_MILLIS + BrokerCalls.HELD_PULL_GRACE_MILLIS;
        return TrialCalls.result(
                client.call(address, RequestCode.PULL_MESSAGE, header, null, timeoutMillis), this::hasMessage);
    }

    public CompletionStage<TrialResult> readByPosition() {
        return ask(RequestCode.VIEW_MESSAGE_BY_ID, RequestHeaders.messageAt(logOffset, topic), this::hasMessage);
    }

    public CompletionStage<TrialResult> readByKey() {
        return ask(RequestCode.QUERY_MESSAGE, KeyIndex.query(topic, key), this::hasMessage);
    }

    public CompletionStage<TrialResult> findEnd() {
        return ask(
                RequestCode.GET_MAX_OFFSET,
                RequestHeaders.maxOffset(lightQueue, 0),
                response -> Long.parseLong(field(response, "offset")) > 0);
    }

    public CompletionStage<TrialResult> findManyEnds() {
        return ask(RequestCode.GET_CONSUME_STATS, RequestHeaders.consumeStats(List.of(lightQueue)), response -> true);
    }

    public CompletionStage<TrialResult> findByTime() {
        return ask(
                RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                RequestHeaders.offsetByTime(topic, 0, 0),
                response -> Long.parseLong(field(response, "offset")) <= queueOffset);
    }

    /** Not each kind of store lists the entries. */
    public CompletionStage<TrialResult> findEntries() {
        return TrialCalls.allowed(
                client.call(address, RequestCode.QUERY_CONSUME_QUEUE, RequestHeaders.entries(lightQueue, 0, 0, 1)));
    }

    private CompletionStage<TrialResult> ask(int code, CommandCustomHeader header, Predicate<RemotingCommand> isRight) {
        return TrialCalls.result(
                client.call(address, code, header),
                response -> AsyncRemotingClient.isSuccess(response) && isRight.test(response));
    }

    private static String field(RemotingCommand response, String name) {
        return Objects.requireNonNull(response.getExtFields().get(name), name);
    }

    private boolean hasMessage(RemotingCommand response) {
        return AsyncRemotingClient.isSuccess(response)
                && EncodedMessages.in(response.getBody()).stream()
                        .anyMatch(message -> Arrays.equals(message.getBody(), body));
    }
}
