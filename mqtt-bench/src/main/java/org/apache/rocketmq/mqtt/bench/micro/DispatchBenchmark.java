// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.micro;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMessageStore;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.SingleNode;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryMeters;
import org.apache.rocketmq.mqtt.cs.deliver.DeliverySettings;
import org.apache.rocketmq.mqtt.cs.deliver.EventLoopDelivery;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.apache.rocketmq.mqtt.cs.memory.ClientOutput;
import org.apache.rocketmq.mqtt.cs.memory.MessageCache;
import org.apache.rocketmq.mqtt.cs.memory.OutputScheduler;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.apache.rocketmq.mqtt.cs.session.FrameCache;
import org.apache.rocketmq.mqtt.cs.session.MqttOutlet;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientRights;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * One message of a light queue to all subscribers on one event loop: from the notification to the frames in the
 * channels, and at QoS 1 to the acknowledgements. The queue is in memory, and there are no sockets.
 */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@SuppressWarnings("NullAway.Init") // JMH sets the parameters, and @Setup the other fields
public class DispatchBenchmark extends MicroBenchmark {
    private static final TopicFilter FILTER = new TopicFilter("fleet/#");
    private static final int WINDOW = 32;

    @Param({"1", "200", "2000"})
    public int sessions;

    @Param({"AT_MOST_ONCE", "AT_LEAST_ONCE"})
    public Qos qos;

    @Param("256")
    public int payload;

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final FrameCache frameCache = new FrameCache();
    private InMemoryMessageStore store;
    private EventLoopDelivery delivery;
    private SessionDelivery[] subscribers;
    private Message message;
    private long frames;
    private int packetId;

    /** What JMH reports beside the messages. */
    @State(Scope.Thread)
    @AuxCounters
    public static class Delivered {
        public long deliveries;
    }

    /** Anew for each iteration, since the store keeps all messages. */
    @Setup(Level.Iteration)
    public void open() {
        message = message(payload, qos);
        packetId = 0;
        InMemoryRoutes routes = new InMemoryRoutes();
        routes.add(FILTER);
        store = new InMemoryMessageStore(routes);
        InMemoryMetadata metadata = new InMemoryMetadata(routes);
        MessageCache cache = new MessageCache(
                MemoryBudget.ofGateway(Runtime.getRuntime().maxMemory() / 8, new CountingMeters()),
                store,
                DevicePorts.NONE.replays(),
                metadata,
                new CountingMeters());
        Duration never = Duration.ofHours(1);
        delivery = new EventLoopDelivery(
                Host.system(),
                new DeliverySettings(never, 1, never, never, never),
                new EventLoopDelivery.Stores(
                        store,
                        store,
                        metadata,
                        DevicePorts.NONE.replays(),
                        (client, message, outcome) -> {},
                        cache,
                        new SingleNode("bench")),
                BacklogLimits.NONE,
                Tracer.NONE,
                new DeliveryMeters(Host.system(), new CountingMeters()),
                loop.eventLoop());
        subscribers = new SessionDelivery[sessions];
        for (int i = 0; i < sessions; i++) {
            EmbeddedChannel channel = new EmbeddedChannel() {
                @Override
                protected void handleOutboundMessage(Object frame) {
                    frames++;
                    ReferenceCountUtil.release(frame);
                }
            };
            channel.config().setAllocator(PooledByteBufAllocator.DEFAULT);
            ClientOutput output = new ClientOutput(
                    channel,
                    new OutputScheduler(delivery.cache(), channel.eventLoop(), new CountingMeters()),
                    packet -> false);
            channel.pipeline().addLast(output);
            MqttOutlet outlet = new MqttOutlet(channel, output, frameCache, null, false, false, ClientRights.ALL);
            Receiver receiver = new Receiver(new ClientId("c" + i), WINDOW, true, false, true, true);
            subscribers[i] =
                    new SessionDelivery(delivery, new ChannelOwner(channel), outlet, receiver, SessionWriter.NONE);
            subscribers[i].subscribe(store.queueOf(FILTER), store.recentPoint(), qos);
        }
    }

    @TearDown(Level.Iteration)
    public void close() {
        for (SessionDelivery subscriber : subscribers) {
            subscriber.close();
        }
        delivery.close();
        frameCache.close();
    }

    @Benchmark
    public void message(Delivered delivered) {
        long expected = frames + sessions;
        store.append(message);
        for (int runs = 0; frames < expected; runs++) {
            require(runs < 1_000, expected + " frames");
            loop.runPendingTasks();
        }
        if (qos != Qos.AT_MOST_ONCE) {
            packetId = packetId % 65_535 + 1; // all sessions are at the same packet id
            for (SessionDelivery subscriber : subscribers) {
                subscriber.pubAck(packetId);
            }
        }
        delivered.deliveries += sessions;
    }
}
