// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class AccessFeedTest {
    @Test
    void checksTheStoreOnlyUntilItIsClosed() {
        AtomicLong nanos = new AtomicLong();
        AccessFeed feed = new AccessFeed(new MemoryAccessStore(), Runnable::run, nanos::get);
        feed.check();
        assertThat(feed.isCurrent()).isTrue();

        feed.close();
        nanos.set(AccessFeed.CONFIRMED_FOR.toNanos());
        feed.check();
        assertThat(feed.isCurrent()).isFalse();
    }
}
