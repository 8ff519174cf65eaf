// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.junit.jupiter.api.Test;

final class UnwrittenChangesTest {
    @Test
    void tellsTheKnownChangesWhileAClaimHasNoAnswer() {
        UnwrittenChanges unwritten = new UnwrittenChanges(1 << 20);
        ClientId client = new ClientId("c");
        Claim earlier = new Claim(client, 1);
        Claim any = new Claim(client, Long.MAX_VALUE);
        unwritten.claimed(earlier);
        unwritten.closed(earlier, List.of());
        CompletableFuture<Void> answered = unwritten.claimRequested(client, false);
        CompletionStage<LastChanges> all = unwritten.before(any);

        assertThat(unwritten.knownBefore(any)).isCompletedWithValue(new LastChanges(1, List.of()));
        assertThat(all).isNotDone();
        answered.complete(null);
        assertThat(all).isCompletedWithValue(new LastChanges(1, List.of()));
    }
}
