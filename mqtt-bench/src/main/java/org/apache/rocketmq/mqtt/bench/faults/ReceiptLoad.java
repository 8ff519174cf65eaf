// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.bench.load.AdminApi;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.apache.rocketmq.mqtt.common.rules.ReceiptRules;

/** A client that sends commands and asks for receipts, the devices, and a client that reads the receipts. */
final class ReceiptLoad implements FeatureLoad {
    static final String RECEIPTS = "$SYS/brokers/+/clients/+/receipt";

    private static final int EXPIRY_SECONDS = 5;

    /** Their number is odd, so that each gets both QoS. */
    private static final List<ReceiptRules.Device> TURNS = List.of(
            ReceiptRules.Device.PRESENT,
            ReceiptRules.Device.ABSENT,
            ReceiptRules.Device.PRESENT,
            ReceiptRules.Device.UNKNOWN,
            ReceiptRules.Device.PRESENT);

    private final Scene scene;
    private final RovingClients clients;
    private final ReceiptChecker checker = new ReceiptChecker();
    private final RovingClient sender;

    ReceiptLoad(Scene scene, RovingClients clients) {
        this.scene = scene;
        this.clients = clients;
        this.sender = new Sender();
    }

    private static String clientId(ReceiptRules.Device device) {
        return "device-" + device.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void start() {
        RovingClient present = new PresentDevice();
        RovingClient absent =
                new RovingClient(scene, clientId(ReceiptRules.Device.ABSENT), false, RovingClient.Version.MQTT_3);
        clients.addAndAwait(absent, present, new Watcher(), sender);
        absent.mqtt.disconnect().join();
        present.keepMoving();
        sender.keepMoving();
    }

    @Override
    public void send(long index) {
        sender.mqtt.publish(() -> command(index), 1);
    }

    private Publish command(long index) {
        ReceiptRules.Device device = TURNS.get((int) (index % TURNS.size()));
        Stamp stamp = new Stamp(0, 0, index, System.nanoTime());
        String reference = Long.toString(index);
        checker.sent(reference, device, stamp.dueNanos());
        int expiry = device == ReceiptRules.Device.ABSENT ? EXPIRY_SECONDS : 0;
        return new Publish(
                "commands/p2p/" + clientId(device),
                1 + (int) (index % 2),
                false,
                stamp,
                Stamp.BYTES,
                reference,
                expiry);
    }

    @Override
    public FeatureChecker checker() {
        return checker;
    }

    private final class Sender extends RovingClient {
        Sender() {
            super(scene, "receipt-sender", false, Version.MQTT_5);
        }

        @Override
        public void acknowledged(Publish message) {
            checker.answered(message.receipt(), true);
        }

        @Override
        public void withdrawn(Publish message, String reason) {
            checker.answered(message.receipt(), false);
            log("withdrawn", "reason", reason);
        }
    }

    private final class PresentDevice extends RovingClient {
        PresentDevice() {
            super(scene, clientId(ReceiptRules.Device.PRESENT), false, Version.BOTH);
        }

        @Override
        public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
            Stamp stamp = stampOf(payload);
            if (stamp != null && !checker.delivered(Long.toString(stamp.sequence()))) {
                violated("a command for another device");
            }
        }
    }

    private final class Watcher extends RovingClient {
        Watcher() {
            super(scene, "receipt-watcher", false, Version.MQTT_3);
            subscribe(RECEIPTS, 1);
        }

        @Override
        public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
            String json = payload.toString(StandardCharsets.UTF_8);
            if (scene.logMessages) {
                log("delivered", "receipt", json);
            }
            Map<?, ?> receipt = AdminApi.fields(json);
            checker.receipt(
                    String.valueOf(receipt.get("reference")),
                    String.valueOf(receipt.get("result")),
                    Objects.toString(receipt.get("reason"), ""),
                    System.nanoTime());
        }
    }
}
