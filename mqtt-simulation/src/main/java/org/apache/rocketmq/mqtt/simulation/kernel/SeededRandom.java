// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import java.util.random.RandomGenerator;

/** A named stream of random numbers (SplitMix64). Streams of one seed do not affect each other. */
public final class SeededRandom implements RandomGenerator {
    private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

    private long state;

    public SeededRandom(long seed, String name) {
        state = mix(seed + GOLDEN_RATIO);
        for (int i = 0; i < name.length(); i++) {
            state = mix(state + name.charAt(i));
        }
    }

    @Override
    public long nextLong() {
        state += GOLDEN_RATIO;
        return mix(state);
    }

    static long mix(long value) {
        long bits = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return bits ^ (bits >>> 31);
    }
}
