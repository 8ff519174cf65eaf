// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PackedProgressTest {

    private static final List<SessionChange> MOVED = List.of(new SessionChange.Moved(new QueueName("q"), "b", 7));

    @TempDir
    private Path directory;

    @Test
    void progressSharesACommandAndEachWriteHasItsOwnResult() throws IOException, InterruptedException {
        try (Embedded embedded = Embedded.start(directory)) {
            SessionStore store = embedded.metadata.sessions();
            Claim fenced = claim(store, "a");
            Claim latest = claim(store, "a");
            Claim publisher = claim(store, "b");
            SessionStore.Pack pack = store.newPack();

            CompletionStage<Set<Integer>> refused = pack.write(fenced, MOVED);
            CompletionStage<Set<Integer>> written = pack.write(latest, MOVED);
            done(pack.write(publisher, List.of(new SessionChange.ExpiresAfter(1))));
            pack.send();

            assertThat(done(written)).isEmpty();
            assertThat(GatewayException.of(done(refused.handle((result, fault) -> fault)))
                            .category())
                    .isEqualTo(GatewayException.Category.REFUSED);
            assertThat(embedded.meters.count("mqtt_meta_commands", "kind", "WriteProgress"))
                    .isOne();
            assertThat(embedded.meters.count("mqtt_meta_commands", "kind", "WriteSession"))
                    .isOne();
        }
    }

    private static Claim claim(SessionStore store, String client) {
        return done(store.claim(Claims.of(new ClientId(client), false, null))).claim();
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
