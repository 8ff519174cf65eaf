// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslClientHelloHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.security.PrivateKey;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the library that encrypts one connection, and is then replaced by the handler of that library. Devices with little
 * memory ask for records of 512 to 4,096 bytes: only the JDK sends them. It also has all CBC suites.
 *
 * <p>Notes the server name too. The JDK would refuse names such as {@code mqtt_broker} or {@code ::1}, so {@code
 * bin/common.sh} tells it to ignore that extension. Event loop only.
 */
final class TlsLibraryChoice extends SslClientHelloHandler<TlsHello> {

    private static final int MAX_CLIENT_HELLO = 1 << 14;

    /** The numbers of the default suites, from IANA's registry. */
    private static final Map<String, Integer> NUMBERS = Map.of(
            "TLS_AES_128_GCM_SHA256",
            0x1301,
            "TLS_AES_256_GCM_SHA384",
            0x1302,
            "TLS_CHACHA20_POLY1305_SHA256",
            0x1303,
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            0xC02B,
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            0xC02F,
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            0xC02C,
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            0xC030,
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            0xCCA9,
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
            0xCCA8);

    private final SslContext jdk;
    private final @Nullable SslContext boringSsl;
    private final Set<Integer> suitesOfBoringSsl;

    /** @param boringSsl null if the JDK encrypts all connections */
    TlsLibraryChoice(SslContext jdk, @Nullable SslContext boringSsl, Set<Integer> suitesOfBoringSsl) {
        super(MAX_CLIENT_HELLO);
        this.jdk = jdk;
        this.boringSsl = boringSsl;
        this.suitesOfBoringSsl = suitesOfBoringSsl;
    }

    /** The numbers of the suites on which BoringSSL can agree with this key. */
    static Set<Integer> suitesOfBoringSsl(TlsSettings settings, PrivateKey key) {
        String signature = key.getAlgorithm().equals("RSA") ? "_RSA_" : "_ECDSA_";
        return settings.ciphers().stream()
                .filter(name -> name.contains("_WITH_")
                        ? name.contains(signature)
                        : settings.protocols().contains("TLSv1.3"))
                .map(NUMBERS::get)
                .filter(Objects::nonNull)
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    protected Future<TlsHello> lookup(ChannelHandlerContext ctx, @Nullable ByteBuf body) {
        return ctx.executor().newSucceededFuture(body == null ? TlsHello.INVALID : TlsHello.of(body));
    }

    @Override
    protected void onLookupComplete(ChannelHandlerContext ctx, Future<TlsHello> read) {
        TlsHello hello = read.getNow();
        ConnectionOrigin known = ConnectionOrigin.of(ctx.channel());
        if (known.serverName().isEmpty()) { // a load balancer that encrypts again passes on the client's own name
            known.withServerName(hello.serverName()).put(ctx.channel());
        }
        ChannelPipeline pipeline = ctx.pipeline();
        if (boringSsl != null && !needsJdk(hello)) {
            pipeline.get(SmallRecords.class).useBatches();
            pipeline.replace(this, ctx.name(), TlsContext.newHandler(boringSsl, ctx.alloc()));
            return;
        }
        SslHandler handler = TlsContext.newHandler(jdk, ctx.alloc());
        JdkHandshakeOutput output = new JdkHandshakeOutput(handler.engine(), hello.maxRecordSize());
        pipeline.addBefore(ctx.name(), "tls-handshake", output);
        handler.handshakeFuture().addListener(done -> {
            if (done.isSuccess()) {
                pipeline.remove(output);
            }
        });
        pipeline.replace(this, ctx.name(), handler);
    }

    private boolean needsJdk(TlsHello hello) {
        return hello.maxRecordSize() < TlsHello.LARGEST_RECORD
                || hello.hasOddName()
                || Collections.disjoint(hello.suites(), suitesOfBoringSsl);
    }
}
