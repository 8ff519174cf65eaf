// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.position;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PositionHeapTest {

    @Test
    void hasTheLowestPositionFirstAfterAnyChange() {
        Random random = new Random(1);
        PositionHeap<Integer> heap = new PositionHeap<>();
        List<PositionHeap.Entry<Integer>> entries = IntStream.range(0, 20)
                .mapToObj(PositionHeap.Entry<Integer>::new)
                .toList();
        long[] positions = new long[entries.size()];
        Arrays.fill(positions, PositionHeap.NONE);
        for (int i = 0; i < 5_000; i++) {
            PositionHeap.Entry<Integer> first = heap.first();
            int queue = first != null && random.nextBoolean() ? first.queue : random.nextInt(entries.size());
            positions[queue] = random.nextInt(4) == 0 ? PositionHeap.NONE : random.nextInt(100);
            heap.update(entries.get(queue), positions[queue]);
            first = heap.first();
            assertThat(first == null ? PositionHeap.NONE : positions[first.queue])
                    .isEqualTo(Arrays.stream(positions).min().orElseThrow());
        }
    }
}
