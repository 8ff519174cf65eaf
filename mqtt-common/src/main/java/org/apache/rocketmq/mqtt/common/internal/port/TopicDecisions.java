// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.concurrent.CompletionStage;

/**
 * Stores what an operator decides about a topic of RocketMQ. This gateway follows at once, and the others with {@link #reload}
 * or their next refresh. A decision that is not possible fails with REFUSED, and changes nothing. Safe for any thread.
 */
public interface TopicDecisions {

    /** False for a name that no decision can open. The other methods need a name for which it is true. */
    boolean mayReachDevices(String topic);

    /** The topic that stores the messages of this first level while its own is closed or missing. */
    String defaultBeside(String topic);

    /** Lets devices reach the topic, which need not exist yet. */
    CompletionStage<Void> open(String topic);

    /** Also has the topic's messages in the default topic copied into it. Completes before the copy. */
    CompletionStage<Void> openAndBring(String topic);

    /** Keeps devices from the topic, also if a gateway has created it, or the configuration lists it. */
    CompletionStage<Void> close(String topic);

    CompletionStage<Void> reload();
}
