// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Lifetimes;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * An internal message that adds stored messages of its broker to light queues, in their order: a burst of devices' messages
 * (ADR 022), or messages of backend services from one RocketMQ topic (ADR 004).
 *
 * <p>Subscribers see message number {@code n} at the log position of the reference plus {@code n}. No other message has
 * this position, because every message takes more than {@value #MOST} bytes of the log.
 *
 * @param id as in {@link MessageCodec#idOf}; each message of a burst has it in {@link MessageProperties#REFERENCE}
 * @param queues for each light queue, a bit for each message that belongs to it
 * @param lifetimes of each message; empty if the reference does not tell them
 * @param tenant of the stored reference, and so of its messages
 */
public record Reference(
        String id, List<Target> targets, Map<String, Long> queues, List<Lifetimes> lifetimes, Tenant tenant) {

    public static final int MOST = Long.SIZE;

    /** Not a valid topic name, so gateways of all releases skip a message that has it. */
    public static final String NO_TOPIC = "#";

    private static final byte OF_BURST = 1;
    private static final byte OF_SERVICES = 2;
    /** Of a target and one light queue in the body. */
    private static final int USUAL_BYTES = 96;

    public Reference(String id, List<Target> targets, Map<String, Long> queues) {
        this(id, targets, queues, List.of());
    }

    /** For a writer, whose light queues have one tenant. */
    public Reference(String id, List<Target> targets, Map<String, Long> queues, List<Lifetimes> lifetimes) {
        this(
                id,
                targets,
                queues,
                lifetimes,
                queues.keySet().stream().findFirst().map(LmqNames::tenantOf).orElse(Tenant.DEFAULT));
    }

    /** Tells the lifetimes of the messages, if readers may be able to skip some of them. */
    public Reference withLifetimesOf(List<Message> messages) {
        return messages.stream().anyMatch(each -> Lifetimes.of(each).areShort())
                ? new Reference(
                        id,
                        targets,
                        queues,
                        messages.stream().map(Lifetimes::of).toList(),
                        tenant)
                : this;
    }

    /**
     * Where a message is stored.
     *
     * @param queueOffset in the consume queue; -1 if it is not known
     * @param logOffset in the commit log, without the log generation
     * @param bytes approximate size in memory
     * @param service null for a message of a burst
     */
    public record Target(
            String topic,
            int queueId,
            long queueOffset,
            long logOffset,
            int bytes,
            @Nullable OfService service) {

        public Target(String topic, int queueId, long queueOffset, long logOffset, int bytes) {
            this(topic, queueId, queueOffset, logOffset, bytes, null);
        }

        /** @param stored without its {@linkplain CopiedProperties#remove copied properties} */
        public static Target ofService(MessageExt stored, int bytes) {
            return new Target(
                    stored.getTopic(),
                    stored.getQueueId(),
                    stored.getQueueOffset(),
                    stored.getCommitLogOffset(),
                    bytes,
                    new OfService(fingerprintOf(stored), MessageCodec.hasTopicProperty(stored)));
        }
    }

    /**
     * What readers need to know of a service's message, which cannot name its reference.
     *
     * @param fingerprint tells it from a later message at the same offset. Only a reader of the message knows it
     * @param keepsTopic whether a topic counts that the service has copied. That depends on the gateway's settings
     */
    public record OfService(int fingerprint, boolean keepsTopic) {}

    private static int fingerprintOf(MessageExt stored) {
        return Objects.hash(stored.getStoreTimestamp(), stored.getBodyCRC(), MessageCodec.uniqueKey(stored));
    }

    /** False for the reference of a burst. */
    public boolean isOfServices() {
        return targets.get(0).service() != null;
    }

    /**
     * Equal only for the same messages in the same order. The id alone does not tell: a second attempt, or a gateway that
     * restores a burst, may name other messages or number them differently.
     */
    public record ContentId(String id, LongBuffer logOffsets) {}

    public ContentId contentId() {
        long[] offsets = targets instanceof EncodedTargets encoded
                ? encoded.logOffsets()
                : targets.stream().mapToLong(Target::logOffset).toArray();
        return new ContentId(id, LongBuffer.wrap(offsets));
    }

    /** The id by which operators find a message of a service, together with its place in the light queues. */
    public String idOfPart(int number) {
        return id + '-' + number;
    }

    /**
     * Checks a message that was read at the offset of a target, and removes the properties that a service has copied.
     *
     * @return null if it is another message, or one of another tenant
     */
    public @Nullable MessageExt resolve(int number, MessageExt read) {
        if (!Namespaces.tenantOf(read).equals(tenant) || CopyTopics.contain(read.getTopic())) {
            return null;
        }
        OfService service = targets.get(number).service();
        if (service == null) {
            return id.equals(idIn(read)) ? read : null;
        }
        if (service.fingerprint() != fingerprintOf(read)) {
            return null;
        }
        CopiedProperties.remove(read, topic -> service.keepsTopic());
        return read;
    }

    public boolean includes(String queue, int number) {
        return (queues.getOrDefault(queue, 0L) >>> number & 1) != 0;
    }

    /** How many messages belong to a light queue. */
    public int countIn(String queue) {
        return Long.bitCount(queues.getOrDefault(queue, 0L));
    }

    /** The number of the last message that belongs to a light queue; that of the last of all if none does. */
    public int lastNumberIn(String queue) {
        long bits = queues.getOrDefault(queue, 0L) & (-1L >>> (MOST - targets.size()));
        return bits == 0 ? targets.size() - 1 : MOST - 1 - Long.numberOfLeadingZeros(bits);
    }

    /** The numbers of the messages that belong to a light queue. */
    public List<Integer> numbersIn(String queue) {
        long bits = queues.getOrDefault(queue, 0L) & (-1L >>> (MOST - targets.size()));
        List<Integer> numbers = new ArrayList<>(Long.bitCount(bits));
        for (; bits != 0; bits &= bits - 1) {
            numbers.add(Long.numberOfTrailingZeros(bits));
        }
        return numbers;
    }

    /** Of the messages that belong to a light queue. Unknown lifetimes count as endless. */
    public Lifetimes lifetimesIn(String queue) {
        return lifetimes.isEmpty()
                ? new Lifetimes(0, 0, countIn(queue), Lifetimes.FOREVER)
                : numbersIn(queue).stream().map(lifetimes::get).reduce(Lifetimes.NO_MESSAGES, Lifetimes::plus);
    }

    /** The number of the message at an offset of the commit log; -1 if the reference lacks it. */
    public int numberOf(long logOffset) {
        for (int number = 0; number < targets.size(); number++) {
            if (targets.get(number).logOffset() == logOffset) {
                return number;
            }
        }
        return -1;
    }

    /** The RocketMQ topic in the id of a reference. */
    public static String topicOf(String id) {
        return id.substring(0, Math.max(0, id.lastIndexOf('.')));
    }

    /** The unique key in the id of a reference. */
    public static String keyOf(String id) {
        return id.substring(id.lastIndexOf('.') + 1);
    }

    /** The key that a later entry names for a message of this burst, if the message has none of its own. */
    public String keyOfMessage(int number, String broker) {
        return MessageCodec.uniqueKeyOf(
                keyOf(id) + '/' + broker + '/' + targets.get(number).logOffset());
    }

    /** The id of the reference for a message of a burst; null for other messages. */
    public static @Nullable String idIn(MessageExt stored) {
        return MessageCodec.isFromGateway(stored) ? stored.getUserProperty(MessageProperties.REFERENCE) : null;
    }

    /** The place of a message in its burst; 0 for the first messages, which the log has in their order. */
    public static int indexIn(MessageExt stored) {
        String index = stored.getUserProperty(MessageProperties.BURST_INDEX);
        return index == null ? 0 : (int) Math.max(0, MessageCodec.numberIn(index, MOST));
    }

    /** How many messages a stored message refers to; 0 if it is no reference. */
    public static int sizeOf(MessageExt stored) {
        String size = stored.getUserProperty(MessageProperties.REFERENCE_SIZE);
        boolean isReference = size != null && NO_TOPIC.equals(stored.getUserProperty(MessageProperties.TOPIC));
        return isReference ? (int) Math.max(0, MessageCodec.numberIn(Objects.requireNonNull(size), MOST)) : 0;
    }

    /** The offset in the commit log at which subscribers see a stored message, or the last one that it refers to. */
    public static long lastOffsetOf(MessageExt stored) {
        return stored.getCommitLogOffset() + Math.max(0, sizeOf(stored) - 1);
    }

    /**
     * The body: its kind (1 byte); for each message its topic, queue id (4), queue offset (8), log offset (8), size (4) and,
     * if it is a service's, {@link OfService} (5); the number of light queues (2), and for each its name and its bits (8).
     * The expiry of each message may follow (8), negative for QoS 0. Readers ignore further bytes.
     */
    public MessageCodec.Encoded encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(USUAL_BYTES * targets.size());
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(isOfServices() ? OF_SERVICES : OF_BURST);
            for (Target target : targets) {
                out.writeUTF(target.topic());
                out.writeInt(target.queueId());
                out.writeLong(target.queueOffset());
                out.writeLong(target.logOffset());
                out.writeInt(target.bytes());
                OfService service = target.service();
                if (service != null) {
                    out.writeInt(service.fingerprint());
                    out.writeBoolean(service.keepsTopic());
                }
            }
            out.writeShort(queues.size());
            for (Map.Entry<String, Long> queue : queues.entrySet()) {
                out.writeUTF(queue.getKey());
                out.writeLong(queue.getValue());
            }
            for (Lifetimes each : lifetimes) {
                out.writeLong(each.atMostOnce() > 0 ? -each.atMostOnceUntil() : each.othersUntil());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory", e);
        }
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put(MessageProperties.UNIQUE_KEY, keyOf(id));
        properties.put(MessageProperties.GATEWAY, "1");
        properties.put(MessageProperties.TOPIC, NO_TOPIC);
        properties.put(MessageProperties.REFERENCE_SIZE, Integer.toString(targets.size()));
        properties.put(MessageProperties.DISPATCH_LIST, String.join(",", queues.keySet()));
        return new MessageCodec.Encoded(properties, Payload.of(bytes.toByteArray()));
    }

    /** @return null if the message is no reference, or not a valid one */
    public static @Nullable Reference decode(MessageExt stored) {
        return decode(stored, null);
    }

    /**
     * Each reader of up to 64 light queues decodes the same reference, so a target is decoded only when it is used.
     *
     * @param onlyQueue leaves out the other light queues, unless it is null
     * @return null if the message is no reference, or not a valid one
     */
    public static @Nullable Reference decode(MessageExt stored, @Nullable String onlyQueue) {
        int size = sizeOf(stored);
        byte[] body = stored.getBody();
        if (size == 0
                || CopyTopics.contain(stored.getTopic())
                || body == null
                || body.length == 0
                || (body[0] != OF_BURST && body[0] != OF_SERVICES)) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(body).position(1);
        try {
            List<Target> targets = new EncodedTargets(in, size, body[0] == OF_SERVICES, stored.getCommitLogOffset());
            Map<String, Long> queues = onlyQueue == null ? readQueues(in) : readQueue(in, onlyQueue);
            List<Lifetimes> lifetimes = in.remaining() < size * Long.BYTES
                    ? List.of()
                    : new EncodedLifetimes(in.asLongBuffer().limit(size));
            return new Reference(
                    MessageCodec.idOf(stored.getTopic(), stored.getProperties()),
                    targets,
                    queues,
                    lifetimes,
                    Namespaces.tenantOf(stored));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return null; // the body is cut off; the reader counts and logs the message
        }
    }

    private static Map<String, Long> readQueues(ByteBuffer in) {
        Map<String, Long> queues = new LinkedHashMap<>();
        for (int count = Short.toUnsignedInt(in.getShort()); count > 0; count--) {
            queues.put(readName(in), in.getLong());
        }
        return queues;
    }

    /** Passes all light queues, and returns the wanted one. */
    private static Map<String, Long> readQueue(ByteBuffer in, String wanted) {
        byte[] name = wanted.getBytes(StandardCharsets.ISO_8859_1);
        Map<String, Long> found = Map.of();
        for (int count = Short.toUnsignedInt(in.getShort()); count > 0; count--) {
            int from = in.arrayOffset() + skipName(in);
            int to = in.arrayOffset() + in.position();
            long bits = in.getLong();
            if (Arrays.equals(in.array(), from, to, name, 0, name.length)) {
                found = Map.of(wanted, bits);
            }
        }
        return found;
    }

    /** Names of topics and light queues are ASCII. */
    private static String readName(ByteBuffer in) {
        int from = skipName(in);
        return new String(in.array(), in.arrayOffset() + from, in.position() - from, StandardCharsets.ISO_8859_1);
    }

    /** Returns where its text begins. */
    private static int skipName(ByteBuffer in) {
        int length = Short.toUnsignedInt(in.getShort());
        int from = in.position();
        in.position(from + length);
        return from;
    }

    /** The lifetimes in a body. Immutable. */
    private static final class EncodedLifetimes extends AbstractList<Lifetimes> {

        private final LongBuffer expiries;

        EncodedLifetimes(LongBuffer expiries) {
            this.expiries = expiries;
        }

        @Override
        public Lifetimes get(int number) {
            long expiry = expiries.get(number);
            return Lifetimes.of(expiry < 0, Math.abs(expiry));
        }

        @Override
        public int size() {
            return expiries.limit();
        }
    }

    /** The targets in a body. Immutable. */
    private static final class EncodedTargets extends AbstractList<Target> {

        private static final int NUMBER_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;
        private static final int SERVICE_BYTES = Integer.BYTES + 1;

        private final ByteBuffer encoded;
        private final int size;
        private final boolean isOfServices;
        private final long ownLogOffset; // of the reference

        /** Moves the buffer behind the targets. */
        EncodedTargets(ByteBuffer in, int size, boolean isOfServices, long ownLogOffset) {
            this.ownLogOffset = ownLogOffset;
            this.encoded = in.slice();
            this.size = size;
            this.isOfServices = isOfServices;
            skip(in, size);
        }

        private void skip(ByteBuffer in, int targets) {
            for (int left = targets; left > 0; left--) {
                int topicBytes = Short.toUnsignedInt(in.getShort());
                in.position(in.position() + topicBytes + NUMBER_BYTES + (isOfServices ? SERVICE_BYTES : 0));
            }
        }

        long[] logOffsets() {
            long[] offsets = new long[size];
            int fromEnd = Long.BYTES + Integer.BYTES + (isOfServices ? SERVICE_BYTES : 0);
            ByteBuffer in = encoded.duplicate();
            for (int number = 0; number < size; number++) {
                skip(in, 1);
                offsets[number] = CutOffsets.restore(in.getLong(in.position() - fromEnd), ownLogOffset);
            }
            return offsets;
        }

        @Override
        public Target get(int number) {
            ByteBuffer in = encoded.duplicate();
            skip(in, Objects.checkIndex(number, size));
            return new Target(
                    readName(in),
                    in.getInt(),
                    in.getLong(),
                    CutOffsets.restore(in.getLong(), ownLogOffset),
                    in.getInt(),
                    isOfServices ? new OfService(in.getInt(), in.get() != 0) : null);
        }

        @Override
        public int size() {
            return size;
        }
    }
}
