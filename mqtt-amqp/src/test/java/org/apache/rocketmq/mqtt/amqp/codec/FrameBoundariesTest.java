// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FrameBoundariesTest {

    @Test
    void findsTheEndsOfFramesWhereverTheBytesAreCut() {
        ByteBuf frames = Unpooled.buffer();
        for (int size : List.of(0, 300, 1, 0)) {
            frames.writeByte(3).writeShort(1).writeInt(size).writeZero(size).writeByte(0xCE);
        }
        List<Integer> ends = List.of(8, 316, 325, 333);

        for (int cut = 1; cut < frames.writerIndex(); cut++) {
            FrameBoundaries boundaries = new FrameBoundaries();
            List<Integer> stops = new ArrayList<>();
            for (int at = 0; at < frames.writerIndex(); stops.add(at)) {
                at += boundaries.pass(at < cut ? frames.slice(0, cut) : frames, at);
            }
            if (!ends.contains(cut)) {
                stops.remove(Integer.valueOf(cut));
            }
            assertThat(stops).as("cut at %d", cut).isEqualTo(ends);
        }
    }
}
