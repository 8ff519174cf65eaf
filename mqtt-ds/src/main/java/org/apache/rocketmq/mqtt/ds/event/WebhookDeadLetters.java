// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Redelivery;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.webhook.Webhook;

/**
 * Keeps the events that the webhook has given up as dead letters of {@link Redelivery#WEBHOOK}, and sends them again by
 * storing them in their events topic once more. Safe for any thread.
 */
record WebhookDeadLetters(RetryStore retries, EventTopic topic) implements Webhook.DeadLetters {

    /**
     * The name of a tenant follows. All letters are in the default namespace, because the webhook is the operator's, and
     * a tenant without topics must not stop it.
     */
    private static final String TOPIC = "$SYS/webhook";

    /** The tag and the key of a copy, so that services that choose events by their types do not get it. */
    private static final String COPY = "redelivered";

    @Override
    public CompletionStage<Void> bury(Tenant tenant, Payload event, String reason) {
        TopicName name = new TopicName(tenant.isDefault() ? TOPIC : TOPIC + "/" + tenant.name());
        return retries.bury(Redelivery.WEBHOOK, new Message(name, event, Qos.AT_LEAST_ONCE, false, null), reason);
    }

    CompletionStage<Void> deliverAgain(Message letter) {
        String name = letter.topic().value();
        Tenant tenant = name.equals(TOPIC) ? Tenant.DEFAULT : new Tenant(name.substring(TOPIC.length() + 1));
        return topic.sendOnce(List.of(
                        topic.message(tenant, COPY, COPY, letter.payload().bytes())))
                .thenAccept(unsent -> {
                    if (!unsent.isEmpty()) {
                        throw new GatewayException(Category.RETRY, "the event is not stored");
                    }
                });
    }
}
