// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ServerNamesTest {

    private static final InetAddress OLD = Network.addressOf("127.0.0.1");
    private static final InetAddress NEW = Network.addressOf("127.0.0.2");

    private final Map<String, List<InetAddress>> dns = new ConcurrentHashMap<>();
    private final CompletableFuture<List<InetAddress>> slow = new CompletableFuture<>();
    private final ServerNames names = new ServerNames(
            Host.system(), name -> name.equals("slow") ? slow.join() : dns.getOrDefault(name, List.of()));

    @AfterEach
    void close() {
        slow.complete(List.of());
        names.close();
    }

    @Test
    void eachConnectionGetsThePresentAddress() {
        assertThat(names.addressOf("broker"))
                .failsWithin(20, SECONDS)
                .withThrowableThat()
                .withCauseInstanceOf(UnknownHostException.class);
        for (InetAddress address : List.of(OLD, NEW)) {
            dns.put("broker", List.of(address));
            assertThat(names.addressOf("broker")).succeedsWithin(20, SECONDS).isEqualTo(address);
        }
    }

    @Test
    void aSlowLookupDelaysNeitherItsCallersNorOtherNames() {
        dns.put("broker", List.of(OLD));
        List<CompletionStage<InetAddress>> waiting =
                Stream.generate(() -> names.addressOf("slow")).limit(10).toList();

        assertThat(names.addressOf("broker")).succeedsWithin(20, SECONDS).isEqualTo(OLD);
        assertThat(names.addressOf("127.0.0.2")).isCompletedWithValue(NEW);

        slow.complete(List.of(NEW));
        assertThat(waiting)
                .allSatisfy(each -> assertThat(each).succeedsWithin(20, SECONDS).isEqualTo(NEW));
    }
}
