// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recognizes responses of access control, and logs a missing right once a minute for each server. Thread-safe. */
public record AccessDenial(LogThrottle throttle) {

    private static final Logger LOG = LoggerFactory.getLogger(AccessDenial.class);

    /** Since 5.5.1, a broker answers this to a read by position with a wrong topic, also without access control. */
    private static final String OTHER_TOPIC = "The topic does not match";

    private record Missing(String server, String right) {}

    /** Whether the remark of a SYSTEM_ERROR comes from access control: RocketMQ 4.9 has no code for it. */
    public static boolean isIn(@Nullable String remark) {
        return remark != null && remark.contains("AclException");
    }

    /** Whether access control rejected the request. A broker that forbids it to all clients uses the same code. */
    public static boolean isIn(RemotingCommand response) {
        return switch (response.getCode()) {
            case ResponseCode.SYSTEM_ERROR -> isIn(response.getRemark());
            case ResponseCode.NO_PERMISSION ->
                Stream.of("the broker[", "the topic[", "recall failed", OTHER_TOPIC)
                        .noneMatch(String.valueOf(response.getRemark())::startsWith);
            default -> false;
        };
    }

    /** Whether the message at a position is neither in the topic that the request has named, nor in such a light queue. */
    public static boolean isOfOtherTopic(RemotingCommand response) {
        return response.getCode() == ResponseCode.NO_PERMISSION
                && String.valueOf(response.getRemark()).startsWith(OTHER_TOPIC);
    }

    /** @return whether it was logged */
    boolean check(String server, int request, @Nullable CommandCustomHeader header, RemotingCommand response) {
        if (!isIn(response)) {
            return false;
        }
        String topic = RequestHeaders.topicOf(header);
        if (request == RequestCode.GET_CONSUME_STATS // it only saves requests
                || (request == RequestCode.VIEW_MESSAGE_BY_ID && topic.isEmpty()) // no right would help
                || !throttle.isDue(new Missing(server, right(request)))) {
            return false;
        }
        LOG.error(
                "server={} denies access: topic={} right={} (expected: granted to the user of rocketmqAccessKey, with the"
                        + " commands that bin/mqtt.sh check prints): {}",
                server,
                topic.isEmpty() ? "-" : topic,
                right(request),
                response.getRemark());
        return true;
    }

    /** The name of the right in RocketMQ 5, and in 4.9 if it differs. */
    private static String right(int request) {
        return switch (request) {
            case RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE, RequestCode.RECALL_MESSAGE -> "PUB";
            case RequestCode.PULL_MESSAGE, RequestCode.QUERY_MESSAGE -> "SUB";
            case RequestCode.UPDATE_AND_CREATE_TOPIC -> "CREATE (4.9: admin)";
            case RequestCode.DELETE_TOPIC_IN_BROKER -> "DELETE (4.9: admin)";
            case RequestCode.GET_BROKER_CONFIG, RequestCode.GET_BROKER_RUNTIME_INFO, RequestCode.GET_BROKER_HA_STATUS ->
                "GET on the cluster";
            default -> "GET";
        };
    }
}
