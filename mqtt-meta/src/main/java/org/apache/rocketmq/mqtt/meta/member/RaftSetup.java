// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.apache.rocketmq.mqtt.common.tls.TlsIdentity;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.jspecify.annotations.Nullable;

/** The configuration of the Raft library: elections, log, memory, snapshots and TLS. */
public final class RaftSetup {
    private static final int SHORTEST_TIMEOUT_MILLIS = 600;

    /** A log file is deleted as a whole. The library keeps the last ones in the heap, at three times their size. */
    private static final SizeInBytes SEGMENT_SIZE = SizeInBytes.valueOf("1MB");

    private static final SizeInBytes MAX_ENTRY_SIZE = SizeInBytes.valueOf("8MB");

    /** The part size of a transferred snapshot. The library sends eight parts before the first is answered. */
    private static final SizeInBytes CHUNK_SIZE = SizeInBytes.valueOf("64KB");

    /**
     * The pauses of the leader after consecutive errors of a follower. They must be shorter than the heartbeat
     * interval, which is half of the minimum election timeout. After a longer pause, the library sends a heartbeat
     * without entries. For a follower that lacks entries this is another error, so it would never catch up.
     */
    private static final String ERROR_PAUSES = "1ms,10, 100ms,1000";

    /** Shorter than the time after which a firewall forgets an idle connection. */
    private static final long KEEP_ALIVE_SECONDS = 10;

    /** It would print a stack trace for each failed lookup; {@link MemberWatch} logs one line. Java holds loggers weakly. */
    private static final Logger CHANNEL_LOG =
            Logger.getLogger("org.apache.ratis.thirdparty.io.grpc.internal.ManagedChannelImpl");

    /** It would print a stack trace each time that a process finds out whether this member has TLS. */
    private static final Logger CONNECTION_LOG =
            Logger.getLogger("org.apache.ratis.thirdparty.io.grpc.netty.NettyServerTransport.connections");

    static {
        CHANNEL_LOG.setLevel(Level.SEVERE);
        CONNECTION_LOG.setLevel(Level.WARNING);
    }

    private RaftSetup() {}

    static RaftProperties of(MetaSettings settings) {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(settings.directory().resolve("raft").toFile()));
        network(properties, settings);
        log(properties, settings.isAlone());
        snapshots(properties, settings.timing().snapshotEvery());
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setTimeout(properties, millis(5_000));
        // a leader with a recent answer of a majority can answer reads itself, because no other leader can have been
        // elected since
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, true);
        RaftServerConfigKeys.Read.setLeaderLeaseTimeoutRatio(
                properties, (double) LeaderProof.LEASE.toMillis() / SHORTEST_TIMEOUT_MILLIS);
        // the state detects repeated entries itself, so the library need not remember them for long; a single
        // member gets no request twice, and the collector would copy what it remembers
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, millis(settings.isAlone() ? 100 : 10_000));
        // a new member does not answer while it installs a large snapshot
        RaftServerConfigKeys.setStagingTimeout(properties, millis(30_000));
        // otherwise the library would stop a member after a long suspension of the process
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(365, TimeUnit.DAYS));
        return properties;
    }

    private static void network(RaftProperties properties, MetaSettings settings) {
        if (settings.isAlone()) {
            properties.set(RaftConfigKeys.Rpc.TYPE_KEY, SocketlessRpc.class.getName());
            // there are no other candidates
            RaftServerConfigKeys.Rpc.setTimeoutMin(properties, millis(50));
            RaftServerConfigKeys.Rpc.setTimeoutMax(properties, millis(100));
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(1));
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(1));
            return;
        }
        properties.set(RaftConfigKeys.Rpc.TYPE_KEY, MemberRpc.class.getName());
        GrpcConfigKeys.Server.setHost(properties, MetaSettings.host(settings.self()));
        GrpcConfigKeys.Server.setPort(properties, MetaSettings.port(settings.self()));
        // a follower checks once per timeout, so an election can start after up to two timeouts
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, millis(SHORTEST_TIMEOUT_MILLIS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, millis(1_100));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(200));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(800));
        // a leader that lost its majority waits this long, although it may be the only member that can be elected
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, millis(2_000));
    }

    /**
     * Lets a member ping all idle connections to it. Probes do not cover those for heartbeats, which a former leader
     * needs again when it is elected.
     */
    static NettyServerBuilder withKeepAlive(NettyServerBuilder grpc) {
        return grpc.keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
    }

    /** An entry is on disk on a majority of the members before it is applied. */
    private static void log(RaftProperties properties, boolean isAlone) {
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SEGMENT_SIZE);
        // larger than the largest entry, because the library stops the leader if an entry exceeds this limit
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, MAX_ENTRY_SIZE);
        // so that few entries are read in vain for the small requests of LogSender
        RaftServerConfigKeys.Log.Appender.setBufferElementLimit(properties, 1_024);
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, ERROR_PAUSES);
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("16MB"));
        // only for an incomplete last entry; FolderCheck has dealt with any other damage
        RaftServerConfigKeys.Log.setCorruptionPolicy(
                properties, RaftServerConfigKeys.Log.CorruptionPolicy.WARN_AND_RETURN);
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("1MB"));
        // only other members need entries that are applied
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, isAlone ? 1 : 2);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("16MB"));
        // would add a metadata entry for each entry, only to store a commit index that an election finds anyway
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    }

    private static void snapshots(RaftProperties properties, long every) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        long fewestEntries = Math.min(every, SnapshotStorage.LARGE_LOG_BYTES / MAX_ENTRY_SIZE.getSize());
        // from then on the library asks, and SnapshotStorage decides
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, fewestEntries);
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgeGap(properties, (int) fewestEntries);
        // While a member opens its port, a leader that sends a snapshot needs eight times this timeout to notice it.
        // 64 KB/s are enough for the parts in transit.
        GrpcConfigKeys.Server.setInstallSnapshotRequestTimeout(properties, millis(1_000));
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, CHUNK_SIZE);
    }

    /**
     * Configures TLS for members, their clients and their administration, which authenticate each other with
     * certificates. Only TLS 1.3 is allowed, because all connections are between our own processes. Uses the TLS of the
     * JDK, so no native library is needed.
     *
     * @param identity null for connections without TLS
     */
    public static Parameters tls(@Nullable TlsIdentity identity) {
        Parameters parameters = new Parameters();
        if (identity != null) {
            GrpcConfigKeys.TLS.setConf(
                    parameters,
                    GrpcTlsConfig.newBuilder()
                            .setName("metadata")
                            .setKeyManager(identity.own())
                            .setTrustManager(identity.authorities())
                            .setMutualTls(true)
                            .setSslProvider(SslProvider.JDK)
                            .setProtocols("TLSv1.3")
                            .build());
        }
        return parameters;
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
