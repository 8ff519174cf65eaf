// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.cs.peer.PeerMeters.Rejection;

/**
 * A message between two gateways. It is encoded as a length of four bytes, one byte for the type, and the fields. The
 * handshake consists of {@link Hello}, {@link Challenge}, {@link Proof} and {@link Welcome}; the called side may send
 * {@link Refused} instead. After that, the caller sends {@link Request} and {@link Ping}, and the called side answers with
 * {@link Answer} and {@link Pong}.
 */
sealed interface PeerFrame {

    /** Version of the protocol; both sides must have the same. */
    int VERSION = 1;

    /** Longest payload. */
    int MAX_BYTES = 1 << 20;
    /** Longest frame during the handshake. */
    int MAX_HANDSHAKE_BYTES = 1_024;

    int MAX_NAME_BYTES = 255;
    int MAGIC = 0x4D51_5052; // "MQPR"
    int NONCE_BYTES = 32;
    int PROOF_BYTES = 32;
    /** Size of all fields of a request but the payload: length, type, service and number. */
    int OVERHEAD = 4 + 1 + 1 + 8;

    record Hello(int version, String caller, String called, Payload nonce) implements PeerFrame {}

    record Challenge(Payload nonce) implements PeerFrame {}

    record Proof(Payload proof) implements PeerFrame {}

    record Welcome(Payload proof) implements PeerFrame {}

    record Refused(Rejection reason) implements PeerFrame {}

    record Request(int service, long number, Payload payload) implements PeerFrame {}

    /** @param payload the error message, if {@code ok} is false */
    record Answer(long number, boolean ok, Payload payload) implements PeerFrame {}

    record Ping() implements PeerFrame {}

    record Pong() implements PeerFrame {}

    /** Created by the decoder for invalid bytes. All bytes after them are ignored. */
    record Invalid(String reason) implements PeerFrame {}

    /** The reasons that a gateway may send, by their number in the frame, starting at 1. */
    List<Rejection> REFUSALS = List.of(Rejection.VERSION, Rejection.NAME, Rejection.SECRET);

    /** The memory for which a request counts until it is answered. */
    static int weightOf(Payload request) {
        return 256 + request.size();
    }

    /** The caller releases the buffer. */
    default ByteBuf encode(ByteBufAllocator allocator) {
        ByteBuf out = allocator.buffer(64).writeInt(0);
        switch (this) {
            case Hello hello -> {
                out.writeByte(1).writeInt(MAGIC).writeByte(hello.version);
                name(out, hello.caller);
                name(out, hello.called);
                out.writeBytes(hello.nonce.bytes());
            }
            case Challenge challenge -> out.writeByte(2).writeBytes(challenge.nonce.bytes());
            case Proof proof -> out.writeByte(3).writeBytes(proof.proof.bytes());
            case Welcome welcome -> out.writeByte(4).writeBytes(welcome.proof.bytes());
            case Refused refused -> out.writeByte(5).writeByte(REFUSALS.indexOf(refused.reason) + 1);
            case Request request -> {
                out.writeByte(6).writeByte(request.service).writeLong(request.number);
                out.writeBytes(request.payload.bytes());
            }
            case Answer answer -> {
                out.writeByte(7).writeByte(answer.ok ? 1 : 0).writeLong(answer.number);
                out.writeBytes(answer.payload.bytes());
            }
            case Ping _ -> out.writeByte(8);
            case Pong _ -> out.writeByte(9);
            case Invalid _ -> throw new IllegalArgumentException(this + " cannot be sent");
        }
        return out.setInt(0, out.readableBytes() - 4);
    }

    private static void name(ByteBuf out, String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        out.writeByte(bytes.length).writeBytes(bytes);
    }

    /** @param in one frame without its length */
    static PeerFrame decode(ByteBuf in) {
        try {
            PeerFrame frame = read(in);
            return in.isReadable()
                    ? new Invalid(in.readableBytes() + " bytes after the last field (expected: none)")
                    : frame;
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            return new Invalid("invalid frame: " + e.getMessage());
        }
    }

    private static PeerFrame read(ByteBuf in) {
        int kind = in.readUnsignedByte();
        return switch (kind) {
            case 1 -> {
                if (in.readInt() != MAGIC) {
                    throw new IllegalArgumentException("not the protocol of gateways");
                }
                int version = in.readUnsignedByte();
                if (version != VERSION) { // the other fields may have another format
                    in.skipBytes(in.readableBytes());
                    yield new Hello(version, "", "", Payload.EMPTY);
                }
                yield new Hello(version, name(in), name(in), bytes(in, NONCE_BYTES));
            }
            case 2 -> new Challenge(bytes(in, NONCE_BYTES));
            case 3 -> new Proof(bytes(in, PROOF_BYTES));
            case 4 -> new Welcome(bytes(in, PROOF_BYTES));
            case 5 -> new Refused(REFUSALS.get(in.readUnsignedByte() - 1));
            case 6 -> new Request(in.readUnsignedByte(), in.readLong(), bytes(in, in.readableBytes()));
            case 7 -> {
                boolean ok = in.readUnsignedByte() == 1;
                yield new Answer(in.readLong(), ok, bytes(in, in.readableBytes()));
            }
            case 8 -> new Ping();
            case 9 -> new Pong();
            default -> throw new IllegalArgumentException("unknown type " + kind);
        };
    }

    /** Refuses characters that could forge a line in the log. */
    private static String name(ByteBuf in) {
        String name = bytes(in, in.readUnsignedByte()).utf8();
        if (name.isEmpty() || !name.codePoints().allMatch(PeerFrame::isPlain)) {
            throw new IllegalArgumentException("invalid name of a gateway");
        }
        return name;
    }

    private static boolean isPlain(int codePoint) {
        return codePoint < 0x7F ? codePoint > ' ' : Character.isLetterOrDigit(codePoint);
    }

    private static Payload bytes(ByteBuf in, int length) {
        if (length > in.readableBytes()) {
            throw new IllegalArgumentException("field of " + length + " bytes where " + in.readableBytes() + " remain");
        }
        byte[] bytes = new byte[length];
        in.readBytes(bytes);
        return Payload.of(bytes);
    }
}
