// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.internal.codec.ByteReader;
import org.apache.rocketmq.mqtt.common.internal.codec.ByteWriter;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.AbsentSession;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.RetainedRow;
import org.jspecify.annotations.Nullable;

/** The applied index, clock and counters of the state, in a single row. Not changed after the commit. */
final class StateHeader implements Cloneable {

    /** See {@link DataFormat}; also the version of this row. */
    int format = DataFormat.PLAIN;

    /** The features that all live nodes have supported at some time. Stored messages and sessions may need them. */
    Set<String> featuresInUse = Set.of();

    /** The dead nodes that have rows left. Written only if there are any. */
    Map<String, EndProgress> ending = new HashMap<>();

    /** The number of due wills of which each node must be told, if it is not 0. Not written, but counted at the start. */
    Map<String, Integer> willsToTell = new HashMap<>();

    // These have rows of their own: see StateTransaction.
    long clockLag;
    long backupTerm;
    long backupEpoch;
    long openConnections;
    RetainedAges retainedAges = RetainedAges.NONE;
    Division division = Division.NONE;

    // These only grow. Their 63 bits last 290,000 years at a million a second; Homes has the limits of epochs.
    long term;
    long index = -1;
    long epoch;
    long revision;
    long sessions;
    long claims;
    long retained;
    long routes;
    long nodes;
    long dueWills;
    long clusterState;
    long clock;

    /** Claims, revisions of retained messages and the parts of sessions share these numbers. */
    long nextEpoch() {
        epoch = Homes.nextEpoch(epoch, division.number());
        return epoch;
    }

    Result elsewhere(@Nullable AbsentSession session) {
        return new Result.Elsewhere(division.partitions(), epoch, session);
    }

    boolean uses(Feature feature) {
        return featuresInUse.contains(feature.name());
    }

    /** Whether a retained message waits only for its deletion. */
    boolean isTooOld(byte[] topic, RetainedRow row) {
        return retainedAges.isTooOld(topic, row, clock + clockLag);
    }

    byte[] bytes() {
        ByteWriter out = new ByteWriter().u8(format);
        LongStream.of(term, index, epoch, revision, sessions, claims, retained, routes, nodes, dueWills)
                .forEachOrdered(out::i64);
        out.i64(clusterState).i64(clock);
        if (format >= DataFormat.WITH_FEATURES) {
            out.block(MetaCodec.FEATURES.encode(featuresInUse));
        }
        if (!ending.isEmpty()) {
            EndProgress.BY_NODE.write(out, ending);
        }
        return out.toBytes();
    }

    static StateHeader read(byte[] bytes) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(bytes));
        int version = DataFormat.checked(in.u8());
        StateHeader head = new StateHeader();
        head.format = Math.max(version, DataFormat.PLAIN);
        head.term = in.i64();
        head.index = in.i64();
        head.epoch = in.i64();
        head.revision = in.i64();
        head.sessions = in.i64();
        head.claims = in.i64();
        head.retained = in.i64();
        head.routes = in.i64();
        head.nodes = in.i64();
        head.dueWills = in.i64();
        head.clusterState = version == 1 ? 0 : in.i64();
        head.clock = version == 1 ? 0 : in.i64();
        if (version >= DataFormat.WITH_FEATURES) {
            head.featuresInUse = MetaCodec.FEATURES.decode(in.block());
            if (in.hasMore()) {
                head.ending.putAll(EndProgress.BY_NODE.read(in));
            }
        }
        in.end();
        return head;
    }

    StateHeader copy() {
        try {
            StateHeader copy = (StateHeader) super.clone();
            copy.ending = new HashMap<>(ending);
            copy.willsToTell = new HashMap<>(willsToTell);
            return copy;
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException(e);
        }
    }
}
