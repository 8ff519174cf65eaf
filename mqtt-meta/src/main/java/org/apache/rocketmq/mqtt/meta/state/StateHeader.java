// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.nio.ByteBuffer;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.internal.ByteReader;
import org.apache.rocketmq.mqtt.common.internal.ByteWriter;

/** The applied index, clock and counters of the state, in a single row. Not changed after the commit. */
final class StateHeader {

    private static final int VERSION = 2;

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

    byte[] bytes() {
        ByteWriter out = new ByteWriter().u8(VERSION);
        LongStream.of(term, index, epoch, revision, sessions, claims, retained, routes, nodes, dueWills)
                .forEachOrdered(out::i64);
        return out.i64(clusterState).i64(clock).toBytes();
    }

    static StateHeader read(byte[] bytes) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(bytes));
        int version = in.version("row of default", VERSION);
        StateHeader head = new StateHeader();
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
        in.end();
        return head;
    }
}
