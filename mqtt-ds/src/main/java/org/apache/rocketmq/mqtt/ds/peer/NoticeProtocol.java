// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;

/** How the other gateways learn of messages. Any thread. */
@FunctionalInterface
public interface NoticeProtocol {

    static NoticeProtocol over(Peers peers) {
        return (node, notices) -> peers.ask(node, Service.MESSAGES, notices.encode());
    }

    /** Completes when the gateway has taken the notices. */
    CompletionStage<Payload> send(String node, MessageNotices notices);

    /** Whether messages may name feeds. */
    default boolean hasFeeds() {
        return true;
    }
}
