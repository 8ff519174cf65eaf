// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Payload;

/** Stores notices in the feed of another gateway. */
@FunctionalInterface
public interface NoticeStore {

    /** @param broker gets them if it takes messages, so that they are before later messages in that feed */
    CompletionStage<Void> store(String node, String broker, Payload notices);
}
