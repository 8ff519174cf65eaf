// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.amqp.mapping.AmqpMessage;
import org.apache.rocketmq.mqtt.amqp.topology.Routed;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class PublicationTest {
    private static final Message COPY = new Message(new TopicName("a"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null);

    private final List<String> steps = new ArrayList<>();
    private final List<Runnable> inStore = new ArrayList<>();
    private final Publication publication = new Publication(
            new AmqpMessage("e", "k", new AMQP.BasicProperties(), new byte[0]),
            new Routed(null, List.of(COPY, COPY, COPY), true, List.of(), () -> steps.add("finished")));

    private void answer(@Nullable Throwable failure) {
        steps.add(failure == null ? "stored" : failure.getMessage());
    }

    @Test
    void finishesAMessageThatIsNotStored() {
        publication.handled();

        assertThat(steps).containsExactly("finished");
    }

    @Test
    void finishesOnceIfTheStoreAnswersAtOnce() {
        publication.store((copy, onStored, onFailure) -> onStored.run(), this::answer);
        publication.handled();

        assertThat(steps).containsExactly("finished", "stored");
    }

    @Test
    void afterAnExceptionItWaitsOnlyForTheEarlierCopies() {
        Publication.Store failing = (copy, onStored, onFailure) -> {
            inStore.add(onStored);
            if (inStore.size() == 2) {
                throw new IllegalStateException("broken");
            }
        };

        assertThatThrownBy(() -> publication.store(failing, this::answer)).hasMessage("broken");
        publication.handled();
        inStore.get(1).run(); // a late answer for the copy that has failed
        assertThat(steps).isEmpty();

        inStore.get(0).run();
        assertThat(steps).containsExactly("finished", "broken");
    }
}
