// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.topic;

import java.util.SplittableRandom;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** Random topics and filters with few levels and characters, so that they often match. For one thread. */
final class Samples {

    private static final String[] FIRST_LEVELS = {"a", "b", "", "$a", "$"};
    private static final String[] LEVELS = {"a", "b", "", "ab", "$a"};

    private final SplittableRandom random;
    private final int maxLevels;

    Samples(SplittableRandom random, int maxLevels) {
        this.random = random;
        this.maxLevels = maxLevels;
    }

    /** {@code -Dseed=…} tries another one. */
    static long seed() {
        return Long.getLong("seed", 1);
    }

    TopicName topic() {
        while (true) {
            String text = text(0);
            if (!text.isEmpty()) {
                return new TopicName(text);
            }
        }
    }

    TopicFilter filter() {
        while (true) {
            String text = text(3);
            if (random.nextInt(4) == 0) {
                text = random.nextInt(8) == 0 ? "#" : text + "/#";
            }
            if (!text.isEmpty()) {
                return new TopicFilter(text);
            }
        }
    }

    private String text(int plusInTen) {
        StringBuilder text = new StringBuilder();
        for (int level = 0, levels = random.nextInt(1, maxLevels + 1); level < levels; level++) {
            String[] choice = level == 0 ? FIRST_LEVELS : LEVELS;
            String literal = choice[random.nextInt(choice.length)];
            text.append(level == 0 ? "" : "/").append(random.nextInt(10) < plusInTen ? "+" : literal);
        }
        return text.toString();
    }
}
