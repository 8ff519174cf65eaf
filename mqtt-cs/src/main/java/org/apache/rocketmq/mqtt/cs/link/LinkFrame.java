// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks.FrontProcess;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.FrontConnection.Handover;
import org.jspecify.annotations.Nullable;

/**
 * The type and fields of a frame; {@code docs/internals/link.md} has the protocol. Fronts outlive releases of the gateway, so a
 * release may only add types, and fields at the end of a frame.
 */
public sealed interface LinkFrame {
    int VERSION = 1;

    /** Has the same frames. Tells that the sender would use TLS even without the operator's certificates. */
    int VERSION_WITH_TLS = 2;

    /** Bytes that a stream may send before it needs a {@link Credit}. */
    int WINDOW = 64 << 10;

    void write(ByteBuf out);

    /** Returns null for an unknown type, and leaves unknown fields unread. */
    static @Nullable LinkFrame read(ByteBuf in) {
        int type = in.readUnsignedByte();
        return switch (type) {
            case Hello.TYPE -> new Hello(in.readInt(), readPayload(in));
            case Proof.TYPE -> new Proof(readPayload(in));
            case State.TYPE ->
                new State(Availability.of(in.readUnsignedByte()), in.isReadable(Integer.BYTES) ? in.readInt() : 0);
            case Open.TYPE -> Open.read(in);
            case Data.TYPE -> new Data(in);
            case Credit.TYPE -> new Credit(in.readInt());
            case Left.TYPE -> new Left(readHandover(in), readBytes(in));
            case About.TYPE -> new About(new FrontProcess(readName(in), readName(in), in.readLong()), in.readBoolean());
            case Refused.TYPE -> Refused.read(in);
            default -> Signal.BY_TYPE.get(type);
        };
    }

    record Hello(int version, Payload nonce) implements LinkFrame {
        static final int TYPE = 1;

        @Override
        public void write(ByteBuf out) {
            writePayload(out.writeByte(TYPE).writeInt(version), nonce);
        }
    }

    /** @param hmac empty if the gateway refuses the front */
    record Proof(Payload hmac) implements LinkFrame {
        static final int TYPE = 2;

        @Override
        public void write(ByteBuf out) {
            writePayload(out.writeByte(TYPE), hmac);
        }
    }

    /** @param stopMillis how long the moves of a stop may take; left out if it is 0 */
    record State(Availability availability, int stopMillis) implements LinkFrame {
        static final int TYPE = 3;

        @Override
        public void write(ByteBuf out) {
            out.writeByte(TYPE).writeByte(availability.code);
            if (stopMillis != 0) {
                out.writeInt(stopMillis);
            }
        }
    }

    /**
     * @param handover has an empty ticket for a new connection
     * @param credit the window without the bytes that still wait for the client; may be negative
     * @param heldMillis see {@code FrontConnection.heldFor}; left out if it is 0 and nothing follows
     */
    record Open(Source source, Handover handover, int credit, boolean inputEnded, ByteBuf unread, int heldMillis)
            implements LinkFrame {
        static final int TYPE = 4;

        private static Open read(ByteBuf in) {
            Source source = Source.read(in);
            Handover handover = readHandover(in);
            int credit = in.readInt();
            boolean inputEnded = in.readBoolean();
            ByteBuf unread = readBytes(in);
            int heldMillis = in.isReadable(Integer.BYTES) ? in.readInt() : 0;
            return new Open(source.readEntrance(in), handover, credit, inputEnded, unread, heldMillis);
        }

        @Override
        public void write(ByteBuf out) {
            source.write(out.writeByte(TYPE));
            writeHandover(out, handover);
            writeBytes(out.writeInt(credit).writeBoolean(inputEnded), unread);
            if (heldMillis != 0 || source.hasEntrance()) {
                out.writeInt(heldMillis);
                source.writeEntrance(out);
            }
        }
    }

    record Data(ByteBuf bytes) implements LinkFrame {
        static final int TYPE = 5;

        @Override
        public void write(ByteBuf out) {
            out.writeByte(TYPE).writeBytes(bytes);
        }
    }

    /** Further bytes that the other side may send. */
    record Credit(int bytes) implements LinkFrame {
        static final int TYPE = 6;

        @Override
        public void write(ByteBuf out) {
            out.writeByte(TYPE).writeInt(bytes);
        }
    }

    /** Answers {@link Signal#PAUSED}, and ends the stream. */
    record Left(Handover handover, ByteBuf unread) implements LinkFrame {
        static final int TYPE = 7;

        @Override
        public void write(ByteBuf out) {
            writeHandover(out.writeByte(TYPE), handover);
            writeBytes(out, unread);
        }
    }

    /** A front tells who it is, and again when it begins a planned stop. */
    record About(FrontProcess run, boolean isStopping) implements LinkFrame {
        static final int TYPE = 21;
        static final int MAX_NAME = 300;

        @Override
        public void write(ByteBuf out) {
            writePayload(out.writeByte(TYPE), Payload.ofUtf8(run.name()));
            writePayload(out, Payload.ofUtf8(run.version()));
            out.writeLong(run.startedMillis()).writeBoolean(isStopping);
        }
    }

    /** A client has not got as far as a stream. Only gateways can list it for operators. */
    record Refused(RefusedConnection connection) implements LinkFrame {
        static final int TYPE = 22;

        private static Refused read(ByteBuf in) {
            String address = readName(in);
            String tag = readName(in);
            RefusalReason reason = Arrays.stream(RefusalReason.values())
                    .filter(each -> each.tag().equals(tag))
                    .findFirst()
                    .orElse(RefusalReason.PROTOCOL_ERROR);
            return new Refused(new RefusedConnection("", address, reason, readName(in)));
        }

        @Override
        public void write(ByteBuf out) {
            writePayload(out.writeByte(TYPE), Payload.ofUtf8(connection.address()));
            writePayload(out, Payload.ofUtf8(connection.reason().tag()));
            writePayload(out, Payload.ofUtf8(connection.detail()));
        }
    }

    /** The frames without fields. */
    enum Signal implements LinkFrame {
        /** Sent each second. A link gets no new streams after 3 silent seconds, and closes after 15. */
        HEARTBEAT(8),
        // from the front
        /** The client has closed, or is lost. */
        INPUT_ENDED(9),
        /** Asks for a move that balances the gateways. */
        MOVE_IF_EASY(10),
        /** Demands a move for a drain or a stop. */
        MOVE(11),
        /** No further data follows. */
        PAUSED(12),
        /** The front stops, so the gateway closes the client as in a drain. */
        STOP(17),
        /** The client has sent bytes that yield no data yet, such as a part of a TLS record. */
        SENDING(18),
        /** The client's socket was full, and has taken further bytes. Sent at most once a second. */
        READING(19),
        /** The socket has failed, or the front has given it up. Precedes {@link #INPUT_ENDED}. */
        BROKEN(23),
        // from the gateway
        /** The session has left. */
        PAUSE(13),
        /** Refuses {@link #MOVE_IF_EASY}. */
        STAYS(14),
        /** The session of the ticket runs. */
        RESUMED(15),
        /** The front closes the client after its last bytes. This ends the stream. */
        CLOSED(16),
        /**
         * Precedes the first {@link State}. Only fronts of 2.2.0 read it: without it, they close the clients of a tenant's
         * listener.
         */
        KNOWS_TENANTS(20);

        private static final Map<Integer, Signal> BY_TYPE =
                Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(each -> each.type, each -> each));

        private final int type;

        Signal(int type) {
            this.type = type;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(type);
        }
    }

    /**
     * Where a connection comes from.
     *
     * @param port of the front's listener
     * @param certificate in DER; empty if the client has none
     * @param serverName of the TLS handshake; empty if none
     * @param tenant of the front's listener
     * @param certificateName from the header of a load balancer; left out if it is empty
     */
    record Source(
            int port, String address, Payload certificate, String serverName, Tenant tenant, String certificateName) {

        public static Source of(int port, ConnectionOrigin origin) {
            X509Certificate shown = origin.certificate();
            try {
                return new Source(
                        port,
                        origin.address(),
                        shown == null ? Payload.EMPTY : Payload.of(shown.getEncoded()),
                        origin.serverName(),
                        origin.tenant(),
                        origin.certificateName());
            } catch (CertificateEncodingException e) {
                throw new IllegalStateException("a verified certificate has no encoding", e);
            }
        }

        ConnectionOrigin origin() throws CertificateException {
            if (certificate.isEmpty()) {
                return new ConnectionOrigin(address, null, serverName, tenant, certificateName);
            }
            InputStream der = new ByteArrayInputStream(certificate.bytes());
            return new ConnectionOrigin(
                    address,
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(der),
                    serverName,
                    tenant);
        }

        private static Source read(ByteBuf in) {
            return new Source(in.readInt(), readPayload(in).utf8(), readPayload(in), "", Tenant.DEFAULT, "");
        }

        private void write(ByteBuf out) {
            writePayload(out.writeInt(port), Payload.ofUtf8(address));
            writePayload(out, certificate);
        }

        private boolean hasEntrance() {
            return !serverName.isEmpty() || !tenant.isDefault() || !certificateName.isEmpty();
        }

        /** A front leaves these fields out if they are empty. */
        private Source readEntrance(ByteBuf in) {
            return in.isReadable(Integer.BYTES)
                    ? new Source(
                            port,
                            address,
                            certificate,
                            readPayload(in).utf8(),
                            new Tenant(readPayload(in).utf8()),
                            in.isReadable(Integer.BYTES) ? readPayload(in).utf8() : "")
                    : this;
        }

        private void writeEntrance(ByteBuf out) {
            if (hasEntrance()) {
                writePayload(out, Payload.ofUtf8(serverName));
                writePayload(out, Payload.ofUtf8(tenant.name()));
            }
            if (!certificateName.isEmpty()) {
                writePayload(out, Payload.ofUtf8(certificateName));
            }
        }
    }

    /** Gateways store and show this text. */
    private static String readName(ByteBuf in) {
        String text = readPayload(in).utf8();
        return PlainText.of(text.substring(0, Math.min(text.length(), About.MAX_NAME)), '?');
    }

    private static Handover readHandover(ByteBuf in) {
        return new Handover(readPayload(in), Duration.ofMillis(in.readLong()));
    }

    private static void writeHandover(ByteBuf out, Handover handover) {
        writePayload(out, handover.ticket());
        out.writeLong(handover.patience().toMillis());
    }

    private static Payload readPayload(ByteBuf in) {
        return Payload.of(ByteBufUtil.getBytes(readBytes(in)));
    }

    private static void writePayload(ByteBuf out, Payload payload) {
        out.writeInt(payload.size()).writeBytes(payload.bytes());
    }

    private static ByteBuf readBytes(ByteBuf in) {
        return in.readSlice(in.readInt());
    }

    private static void writeBytes(ByteBuf out, ByteBuf bytes) {
        out.writeInt(bytes.readableBytes()).writeBytes(bytes);
    }
}
