// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow;
import org.jspecify.annotations.Nullable;

/** A client on an embedded channel. Decodes received packets with Netty's MQTT decoder and describes them as text. */
public final class TestClient {

    private TestGateway gateway;
    private SocketOfTest channel;
    private boolean isWritable = true;

    TestClient(TestGateway gateway, SocketOfTest channel) {
        this.gateway = gateway;
        this.channel = channel;
    }

    EmbeddedChannel channel() {
        return channel;
    }

    /** Sends packets at once. */
    public void send(byte[]... packets) {
        write(packets);
        gateway.run();
    }

    /** Sends packets at once, without running the event loop afterwards. */
    public void write(byte[]... packets) {
        ByteBuf bytes = channel.alloc().directBuffer().writeBytes(Bytes.joined(packets));
        if (channel.isOpen()) {
            channel.writeInbound(bytes);
        } else {
            if (channel instanceof StreamOfTest stream) {
                stream.unread.writeBytes(ByteBufUtil.getBytes(bytes));
            }
            bytes.release();
        }
    }

    /** Subscribes and reads the SUBACK. */
    public void subscribe(String filter, int qos) {
        send(Bytes.subscribe(1, filter, qos));
        if (!received().contains("SUBACK 1 [" + qos + "]")) {
            throw new IllegalStateException("not subscribed to " + filter);
        }
    }

    /** Packets since the last call, such as {@code PUBLISH q1 id=3 a/b hello}, {@code SUBACK 1 [0, 128]}, {@code PUBACK 7}. */
    public List<String> received() {
        EmbeddedChannel reader = new EmbeddedChannel(new MqttDecoder(1 << 24));
        ByteBuf bytes;
        while ((bytes = channel.readOutbound()) != null) {
            reader.writeInbound(bytes);
        }
        List<String> told = new ArrayList<>();
        MqttMessage message;
        while ((message = reader.readInbound()) != null) {
            told.add(tell(message));
        }
        reader.finishAndReleaseAll();
        return told;
    }

    /** Payloads of the messages since the last call. They contain no space. */
    public List<String> payloads() {
        return received().stream()
                .filter(packet -> packet.startsWith("PUBLISH"))
                .map(packet -> packet.substring(packet.lastIndexOf(' ') + 1))
                .toList();
    }

    /** Discards the received packets. */
    public void ignore() {
        channel.releaseOutbound();
    }

    /** Bytes received since the last call, in hexadecimal. */
    public String receivedBytes() {
        return HexFormat.of().formatHex(takenBytes());
    }

    /** Bytes received since the last call. */
    public byte[] takenBytes() {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        ByteBuf bytes;
        while ((bytes = channel.readOutbound()) != null) {
            all.writeBytes(ByteBufUtil.getBytes(bytes));
            bytes.release();
        }
        return all.toByteArray();
    }

    private static String tell(MqttMessage message) {
        if (message.decoderResult().isFailure()) {
            return "ILLEGIBLE " + message.decoderResult().cause();
        }
        String type = message.fixedHeader().messageType().toString();
        if (message instanceof MqttConnAckMessage connAck) {
            return type + " " + connAck.variableHeader().connectReturnCode().byteValue()
                    + (connAck.variableHeader().isSessionPresent() ? " present" : "");
        }
        if (message instanceof MqttSubAckMessage subAck) {
            return type + " " + subAck.variableHeader().messageId() + " "
                    + subAck.payload().reasonCodes();
        }
        if (message instanceof MqttPublishMessage publish) {
            String told = type + " q" + publish.fixedHeader().qosLevel().value()
                    + (publish.fixedHeader().qosLevel().value() == 0
                            ? ""
                            : " id=" + publish.variableHeader().packetId())
                    + (publish.fixedHeader().isDup() ? " dup" : "")
                    + (publish.fixedHeader().isRetain() ? " retain" : "")
                    + " "
                    + publish.variableHeader().topicName()
                    + " "
                    + publish.payload().toString(StandardCharsets.UTF_8);
            publish.release();
            return told;
        }
        if (message.variableHeader() instanceof MqttMessageIdVariableHeader id) {
            return type + " " + id.messageId();
        }
        return type;
    }

    public boolean isOpen() {
        return channel.isOpen();
    }

    /** Throws the exception that no handler of the connection has handled, if there is one. */
    public void checkException() {
        channel.checkException();
    }

    /** Whether the gateway reads from this client. */
    public boolean isRead() {
        ConformanceRun.needsFakes();
        return channel.config().isAutoRead();
    }

    /** Stops or resumes reading. */
    public void setWritable(boolean writable) {
        isWritable = writable;
        ConformanceRun.needsFakes();
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        if (buffer != null) {
            buffer.setUserDefinedWritability(1, writable);
        }
        gateway.run();
    }

    /** Stops reading, so that data accumulates in the gateway. */
    public void stopReading() {
        ConformanceRun.needsFakes();
        channel.stopReading();
    }

    public void continueReading() {
        channel.continueReading();
        gateway.run();
    }

    /** Reads and discards up to so many bytes, after {@link #stopReading}. */
    public void read(int bytes) {
        channel.read(bytes);
    }

    /** Tells the connection an event, as other parts of the gateway do. */
    public void fire(Object event) {
        ConformanceRun.needsFakes();
        channel.pipeline().fireUserEventTriggered(event);
        gateway.run();
    }

    /** What the gateway has handed over; null unless the connection is between two gateways. */
    public FrontConnection.@Nullable Handover handover() {
        return channel instanceof StreamOfTest stream ? stream.leaving : null;
    }

    /** How often the gateway has not followed a request to move. */
    public int stays() {
        return ((StreamOfTest) channel).stays;
    }

    /** Moves a connection of {@link TestGateway#openAtFront}. */
    public void move(TestGateway next) {
        fire(MoveRequest.REQUIRED);
        arriveAt(next);
    }

    public void arriveAt(TestGateway next) {
        arriveAt(next, Objects.requireNonNull(handover(), "the connection has not left"));
    }

    public void arriveAt(TestGateway next, FrontConnection.Handover handover) {
        present(next, handover);
        next.run();
    }

    boolean isDeparting() {
        return channel.pipeline().get("decoder") instanceof InboundFlow input
                && input.isHeldFor(InboundFlow.HoldReason.MOVING);
    }

    boolean returnIfParked() {
        FrontConnection.Handover handover = handover();
        if (handover == null || ((StreamOfTest) channel).isDeclined) {
            return false;
        }
        present(gateway, handover);
        return true;
    }

    private void present(TestGateway next, FrontConnection.Handover handover) {
        StreamOfTest last = (StreamOfTest) channel;
        gateway = next;
        channel = new StreamOfTest(handover);
        channel.outboundMessages().addAll(last.outboundMessages());
        last.outboundMessages().clear();
        next.accept(this, ConnectionOrigin.of(last).address());
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, isWritable);
        write(last.unread.toByteArray());
    }

    /** Breaks the connection. */
    public void drop() {
        channel.unsafe().close(channel.unsafe().voidPromise()); // like the end of a stream, without calling handlers
        gateway.run();
    }
}
