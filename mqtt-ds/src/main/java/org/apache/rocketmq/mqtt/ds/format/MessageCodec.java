// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Lifetimes;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.MqttText;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.Serial;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Converts MQTT messages to RocketMQ messages and back. Also reads those of rocketmq-mqtt and other producers. Stored topics and
 * client IDs are local names, which get the tenant of their {@linkplain Namespaces namespace}.
 */
public final class MessageCodec {

    /** UTF-8 bytes. Longer topics are stored in the body: all properties of a message have at most 32,767 bytes. */
    private static final int MAX_TOPIC_PROPERTY = 4_096;

    /** Characters of the client id and the user together. What does not fit is not stored. */
    private static final int MAX_PUBLISHER = 1_024;

    private static final int UNIQUE_KEY_LENGTH = 32;

    private static final byte[] EMPTY_BODY = {0}; // RocketMQ does not accept an empty body

    /** The unique key of a message that no broker gets. */
    public static final String NOT_STORED = "0";

    private MessageCodec() {}

    /** The properties and the body of a RocketMQ message, without the names of light queues. */
    public record Encoded(Map<String, String> properties, Payload body) {

        /** Replaces the unique key by a hash of the given key: 128 bits in hex, as long as RocketMQ's own keys. */
        public String assignKey(String key) {
            String unique = uniqueKeyOf(key);
            GatewayStamp.put(properties, unique);
            return unique;
        }

        /** For a message that is stored again. */
        public void keepKey(String uniqueKey) {
            GatewayStamp.put(properties, uniqueKey);
        }

        /** Lets the message have the id that its receipts name. */
        public void assignId(ReceiptRequest receipt) {
            GatewayStamp.put(properties, Reference.keyOf(receipt.messageId()));
        }

        /** False only after {@link #encodeForServices}, for large properties of MQTT 5.0 and many queues. */
        public boolean hasRoomFor(List<QueueName> queues) {
            return Mqtt5PropertyWriter.leavesRoomFor(queues, properties);
        }

        public boolean isAtMostOnce() {
            return levelOf(Qos.AT_MOST_ONCE).equals(properties.get(MessageProperties.QOS));
        }

        /** False if {@link #shortLifetimes} would find none. */
        public boolean mayHaveShortLifetimes() {
            return isAtMostOnce()
                    || properties.containsKey(MessageProperties.EXPIRES_AT)
                    || properties.containsKey(MessageProperties.REFERENCE_SIZE);
        }

        /** The light queues in which this message or reference has only short lifetimes. */
        public Map<String, Lifetimes> shortLifetimes(List<String> queues) {
            Reference reference =
                    properties.containsKey(MessageProperties.REFERENCE_SIZE) ? Reference.decode(asStored()) : null;
            Lifetimes own = Lifetimes.of(
                    isAtMostOnce(),
                    numberIn(properties.getOrDefault(MessageProperties.EXPIRES_AT, "0"), Long.MAX_VALUE));
            Map<String, Lifetimes> found = new LinkedHashMap<>();
            for (String queue : queues) {
                Lifetimes lifetimes = reference == null ? own : reference.lifetimesIn(queue);
                if (lifetimes.areShort()) {
                    found.put(queue, lifetimes);
                }
            }
            return found;
        }

        private MessageExt asStored() {
            MessageExt stored = new MessageExt();
            stored.setTopic("");
            stored.setBody(body.bytes());
            MessageAccessor.setProperties(stored, properties);
            return stored;
        }
    }

    /** The form for gateways of each format. It has room for light queues, but may have MQTT properties in the body. */
    public static Encoded encode(Message message, String uniqueKey) {
        return encode(message, uniqueKey, false);
    }

    /**
     * The form for services: MQTT properties are in the body only if they are too large for RocketMQ. Gateways read it
     * from format 7 on. It may have no {@linkplain Encoded#hasRoomFor room for light queues}.
     */
    public static Encoded encodeForServices(Message message, String uniqueKey) {
        return encode(message, uniqueKey, true);
    }

    private static Encoded encode(Message message, String uniqueKey, boolean isForServices) {
        Map<String, String> properties = new LinkedHashMap<>();
        GatewayStamp.put(properties, uniqueKey);
        if (message.publisher() != null) {
            properties.put(MessageProperties.TAGS, MessageProperties.DEVICE_TAG);
            putPublisher(Tenant.local(message.publisher().value()), message, properties);
        }
        properties.put(MessageProperties.QOS, levelOf(message.qos()));
        properties.put(MessageProperties.RETAIN, Boolean.toString(message.retain()));
        properties.put(
                MessageProperties.EMPTY, Boolean.toString(message.payload().isEmpty()));
        if (message.revision() > 0) {
            properties.put(MessageProperties.REVISION, Long.toString(message.revision()));
        }
        Serial serial = message.serial();
        if (serial != null) {
            properties.put(MessageProperties.SERIAL, serial.series() + ' ' + serial.number());
        }
        FormerPlaces.write(message.formerPlaces(), properties);
        ReceiptRequest receipt = message.properties().receipt();
        if (receipt != null) {
            properties.put(MessageProperties.RECEIPT_OF, receipt.text());
        }
        byte[] body =
                message.payload().isEmpty() ? EMPTY_BODY : message.payload().bytes();
        String localTopic = Tenant.local(message.topic().value());
        byte[] topic = localTopic.getBytes(StandardCharsets.UTF_8);
        boolean isTopicInBody = topic.length > MAX_TOPIC_PROPERTY;
        if (isTopicInBody) {
            properties.put(MessageProperties.TOPIC_IN_BODY, Integer.toString(topic.length));
        } else {
            properties.put(MessageProperties.TOPIC, localTopic);
        }
        byte[] others = Mqtt5PropertyWriter.write(message.properties(), properties, isForServices);
        if (others.length > 0) {
            properties.put(MessageProperties.PROPERTIES_IN_BODY, Integer.toString(others.length));
            body = join(others, body);
        }
        body = isTopicInBody ? join(topic, body) : body;
        boolean isJustPayload = body.length == message.payload().size();
        properties.put(
                MessageProperties.DIGEST,
                CopiedProperties.digest(topic, message.retain(), isJustPayload ? null : body));
        return new Encoded(properties, Payload.of(body));
    }

    private static void putPublisher(String client, Message message, Map<String, String> properties) {
        if (client.length() <= MAX_PUBLISHER) {
            properties.put(MessageProperties.CLIENT_ID, client);
        } else if (message.properties().receipt()
                != null) { // without a client, it would pass for the request of a service
            properties.put(MessageProperties.CLIENT_ID, uniqueKeyOf(client));
        }
        String user = message.user();
        // An authenticator may accept any name, and with a separator the name could forge another property.
        if (user != null
                && client.length() + user.length() <= MAX_PUBLISHER
                && user.indexOf(MessageDecoder.NAME_VALUE_SEPARATOR) < 0
                && user.indexOf(MessageDecoder.PROPERTY_SEPARATOR) < 0) {
            properties.put(MessageProperties.USER, user);
        }
    }

    private static String levelOf(Qos qos) {
        return switch (qos) {
            case AT_MOST_ONCE -> "0";
            case AT_LEAST_ONCE -> "1";
            case EXACTLY_ONCE -> "2";
        };
    }

    private static byte[] join(byte[] first, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    /** @return null if the message has no valid MQTT topic or is a batch, and so cannot be delivered */
    public static @Nullable Message decode(MessageExt stored) {
        ExtDataProperty extra = ExtDataProperty.of(stored);
        TopicName topic = extra.realTopic() == null ? topicOf(stored) : validTopic(stored, extra.realTopic());
        int topicLength = lengthOfTopicInBody(stored);
        if (topic == null || topicLength < 0 || InnerBatches.isBatch(stored)) {
            return null;
        }
        int payloadFrom = topicLength + lengthOfPropertiesInBody(stored, topicLength);
        boolean empty = Boolean.parseBoolean(stored.getUserProperty(MessageProperties.EMPTY));
        byte[] body = bodyOf(stored);
        Payload payload = empty
                ? Payload.EMPTY
                : Payload.of(payloadFrom == 0 ? body : Arrays.copyOfRange(body, payloadFrom, body.length));
        PublishProperties properties = propertiesOf(stored, topicLength, fault -> {});
        // A service may name the client that it addresses. As the publisher, that client would miss the message with No
        // Local.
        boolean isOfGateway = isFromGateway(stored);
        String client = isOfGateway ? stored.getUserProperty(MessageProperties.CLIENT_ID) : null;
        return new Message(
                topic,
                payload,
                qosOf(stored, extra),
                Boolean.parseBoolean(stored.getUserProperty(MessageProperties.RETAIN)),
                client == null ? null : validClient(stored, client),
                revisionOf(stored),
                properties,
                serialOf(stored),
                isOfGateway ? stored.getUserProperty(MessageProperties.USER) : null,
                isOfGateway ? FormerPlaces.of(stored) : List.of());
    }

    /** A service's message with copied properties is another message. */
    private static @Nullable Serial serialOf(MessageExt stored) {
        String text = stored.getProperty(MessageProperties.SERIAL);
        int space = text == null ? -1 : text.indexOf(' ');
        long number = text == null || space < 0 ? -1 : numberIn(text.substring(space + 1), Serial.MAX_NUMBER);
        return text == null || number < 0 || !isFromGateway(stored)
                ? null
                : new Serial(text.substring(0, space), number);
    }

    /** The values of MQTT 5.0 properties that {@link #decode} leaves out since they are not valid, for log lines. */
    public static List<String> invalidProperties(MessageExt stored) {
        List<String> faults = new ArrayList<>();
        PublishProperties _ = propertiesOf(stored, Math.max(0, lengthOfTopicInBody(stored)), faults::add);
        return faults;
    }

    private static PublishProperties propertiesOf(MessageExt stored, int topicLength, Consumer<String> faults) {
        int length = lengthOfPropertiesInBody(stored, topicLength);
        String inBody = length == 0 ? null : new String(bodyOf(stored), topicLength, length, StandardCharsets.UTF_8);
        return Mqtt5PropertyReader.read(stored, inBody, faults);
    }

    /** Without a revision, a new subscriber may receive the message twice. */
    private static long revisionOf(MessageExt stored) {
        String revision = isFromGateway(stored) ? stored.getUserProperty(MessageProperties.REVISION) : null;
        return revision == null ? 0 : Math.max(0, numberIn(revision, Long.MAX_VALUE));
    }

    /** The MQTT topic by which subscribers are found; null if the message has no valid topic. */
    public static @Nullable TopicName topicOf(MessageExt stored) {
        int inBody = lengthOfTopicInBody(stored);
        if (inBody != 0) {
            return inBody < 0
                    ? null
                    : validTopic(stored, new String(bodyOf(stored), 0, inBody, StandardCharsets.UTF_8));
        }
        String topic = topicProperty(stored);
        return validTopic(stored, topic == null ? topicFromQueues(stored) : topic);
    }

    /** The local MQTT topic that the properties name, which may not be valid; null if they name none. */
    public static @Nullable String topicProperty(MessageExt stored) {
        String topic = stored.getUserProperty(MessageProperties.TOPIC);
        String second = topic == null ? stored.getUserProperty(MessageProperties.SECOND_TOPIC) : null;
        return second == null ? topic : Namespaces.localTopicOf(stored) + (second.startsWith("/") ? "" : "/") + second;
    }

    private static @Nullable TopicName validTopic(MessageExt stored, String local) {
        Tenant tenant = Namespaces.tenantOf(stored);
        return !Namespaces.isHidden(stored) && TopicName.fault(local) == null && canQualify(tenant, local)
                ? tenant.qualify(new TopicName(local))
                : null;
    }

    private static @Nullable ClientId validClient(MessageExt stored, String local) {
        Tenant tenant = Namespaces.tenantOf(stored);
        return ClientId.fault(local) == null && canQualify(tenant, local) ? tenant.qualify(new ClientId(local)) : null;
    }

    /** False if the name claims a tenant itself, or would become too long. */
    private static boolean canQualify(Tenant tenant, String local) {
        return Tenant.faultOfLocal(local) == null
                && (tenant.isDefault() || MqttText.fault(tenant.qualify(local)) == null);
    }

    static byte[] bodyOf(MessageExt stored) {
        return stored.getBody() == null ? new byte[0] : stored.getBody();
    }

    /** @return 0 if the topic is not in the body, -1 if the stored length is invalid */
    static int lengthOfTopicInBody(MessageExt stored) {
        String length = stored.getUserProperty(MessageProperties.TOPIC_IN_BODY);
        int number = length == null ? 0 : (int) numberIn(length, bodyOf(stored).length);
        return length != null && number == 0 ? -1 : number;
    }

    /** @return 0 if there are none, or the stored length is invalid */
    private static int lengthOfPropertiesInBody(MessageExt stored, int topicLength) {
        String length = stored.getUserProperty(MessageProperties.PROPERTIES_IN_BODY);
        return length == null ? 0 : (int) Math.max(0, numberIn(length, bodyOf(stored).length - topicLength));
    }

    /** The unique key of a message that is stored once: see {@link Encoded#assignKey}. */
    public static String uniqueKeyOf(String key) {
        return LmqNames.sha256(key).substring(0, UNIQUE_KEY_LENGTH);
    }

    /** The id by which operators find a message, from its properties. Brokers index unique keys within each topic. */
    public static String idOf(String topic, Map<String, String> properties) {
        return topic + "." + properties.get(MessageProperties.UNIQUE_KEY);
    }

    public static @Nullable String uniqueKey(MessageExt stored) {
        return stored.getProperty(MessageProperties.UNIQUE_KEY);
    }

    public static boolean isRetained(MessageExt stored) {
        return Boolean.parseBoolean(stored.getUserProperty(MessageProperties.RETAIN));
    }

    public static boolean isFromGateway(MessageExt stored) {
        return GatewayStamp.isOn(stored);
    }

    /** Whether the message is in light queues only because RocketMQ or a service copied the properties of another. */
    public static boolean isCopy(MessageExt stored) {
        return CopyTopics.contain(stored.getTopic()) || GatewayStamp.isCopied(stored);
    }

    /** Also true for a message of a service that a consumer has received and sent again. */
    public static boolean mayHaveCopiedOffsets(MessageExt stored) {
        return isCopy(stored) || stored.getProperty(MessageConst.PROPERTY_MAX_OFFSET) != null;
    }

    public static boolean hasTopicProperty(MessageExt stored) {
        return topicProperty(stored) != null;
    }

    /** How often a retry or a redelivered dead letter was sent to its client before; 0 for other messages. */
    public static int attempts(MessageExt stored, String queue) {
        if (!LmqNames.isRetry(queue)
                && !((isDirectQueue(queue) || LmqNames.isCarried(queue)) && isFromGateway(stored))) {
            return 0;
        }
        String attempts = stored.getUserProperty(MessageProperties.ATTEMPTS);
        return attempts == null ? 0 : (int) Math.max(0, numberIn(attempts, Integer.MAX_VALUE));
    }

    /**
     * The light queues of its own tenant that the producer named, with those in buckets, and without buckets and feeds. A tenant's
     * service may use local names.
     */
    public static Set<String> queueNames(MessageExt stored) {
        Tenant tenant = Namespaces.tenantOf(stored);
        Set<String> names = new LinkedHashSet<>();
        for (String name : listedQueues(stored)) {
            String own = LmqNames.tenantOf(name).equals(tenant) ? name : qualifiedQueue(stored, name);
            if (own != null) {
                names.add(own);
            }
        }
        return names;
    }

    /** Whether a tenant's message has local names of queues. The broker has then added it to those of the default tenant. */
    public static boolean hasLocalQueueNames(MessageExt stored) {
        return !Namespaces.tenantOf(stored).isDefault()
                && listedQueues(stored).stream().anyMatch(name -> !Namespaces.mayEnter(stored, name));
    }

    /** Null unless it is the local name of a filter's queue or a direct queue. */
    private static @Nullable String qualifiedQueue(MessageExt stored, String name) {
        Tenant tenant = Namespaces.tenantOf(stored);
        QueueName queue = queueName(name);
        ClientId client = queue != null && isDirectQueue(name) ? LmqNames.clientOf(queue) : null;
        if (client != null) {
            return canQualify(tenant, client.value())
                    ? LmqNames.ofDirectQueue(tenant.qualify(client)).value()
                    : null;
        }
        TopicFilter filter = queue == null ? null : LmqNames.filterOf(queue);
        return filter != null && canQualify(tenant, filter.value())
                ? LmqNames.of(tenant.qualify(filter)).value()
                : null;
    }

    static Set<String> listedQueues(MessageExt stored) {
        return queueNames(
                stored.getProperty(MessageProperties.DISPATCH_LIST),
                isInBucket(stored) ? stored.getProperty(MessageProperties.IN_BUCKETS) : null);
    }

    /** The light queues of all tenants in the values of the two properties, without buckets and feeds. */
    public static Set<String> queueNames(@Nullable String dispatchList, @Nullable String inBuckets) {
        Set<String> names = new LinkedHashSet<>();
        addQueues(dispatchList, names);
        addQueues(inBuckets, names);
        return names;
    }

    /** Whether a queue is among the {@link #queueNames} of an entry in a bucket. It does not split the lists. */
    public static boolean isFor(MessageExt inBucket, String queue) {
        return lists(inBucket.getProperty(MessageProperties.IN_BUCKETS), queue)
                || lists(inBucket.getProperty(MessageProperties.DISPATCH_LIST), queue);
    }

    private static boolean lists(@Nullable String list, String name) {
        if (list == null) {
            return false;
        }
        for (int at = list.indexOf(name); at >= 0; at = list.indexOf(name, at + 1)) {
            if ((at == 0 || list.charAt(at - 1) == ',') && endOf(list, at) == at + name.length()) {
                return true;
            }
        }
        return false;
    }

    private static void addQueues(@Nullable String list, Set<String> names) {
        for (String name : split(list)) {
            if (isOfSubscribers(name)) {
                names.add(name);
            }
        }
    }

    private static boolean isOfSubscribers(String queue) {
        return !queue.isEmpty() && !queue.startsWith(LmqNames.BUCKET) && !LmqNames.isOfNode(queue);
    }

    /** The valid named queues that the message may enter, with its offset in each; -1 for those in buckets. */
    public static Map<QueueName, Long> queueOffsets(MessageExt stored) {
        String[] names = split(stored.getProperty(MessageProperties.DISPATCH_LIST));
        String[] offsets = split(stored.getProperty(MessageProperties.QUEUE_OFFSETS));
        Map<QueueName, Long> queues = new LinkedHashMap<>(2 * names.length);
        for (int i = 0; i < names.length; i++) {
            putQueue(queues, names[i], i < offsets.length ? numberIn(offsets[i], Long.MAX_VALUE) : -1);
        }
        if (isInBucket(stored)) {
            for (String name : split(stored.getProperty(MessageProperties.IN_BUCKETS))) {
                putQueue(queues, name, -1);
            }
        }
        // A dead letter has left its namespace, and still disturbs the offsets of these queues.
        queues.keySet()
                .removeIf(
                        queue -> !Namespaces.mayEnter(stored, queue.value()) && !CopyTopics.contain(stored.getTopic()));
        return queues;
    }

    private static String[] split(@Nullable String list) {
        return list == null ? new String[0] : list.split(",", -1);
    }

    private static void putQueue(Map<QueueName, Long> queues, String name, long offset) {
        QueueName queue = isOfSubscribers(name) ? queueName(name) : null;
        if (queue != null) {
            queues.put(queue, offset);
        }
    }

    /** Whether the producer named a bucket. Runs for every message read, so it does not split the list. */
    public static boolean isInBucket(MessageExt stored) {
        String names = stored.getProperty(MessageProperties.DISPATCH_LIST);
        return names != null && (names.startsWith(LmqNames.BUCKET) || names.contains("," + LmqNames.BUCKET));
    }

    /**
     * Stands for an entry of a bucket that a reader only passes: it has the entry's log positions and time, and is for no queue.
     *
     * @param referenceSize see {@link Reference#sizeOf}
     */
    public static MessageExt stubIn(String bucket, long logOffset, int referenceSize, long storedAtMillis) {
        MessageExt stub = new MessageExt();
        stub.setTopic(bucket);
        stub.setCommitLogOffset(logOffset);
        stub.setStoreTimestamp(storedAtMillis);
        MessageAccessor.setProperties(
                stub,
                Map.of(
                        MessageProperties.DISPATCH_LIST,
                        bucket,
                        MessageProperties.TOPIC,
                        Reference.NO_TOPIC,
                        MessageProperties.REFERENCE_SIZE,
                        Integer.toString(referenceSize)));
        return stub;
    }

    /** The light queues of its tenant that the broker added the message to; none if it was in a batch. */
    public static Set<String> indexedQueues(MessageExt stored) {
        String offsets = stored.getProperty(MessageProperties.QUEUE_OFFSETS);
        if (offsets == null || offsets.isBlank()) {
            return Set.of();
        }
        Set<String> names = listedQueues(stored);
        names.removeIf(name -> !Namespaces.mayEnter(stored, name));
        return names;
    }

    /** The offset in a light queue; -1 if none. Runs for every message read, so it does not split the lists. */
    public static long offsetIn(MessageExt stored, String queue) {
        String names = stored.getProperty(MessageProperties.DISPATCH_LIST);
        String offsets = stored.getProperty(MessageProperties.QUEUE_OFFSETS);
        if (names == null || offsets == null) {
            return -1;
        }
        int name = 0;
        int offset = 0;
        while (!names.startsWith(queue, name) || endOf(names, name) != name + queue.length()) {
            name = endOf(names, name) + 1;
            offset = endOf(offsets, offset) + 1;
            if (name > names.length() || offset > offsets.length()) {
                return -1;
            }
        }
        return numberIn(offsets.substring(offset, endOf(offsets, offset)), Long.MAX_VALUE);
    }

    private static int endOf(String list, int from) {
        int comma = list.indexOf(',', from);
        return comma < 0 ? list.length() : comma;
    }

    public static @Nullable QueueName queueName(String name) {
        return QueueName.fault(name) == null ? new QueueName(name) : null;
    }

    public static boolean isDirectQueue(String name) {
        return LmqNames.isDirect(name);
    }

    /**
     * The local topic of a message without the topic property: the topic of the last light queue that belongs to one; else
     * {@code /p2p/{clientId}/} for a client's direct queue, as in rocketmq-mqtt; else the RocketMQ topic.
     */
    private static String topicFromQueues(MessageExt stored) {
        String topic = null;
        String addressed = null;
        for (String name : queueNames(stored)) {
            String named = LmqNames.topicOf(name);
            topic = named == null ? topic : Tenant.local(named);
            ClientId client = isDirectQueue(name) ? clientOf(name) : null;
            addressed = client == null ? addressed : "/p2p/" + Tenant.local(client.value()) + '/';
        }
        if (topic != null) {
            return topic;
        }
        return addressed == null ? Namespaces.localTopicOf(stored) : addressed;
    }

    private static @Nullable ClientId clientOf(String name) {
        QueueName queue = queueName(name);
        return queue == null ? null : LmqNames.clientOf(queue);
    }

    /** The number; -1 if it is negative, above the limit or no number, such as "null" in the offsets of brokers. */
    static long numberIn(String text, long max) {
        try {
            long number = Long.parseLong(text);
            return number >= 0 && number <= max ? number : -1;
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    private static Qos qosOf(MessageExt stored, ExtDataProperty extra) {
        String level = stored.getUserProperty(MessageProperties.QOS);
        if (level == null) {
            level = extra.qosLevel();
        }
        if (level == null) {
            level = stored.getUserProperty(MessageProperties.QOS_OF_APSARA);
        }
        return switch (level == null ? "" : level) {
            case "0" -> Qos.AT_MOST_ONCE;
            case "2" -> Qos.EXACTLY_ONCE;
            default -> Qos.AT_LEAST_ONCE; // backend services expect delivery
        };
    }
}
