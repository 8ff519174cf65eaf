// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.state.Forward.Mode;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StoredForwardsTest {
    private static final URI URL = URI.create("http://a/");
    private static final List<TopicFilter> FILTERS = List.of(new TopicFilter("a/#"));

    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final StoredForwards stored = new StoredForwards(metadata);

    private static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private static Forward forward(int batchSize, Mode mode, int maxRequests) {
        return new Forward("f", URL, FILTERS, batchSize, "secret", "token", 0, mode, maxRequests);
    }

    /** The names of bookmarks with the mode legacy, in both versions of the format. */
    @ParameterizedTest
    @CsvSource({
        "AQFmCWh0dHA6Ly9hLwEDYS8j9AMGc2VjcmV0BXRva2VuAA==, 500, BATCHED, 1",
        "AQFmCWh0dHA6Ly9hLwEDYS8jAQZzZWNyZXQFdG9rZW4A, 1, STRUCTURED, 1",
        "AgFmCWh0dHA6Ly9hLwEDYS8j9AMGc2VjcmV0BXRva2VuAAAIAA==, 500, BATCHED, 8"
    })
    void aLegacyForwardGetsItsModeFromItsBatchSize(String row, int batchSize, Mode mode, int maxRequests) {
        result(metadata.saveIf(Map.of(), Map.of("forward/f " + row, 0L)));
        Forward expected = forward(batchSize, mode, maxRequests);

        assertThat(result(stored.load())).containsExactly(expected);
        assertThat(StoredForwards.legacyIn(result(metadata.load(StoredForwards.PREFIX))))
                .containsExactly(expected);

        result(stored.put(version -> expected));
        assertThat(result(stored.load())).containsExactly(expected);
        assertThat(StoredForwards.legacyIn(result(metadata.load(StoredForwards.PREFIX))))
                .isEmpty();
    }

    /** The number 0 belongs to the mode legacy. */
    @ParameterizedTest
    @CsvSource({
        "AgFmCWh0dHA6Ly9hLwEDYS8jAQZzZWNyZXQFdG9rZW4AAWQA, BINARY",
        "AgFmCWh0dHA6Ly9hLwEDYS8jAQZzZWNyZXQFdG9rZW4AAmQA, STRUCTURED",
        "AgFmCWh0dHA6Ly9hLwEDYS8jAQZzZWNyZXQFdG9rZW4AA2QA, BATCHED"
    })
    void theStoredNumbersOfTheModesBeginWith1(String row, Mode mode) {
        Forward saved = result(stored.put(version -> forward(1, mode, 100)));

        assertThat(result(metadata.load("forward/"))).containsOnlyKeys("forward/f " + row);
        assertThat(result(stored.load())).containsExactly(saved);
    }
}
