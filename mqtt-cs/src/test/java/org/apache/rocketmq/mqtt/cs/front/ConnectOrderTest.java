// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ConnectOrderTest {
    private static final byte[] CONNECT_5 = Bytes5.connect("c", Bytes5.authenticationMethod("m".repeat(200)));

    private final ConnectOrder order = new ConnectOrder();
    private final CompletableFuture<Boolean> first = new CompletableFuture<>();
    private final CompletableFuture<Boolean> later = new CompletableFuture<>();

    private @Nullable CompletableFuture<Boolean> add(String address, byte[] bytes, CompletableFuture<Boolean> ended) {
        return order.add(address, Unpooled.wrappedBuffer(bytes), ended);
    }

    @Test
    void anAttemptWaitsForAllEarlierOnesOfAnyVersion() {
        assertThat(add("here", Bytes.connect("c"), first)).isNull();
        assertThat(add("here", Bytes.connect31("c"), later)).isNotDone();
        CompletableFuture<Boolean> both = add("here", CONNECT_5, later);

        later.complete(false);
        assertThat(both).isNotDone();
        first.complete(false);

        assertThat(both).isDone();
        assertThat(add("here", CONNECT_5, later)).isNull();
    }

    @Test
    void otherAndUnknownClientsDoNotWait() {
        assertThat(add("here", CONNECT_5, first)).isNull();

        assertThat(add("there", CONNECT_5, later)).isNull();
        assertThat(add("here", Bytes.connect("d"), later)).isNull();
        assertThat(add("here", Bytes.connect(""), later)).isNull();
        assertThat(add("here", Bytes.connect(""), later)).isNull();
        for (int size = 0; size < CONNECT_5.length; size++) {
            assertThat(add("here", Arrays.copyOf(CONNECT_5, size), later)).isNull();
        }
    }
}
