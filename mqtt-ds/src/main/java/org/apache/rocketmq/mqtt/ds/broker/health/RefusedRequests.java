// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.health;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;

/**
 * The kinds of request that a master or its slaves refuse, although the gateway has no other way to get the answer. That happens after
 * a change of its rights or its version, and would otherwise only delay messages. One entry for each kind; thread-safe.
 */
public final class RefusedRequests {

    /** The client for which the request was made may have left, so that it is not repeated. */
    private static final long SHOWN_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final LongSupplier clock;
    private final Map<Integer, Refusal> latest = new ConcurrentHashMap<>();

    /** @param isDeliberate false for a failure inside the broker, which means nothing if it happens once */
    private record Refusal(String topic, String words, boolean isDeliberate, Streak streak, long atNanos) {}

    public RefusedRequests(LongSupplier clock) {
        this.clock = clock;
    }

    /** Notes an error response that the caller cannot handle, and returns its exception. */
    public GatewayException add(int request, String topic, String what, RemotingCommand response) {
        GatewayException fault = AsyncRemotingClient.refusal(what, response);
        boolean isDeliberate = fault.category() == Category.REFUSED;
        if (isDeliberate || response.getCode() == ResponseCode.SYSTEM_ERROR) {
            long now = clock.getAsLong();
            String words = Failure.detailOf("code " + response.getCode() + ", " + response.getRemark());
            latest.compute(request, (same, before) -> {
                Streak streak = before == null ? new Streak() : before.streak;
                streak.add(now);
                return new Refusal(topic, words, isDeliberate, streak, now);
            });
        }
        return fault;
    }

    /** Rights are granted for each topic, so an answer about another topic ends no refusal. */
    public void answered(int request, String topic, RemotingCommand response) {
        if (!latest.isEmpty() && isServed(response)) {
            latest.computeIfPresent(request, (same, refusal) -> refusal.topic.equals(topic) ? null : refusal);
        }
    }

    private static boolean isServed(RemotingCommand response) {
        return switch (response.getCode()) {
            case ResponseCode.SUCCESS,
                    ResponseCode.PULL_NOT_FOUND,
                    ResponseCode.PULL_RETRY_IMMEDIATELY,
                    ResponseCode.PULL_OFFSET_MOVED,
                    ResponseCode.QUERY_NOT_FOUND -> true;
            default -> false;
        };
    }

    /** For operators: each kind of request with the broker's words. */
    public List<String> describe() {
        long now = clock.getAsLong();
        latest.values().removeIf(each -> now - each.atNanos > SHOWN_NANOS);
        return latest.entrySet().stream()
                .filter(each ->
                        each.getValue().isDeliberate || each.getValue().streak.isLong(now))
                .map(each -> nameOf(each.getKey()) + ": " + each.getValue().words)
                .sorted()
                .toList();
    }

    private static String nameOf(int request) {
        return switch (request) {
            case RequestCode.PULL_MESSAGE -> "pulls";
            case RequestCode.VIEW_MESSAGE_BY_ID -> "reads by log position";
            case RequestCode.QUERY_MESSAGE -> "searches by key";
            case RequestCode.SEARCH_OFFSET_BY_TIMESTAMP -> "searches by time";
            case RequestCode.GET_MAX_OFFSET, RequestCode.QUERY_CONSUME_QUEUE -> "ends of queues";
            case RequestCode.GET_TOPIC_STATS_INFO -> "statistics of topics";

            case RequestCode.GET_BROKER_HA_STATUS -> "the state of its slaves";
            default -> "request " + request;
        };
    }
}
