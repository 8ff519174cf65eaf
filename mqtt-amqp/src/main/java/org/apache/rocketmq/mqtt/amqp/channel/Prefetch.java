// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

/** The counts of {@code basic.qos}; 0: no limit. */
record Prefetch(int ofConsumer, int ofChannel) {
    static final Prefetch NONE = new Prefetch(0, 0);

    /** The window without a prefetch count, and the largest one, so that a consumer leaves messages for others. */
    private static final int MAX_WINDOW = 2_000;

    Prefetch forConsumer(int count) {
        return new Prefetch(count, ofChannel);
    }

    Prefetch forChannel(int count) {
        return new Prefetch(ofConsumer, count);
    }

    /** How many messages a queue gives to a consumer. */
    int window() {
        return Math.min(limited(ofConsumer), limited(ofChannel));
    }

    private static int limited(int count) {
        return count == 0 ? MAX_WINDOW : Math.min(count, MAX_WINDOW);
    }

    boolean isChannelFull(int unanswered) {
        return ofChannel > 0 && unanswered >= ofChannel;
    }
}
