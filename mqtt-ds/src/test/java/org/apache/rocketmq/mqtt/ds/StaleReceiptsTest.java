// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.event.ReceiptDesk;
import org.junit.jupiter.api.Test;

/** The receipt that a gateway enters for a message while its routes may be behind. */
final class StaleReceiptsTest {

    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final LaggingRoutes lag = new LaggingRoutes(routes);

    @Test
    void saysNoReceiverOnlyWithTheLatestRoutes() {
        assertThat(receiptFor("a/b")).contains("no_receiver");
        assertThat(receiptFor("a/p2p/car")).contains("no_receiver");
        lag.cutOff();
        CompletionStage<String> receipt = expect("a/b");
        assertThat(receipt).isNotDone();

        lag.metadataReturns.complete(null);

        assertThat(receipt).isCompletedWithValueMatching(text -> text.contains("no_receiver"));
    }

    @Test
    void waitsForAClientThatHasJustConnectedElsewhere() {
        lag.catchUp = () -> {
            routes.addPeer(new ClientId("car"));
            return CompletableFuture.completedStage(true);
        };
        assertThat(receiptFor("a/p2p/car")).contains("timeout");
    }

    private String receiptFor(String topic) {
        return expect(topic).toCompletableFuture().getNow("none");
    }

    private CompletionStage<String> expect(String topic) {
        List<Timetable.Entry> added = new ArrayList<>();
        Timetable timetable = (Timetable) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Timetable.class}, (self, method, arguments) -> {
                    added.add((Timetable.Entry) arguments[0]);
                    return CompletableFuture.completedStage(null);
                });
        ReceiptDesk desk = new ReceiptDesk(
                timetable,
                new ReceiptDesk.Settings("receipts", Duration.ofMinutes(1), 10),
                new QueueDirectory(lag, false, () -> true),
                (name, key) -> "a." + key,
                "gateway",
                new CountingMeters(),
                Host.system());
        return desk.expect(DeviceMessage.of(topic, "open", Qos.AT_LEAST_ONCE), "order", "key", null)
                .thenApply(asking -> new String(added.get(0).message().payload().bytes(), StandardCharsets.UTF_8));
    }
}
