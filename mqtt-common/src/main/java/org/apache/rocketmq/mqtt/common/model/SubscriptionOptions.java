// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

/**
 * What an MQTT 5.0 client chooses for a subscription besides the QoS (MQTT 5.0 sections 3.8.2.1.2 and 3.8.3.1).
 *
 * @param noLocal whether the client does not receive the messages that it publishes itself
 * @param retainAsPublished whether live messages keep the RETAIN flag of their publisher
 * @param identifier number that the client receives with each message of the subscription; 0: none
 */
public record SubscriptionOptions(boolean noLocal, boolean retainAsPublished, int identifier) {
    /** The options of a subscription that was made with MQTT 3.1.1. */
    public static final SubscriptionOptions NONE = new SubscriptionOptions(false, false, 0);

    /** Whether the subscription leaves out a message that its filter matches [MQTT5-3.8.3-3]. */
    public boolean excludes(Message head, ClientId subscriber) {
        return noLocal && subscriber.equals(head.publisher());
    }

    /** If not, a count need not read the messages. */
    public boolean mayExclude() {
        return noLocal;
    }
}
