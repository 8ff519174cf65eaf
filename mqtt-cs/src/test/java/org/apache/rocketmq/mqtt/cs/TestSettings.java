// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds {@link ConnectSettings}. Each field has the default of its key until a test changes it; the launcher's {@code
 * SettingsTest} compares the two.
 */
public final class TestSettings {
    public static final ClientLimits CLIENT_LIMITS = new ClientLimits(4_096, 256, 256, 0, 0);
    public static final ConnectionLimits CONNECTION_LIMITS = new ConnectionLimits(
            0,
            10_000,
            new ConnectionLimits.PerAddress(0, 0, 5_000),
            new ConnectionLimits.Ban(600, Duration.ofMinutes(1), Duration.ofMinutes(1)),
            new ConnectionLimits.Ban(100, Duration.ofMinutes(1), Duration.ofMinutes(1)));
    public static final OverloadSettings OVERLOAD =
            new OverloadSettings(80, 90, Duration.ofSeconds(2), Duration.ofSeconds(2), Duration.ofSeconds(2));
    public static final Duration TLS_RELOAD = Duration.ofSeconds(30);

    public List<Listener> listeners = List.of(Listener.tcp("mqtt", "0.0.0.0", 1883));
    public int eventLoops = Runtime.getRuntime().availableProcessors();
    public int maxConnections = 100_000;
    public Duration connectTimeout = Duration.ofSeconds(10);
    public Duration closeTimeout = Duration.ofSeconds(10);
    public int drainPerSecond = 2_000;
    public Duration metadataTimeout = Duration.ofSeconds(4);
    public Duration takeoverTimeout = Duration.ofSeconds(1);
    public Duration sessionExpiry = Duration.ofDays(7);
    public Duration sharedGroupExpiry = Duration.ofDays(1);
    public Distribution sharedDistribution = Distribution.FREE_WINDOW;
    public String serverReference = "";
    public int maxKeepAliveSeconds;
    public int maxPacketSize = 4 << 20;
    public int maxUnansweredPublishes = 64;
    public int maxUnansweredBytes = 4 << 20;
    public long maxUnansweredBytesOfNode = Runtime.getRuntime().maxMemory() / 8;
    public int maxInflight = 32;
    public int maxSubscriptionsPerClient = 100_000;
    public ClientLimits clientLimits = CLIENT_LIMITS;
    public int writeBufferHigh = 262_144;
    public int writeBufferLow = 16_384;
    public Duration commitInterval = Duration.ofSeconds(1);
    public Duration retryAfter = Duration.ofSeconds(30);
    public int maxAttempts = 15;
    public Duration retryMin = Duration.ofMillis(100);
    public Duration retryMax = Duration.ofSeconds(5);
    public ConnectionLimits connectionLimits = CONNECTION_LIMITS;
    public OverloadSettings overload = OVERLOAD;
    public boolean hasStatistics = true;

    // ProtocolOptions
    public ProtocolOptions.AliasOffer aliasOffer = ProtocolOptions.AliasOffer.AUTO;
    public boolean endsEmptyGroups;
    public boolean hidesDenials;
    public boolean mergesOverlaps;
    public int receiveMaximum = ProtocolOptions.MAX_UNRELEASED;
    public boolean hasPrivateP2p = true;
    public boolean dropsDenied = true;
    public boolean hasStrictStrings = true;
    public int maxBeforeFirstAnswer = 20;

    // RestartSettings
    public Duration willDelay = Duration.ofMinutes(1);
    public Duration moveTimeout = Duration.ofMinutes(3);
    public boolean movesAfterEachPacket;

    private TestSettings() {}

    public static TestSettings defaults() {
        return new TestSettings();
    }

    public static TlsSettings tls(Path certificate, Path key) {
        return tls(certificate, key, null, TlsSettings.Library.AUTO, TLS_RELOAD);
    }

    public static TlsSettings tls(
            Path certificate,
            Path key,
            TlsSettings.@Nullable Clients clients,
            TlsSettings.Library library,
            Duration reload) {
        return new TlsSettings(
                certificate,
                key,
                clients,
                TlsSettings.PROTOCOLS,
                TlsSettings.CIPHERS,
                library,
                reload,
                false,
                Duration.ofSeconds(30));
    }

    public TestSettings with(Consumer<TestSettings> changes) {
        changes.accept(this);
        return this;
    }

    public ConnectSettings build() {
        return new ConnectSettings(
                listeners,
                eventLoops,
                maxConnections,
                connectTimeout,
                closeTimeout,
                drainPerSecond,
                metadataTimeout,
                takeoverTimeout,
                sessionExpiry,
                sharedGroupExpiry,
                sharedDistribution,
                serverReference,
                maxKeepAliveSeconds,
                maxPacketSize,
                maxUnansweredPublishes,
                maxUnansweredBytes,
                maxUnansweredBytesOfNode,
                maxInflight,
                maxSubscriptionsPerClient,
                clientLimits,
                writeBufferHigh,
                writeBufferLow,
                commitInterval,
                retryAfter,
                maxAttempts,
                retryMin,
                retryMax,
                connectionLimits,
                overload,
                hasStatistics,
                new ProtocolOptions(
                        aliasOffer,
                        endsEmptyGroups,
                        hidesDenials,
                        mergesOverlaps,
                        receiveMaximum,
                        hasPrivateP2p,
                        dropsDenied,
                        hasStrictStrings,
                        maxBeforeFirstAnswer),
                new RestartSettings(willDelay, moveTimeout, movesAfterEachPacket, Duration.ZERO));
    }
}
