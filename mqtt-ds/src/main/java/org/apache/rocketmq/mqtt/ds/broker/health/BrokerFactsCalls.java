// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.health;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AccessDenial;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestHeaders;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RuntimeInfo;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.mqtt.ds.capability.BrokerVersion;
import org.apache.rocketmq.mqtt.ds.capability.LightQueuePull;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.GetBrokerLiteInfoResponseBody;
import org.apache.rocketmq.remoting.protocol.body.KVTable;

/** Collects the {@link BrokerFacts} of a server with requests that change nothing. */
public record BrokerFactsCalls(AsyncRemotingClient client) {

    /** Always empty. All gateways use the same queue, since a pull makes the broker keep the queue in memory. */
    private static final String EMPTY_QUEUE = "%LMQ%mqtt-gateway-probe";

    /** @return without the facts whose request is rejected; fails with RETRY if the server does not answer */
    public CompletionStage<BrokerFacts> ask(BrokerFacts.Server server) {
        return ask(
                server,
                client.call(server.address(), RequestCode.GET_BROKER_RUNTIME_INFO, null)
                        .thenApply(BrokerFactsCalls::version));
    }

    /** Saves the costly request for the version. */
    public CompletionStage<BrokerFacts> ask(BrokerFacts.Server server, String version) {
        return ask(server, CompletableFuture.completedStage(version));
    }

    private CompletionStage<BrokerFacts> ask(BrokerFacts.Server server, CompletionStage<String> version) {
        String address = server.address();
        CompletionStage<RemotingCommand> settings = client.call(address, RequestCode.GET_BROKER_CONFIG, null);
        CompletionStage<RemotingCommand> pull = pullEmptyQueue(address);
        return version.thenCompose(known ->
                settings.thenCombine(pull, (configuration, pulled) -> facts(server, known, configuration, pulled)));
    }

    private CompletionStage<RemotingCommand> pullEmptyQueue(String address) {
        return client.call(address, RequestCode.PULL_MESSAGE, RequestHeaders.pull(EMPTY_QUEUE, 0, 0, 1, 0));
    }

    public CompletionStage<LightQueuePull> pull(String address, String version) {
        return pullEmptyQueue(address).thenApply(response -> pullResult(version, response));
    }

    /** @param quota {@code maxLmqConsumeQueueNum}, even if the broker does not enforce it */
    public record LightQueueCount(long queues, long quota) {}

    /** Empty if the broker does not tell it. Fails if it is busy, or does not answer. */
    public CompletionStage<Optional<LightQueueCount>> lightQueueCount(String address) {
        return client.call(address, RequestCode.GET_BROKER_LITE_INFO, null).thenApply(response -> {
            if (response.getCode() == ResponseCode.SYSTEM_BUSY) {
                throw AsyncRemotingClient.refusal("light queues of " + address, response);
            }
            if (!AsyncRemotingClient.isSuccess(response) || response.getBody() == null) {
                return Optional.empty();
            }
            GetBrokerLiteInfoResponseBody info =
                    RemotingSerializable.decode(response.getBody(), GetBrokerLiteInfoResponseBody.class);
            return Optional.of(new LightQueueCount(info.getCurrentLmqNum(), info.getMaxLmqNum()));
        });
    }

    private static BrokerFacts facts(
            BrokerFacts.Server server, String version, RemotingCommand configuration, RemotingCommand pulled) {
        LightQueuePull pull = pullResult(version, pulled);
        String refusal = pull == LightQueuePull.FORBIDDEN
                ? refusal("light queues", pulled)
                : refusal("configuration", configuration);
        return new BrokerFacts(server, version, configuration(configuration), pull, refusal);
    }

    private static String version(RemotingCommand runtimeInfo) {
        return AsyncRemotingClient.isSuccess(runtimeInfo) && runtimeInfo.getBody() != null
                ? RuntimeInfo.version(RemotingSerializable.decode(runtimeInfo.getBody(), KVTable.class)
                        .getTable())
                : "";
    }

    public static Map<String, String> configuration(RemotingCommand response) {
        return AsyncRemotingClient.isSuccess(response) && response.getBody() != null
                ? BrokerFacts.configuration(new String(response.getBody(), StandardCharsets.UTF_8))
                : Map.of();
    }

    private static String refusal(String what, RemotingCommand response) {
        return AsyncRemotingClient.isSuccess(response)
                ? ""
                : what + " refused with code " + response.getCode() + ", " + response.getRemark();
    }

    private static LightQueuePull pullResult(String version, RemotingCommand response) {
        if (AccessDenial.isIn(response)) {
            return LightQueuePull.FORBIDDEN;
        }
        return switch (response.getCode()) {
            case ResponseCode.SUCCESS,
                    ResponseCode.PULL_NOT_FOUND,
                    ResponseCode.PULL_RETRY_IMMEDIATELY,
                    ResponseCode.PULL_OFFSET_MOVED -> LightQueuePull.ANSWERED;
            case ResponseCode.TOPIC_NOT_EXIST -> LightQueuePull.NO_SUCH_TOPIC;
            case ResponseCode.SYSTEM_ERROR ->
                String.valueOf(response.getRemark()).contains("getMessage return null") && isVersion4(version)
                        ? LightQueuePull.TOO_MANY_QUEUES
                        : LightQueuePull.UNKNOWN;
            default -> LightQueuePull.UNKNOWN;
        };
    }

    private static boolean isVersion4(String version) {
        return BrokerVersion.parse(version).map(BrokerVersion::major).orElse(0) == 4;
    }
}
