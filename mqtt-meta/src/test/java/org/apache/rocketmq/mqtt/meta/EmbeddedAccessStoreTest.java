// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.port.AccessStoreContract;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

final class EmbeddedAccessStoreTest extends AccessStoreContract {
    @TempDir
    private Path directory;

    @RegisterExtension
    final LazyResource<Embedded> embedded = new LazyResource<>(() -> Embedded.start(directory));

    @Override
    protected AccessStore store() throws IOException, InterruptedException {
        return embedded.get().metadata.access();
    }

    @Test
    void isEmptyAndRefusesWritesDuringAnUpgrade() throws Exception {
        try (ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
                Metadata metadata = Metadata.embedded(
                        MetaSettings.alone(directory), "node-1", "", new CountingMeters(), scheduler)) {
            metadata.stayCompatibleWith("9dc8cae3");
            metadata.start(Embedded.PATIENCE);
            AccessStore store = metadata.access();

            assertThat(store.logAfter(0))
                    .succeedsWithin(Embedded.PATIENCE)
                    .isEqualTo(new AccessStore.Log(List.of(), 0, 0));
            assertThatThrownBy(() -> store.write("k", List.of(new AccessStore.Edit("a", "1")))
                            .toCompletableFuture()
                            .join())
                    .hasMessageContaining(Feature.NOT_YET);
        }
    }
}
