// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class BucketFeedsTest {
    private final BucketFeeds feeds = new BucketFeeds();
    private final Set<String> living = new HashSet<>(Set.of("a", "b"));

    @Test
    void aMessageNamesTheFeedsThatItsBucketHasNeededRecently() {
        feeds.of(List.of("1"), Set.of("a"), living, 0);

        assertThat(feeds.of(List.of("1"), Set.of("b"), living, 1)).containsExactly("b", "a");
        assertThat(feeds.of(List.of("2"), Set.of("b"), living, 1)).containsExactly("b");
        assertThat(feeds.of(List.of("1"), Set.of(), living, BucketFeeds.KEPT_NANOS + 1))
                .containsExactly("b");
    }

    @Test
    void aGatewayWithoutALeaseGetsNoFurtherEntries() {
        feeds.of(List.of("1"), Set.of("a", "b"), living, 0);
        living.remove("a");

        assertThat(feeds.of(List.of("1"), Set.of(), living, 1)).containsExactly("b");
    }

    @Test
    void aLargeClusterDoesNotReadEachMessageEverywhere() {
        for (int i = 0; i < 10; i++) {
            living.add("feed" + i);
            feeds.of(List.of("1"), Set.of("feed" + i), living, 0);
        }

        assertThat(feeds.of(List.of("1"), Set.of("own"), living, 0))
                .hasSize(BucketFeeds.MOST)
                .contains("own");
    }
}
