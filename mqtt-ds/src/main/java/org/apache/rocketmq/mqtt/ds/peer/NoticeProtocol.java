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

    /** @throws IllegalArgumentException if the format is not that of {@link #send} */
    default MessageNotices fromLink(Payload request) {
        return MessageNotices.decode(request);
    }

    /** The body of a message that stores notices in a feed. */
    default Payload toStored(MessageNotices notices) {
        return notices.encode();
    }

    /** @throws IllegalArgumentException if the format is not that of {@link #toStored} */
    default MessageNotices fromStored(Payload body) {
        return MessageNotices.decode(body);
    }

    /** Whether messages may name feeds. */
    default boolean hasFeeds() {
        return true;
    }
}
