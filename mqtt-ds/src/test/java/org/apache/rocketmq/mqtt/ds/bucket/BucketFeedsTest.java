// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class BucketFeedsTest {
    private final BucketFeeds feeds = new BucketFeeds();

    @Test
    void aMessageNamesTheFeedsThatItsBucketHasNeededRecently() {
        feeds.of(List.of("1"), Set.of("a"), 0);

        assertThat(feeds.of(List.of("1"), Set.of("b"), 1)).containsExactly("b", "a");
        assertThat(feeds.of(List.of("2"), Set.of("b"), 1)).containsExactly("b");
        assertThat(feeds.of(List.of("1"), Set.of(), BucketFeeds.KEPT_NANOS + 1)).containsExactly("b");
    }

    @Test
    void aLargeClusterDoesNotReadEachMessageEverywhere() {
        for (int i = 0; i < 10; i++) {
            feeds.of(List.of("1"), Set.of("feed" + i), 0);
        }

        assertThat(feeds.of(List.of("1"), Set.of("own"), 0))
                .hasSize(BucketFeeds.MOST)
                .contains("own");
    }
}
