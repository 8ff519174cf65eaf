// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.junit.jupiter.api.Test;

final class StoredForwardsTest {
    /** The name of a bookmark, as release 9dc8cae3 wrote it. */
    private static final String FORMER = "forward/f AQFmCWh0dHA6Ly9hLwEDYS8j9AMGc2VjcmV0BXRva2VuAA==";

    private static final URI URL = URI.create("http://a/");
    private static final List<TopicFilter> FILTERS = List.of(new TopicFilter("a/#"));
    private static final Forward LEGACY =
            new Forward("f", URL, FILTERS, 500, "secret", "token", 0, Forward.Mode.LEGACY, 1);

    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final StoredForwards stored = new StoredForwards(metadata);

    private static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @Test
    void readsAForwardOf9dc8cae3InTheLegacyMode() {
        result(metadata.saveIf(Map.of(), Map.of(FORMER, 0L)));

        assertThat(result(stored.load())).containsExactly(LEGACY);
    }

    @Test
    void writesALegacyForwardAs9dc8cae3Did() {
        result(stored.put(version -> LEGACY));

        assertThat(result(metadata.load("forward/"))).containsOnlyKeys(FORMER);
    }

    @Test
    void keepsModeAndRequests() {
        Forward saved = result(
                stored.put(version -> new Forward("f", URL, FILTERS, 1, "", "", version, Forward.Mode.BINARY, 100)));

        assertThat(result(stored.load())).containsExactly(saved);
        assertThat(saved.needsFleets()).isTrue();
    }
}
