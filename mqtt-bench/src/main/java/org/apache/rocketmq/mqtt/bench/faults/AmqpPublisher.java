// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/** Publishes with confirms. It never repeats a message, so a second copy can only come from a gateway. */
final class AmqpPublisher extends AmqpClient {
    private static final int WINDOW = 20;

    private final AmqpChecker checker;
    private final NavigableMap<Long, Stamp> unconfirmed = new TreeMap<>();

    AmqpPublisher(Scene scene, List<InetSocketAddress> gateways, String name, AmqpChecker checker) {
        super(scene, gateways, name);
        this.checker = checker;
    }

    @Override
    void opened(Channel channel) throws IOException {
        channel.addConfirmListener(
                (tag, multiple) -> on(channel, _ -> answered(tag, multiple, true)),
                (tag, multiple) -> on(channel, _ -> answered(tag, multiple, false)));
        channel.confirmSelect();
    }

    /** @param next asked only if there is a connection, and room in flight */
    void publish(String exchange, String key, Supplier<Stamp> next) {
        ifConnected(channel -> {
            if (unconfirmed.size() < WINDOW) {
                Stamp stamp = next.get();
                ByteBuf body = Unpooled.buffer(Stamp.BYTES);
                stamp.write(body);
                unconfirmed.put(channel.getNextPublishSeqNo(), stamp);
                channel.basicPublish(exchange, key, MessageProperties.PERSISTENT_BASIC, ByteBufUtil.getBytes(body));
            }
        });
    }

    private void answered(long tag, boolean multiple, boolean stored) {
        Map<Long, Stamp> answered = unconfirmed.subMap(multiple ? 0 : tag, true, tag, true);
        for (Stamp stamp : answered.values()) {
            log(stored ? "confirmed" : "refused", "sequence", stamp.sequence());
            if (stored) {
                checker.confirmed(stamp, System.nanoTime());
            } else {
                checker.givenUp(stamp);
            }
        }
        answered.clear();
    }

    @Override
    void ended() {
        unconfirmed.values().forEach(checker::givenUp);
        unconfirmed.clear();
    }
}
