// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Envelope;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.connectors.rabbitmq.RMQDeserializationSchema;
import org.apache.flink.streaming.connectors.rabbitmq.RMQSource;
import org.apache.flink.streaming.connectors.rabbitmq.common.RMQConnectionConfig;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A Flink job that copies the messages of an MQTT filter to a Kafka topic. See docs/guides/forwarding.md. */
public final class FlinkToKafka {

    private static final Map<String, String> SETTINGS = Map.of(
            // The source acknowledges after each checkpoint. Without checkpoints, a crash loses messages.
            "execution.checkpointing.interval", "500 ms",
            // Parallel sinks would share the messages of a client, and lose their order.
            "parallelism.default", "1",
            // On Java 17, the cleaner needs --add-opens. This job has no closures to clean.
            "pipeline.closure-cleaner-level", "NONE",
            // The ports of the local cluster have no authentication.
            "rest.bind-address", "localhost",
            "jobmanager.bind-host", "localhost");

    private FlinkToKafka() {}

    @SuppressWarnings("deprecation") // the connector for RabbitMQ has only a source for addSource
    public static void main(String[] arguments) throws Exception {
        if (arguments.length != 4) {
            System.err.println("usage: FlinkToKafka AMQP_URI MQTT_FILTER KAFKA_SERVERS KAFKA_TOPIC");
            System.exit(64);
        }
        RMQConnectionConfig gateway = new RMQConnectionConfig.Builder()
                .setUri(arguments[0])
                // Flink restarts the job when the connection fails.
                .setAutomaticRecovery(false)
                .build();
        String filter = arguments[1];
        String kafkaTopic = arguments[3];
        KafkaSink<DeviceMessage> kafka = KafkaSink.<DeviceMessage>builder()
                .setBootstrapServers(arguments[2])
                .setDeliveryGuarantee(DeliveryGuarantee.AT_LEAST_ONCE)
                .setProperty("enable.idempotence", "true") // keeps the order when the producer retries
                .setRecordSerializer((message, context, time) -> toRecord(kafkaTopic, message))
                .build();

        StreamExecutionEnvironment flink =
                StreamExecutionEnvironment.getExecutionEnvironment(Configuration.fromMap(SETTINGS));
        flink.addSource(new BoundQueue(gateway, "flink." + kafkaTopic, filter)).sinkTo(kafka);
        flink.execute("MQTT to Kafka");
    }

    /** The key sends all messages of a client to one partition. */
    private static ProducerRecord<byte[], byte[]> toRecord(String kafkaTopic, DeviceMessage message) {
        var record = new ProducerRecord<>(kafkaTopic, message.clientId().getBytes(UTF_8), message.payload());
        record.headers().add("mqttTopic", message.topic().getBytes(UTF_8));
        record.headers().add("messageId", message.id().getBytes(UTF_8));
        return record;
    }

    /** Public, so that Flink serializes it without Kryo. The client ID is empty if the message has none. */
    @SuppressWarnings("ArrayRecordComponent") // the job never compares messages
    public record DeviceMessage(String id, String clientId, String topic, byte[] payload) {}

    /** Flink's source for RabbitMQ, with a queue that is bound to an MQTT filter. */
    private static final class BoundQueue extends RMQSource<DeviceMessage> {
        private static final long serialVersionUID = 1;

        private final String filter;

        BoundQueue(RMQConnectionConfig gateway, String queue, String filter) {
            super(gateway, queue, new Decoder());
            this.filter = filter;
        }

        @Override
        protected void setupQueue() throws IOException {
            // A new job must not overtake the messages that a lost connection still holds.
            channel.queueDeclare(queueName, true, false, false, Map.of("x-single-active-consumer", true));
            channel.queueBind(queueName, "amq.topic", filter);
            System.out.println("ready queue=" + queueName + " filter=" + filter);
        }
    }

    private static final class Decoder implements RMQDeserializationSchema<DeviceMessage> {
        private static final long serialVersionUID = 1;

        @Override
        public void open(DeserializationSchema.InitializationContext context) {}

        @Override
        public void deserialize(
                Envelope envelope, BasicProperties properties, byte[] body, RMQCollector<DeviceMessage> out) {
            Map<String, Object> headers = Objects.requireNonNullElse(properties.getHeaders(), Map.of());
            out.collect(new DeviceMessage(
                    Objects.toString(properties.getMessageId(), ""),
                    Objects.toString(headers.get("clientId"), ""),
                    Objects.toString(headers.get("originMqttTopic"), envelope.getRoutingKey()),
                    body));
        }

        @Override
        public boolean isEndOfStream(DeviceMessage message) {
            return false;
        }

        @Override
        public TypeInformation<DeviceMessage> getProducedType() {
            return TypeInformation.of(DeviceMessage.class);
        }
    }
}
