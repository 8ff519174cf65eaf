// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two gateways share a store. One is cut off from the metadata, and knows only the older of two filters. */
final class StoreRouteRequestsTest {

    private static final TopicFilter OLD = new TopicFilter("a/#");
    private static final TopicFilter NEW = new TopicFilter("a/+");

    private final Log log = new Log();
    private final Store store = (Store) Proxy.newProxyInstance(
            Store.class.getClassLoader(),
            new Class<?>[] {Store.class},
            (proxy, method, arguments) -> switch (method.getName()) {
                case "append" -> log.append((Store.Write) arguments[0]);
                case "find" -> completedStage(log.find((String) arguments[0]));
                case "watch" -> log.watch((LightQueues.QueueListener) arguments[2]);
                default -> throw new UnsupportedOperationException(method.getName());
            });
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final InMemoryRoutes oldRoutes = new InMemoryRoutes();
    private final InMemoryRoutes allRoutes = new InMemoryRoutes();
    private final InMemoryMetadata bookmarks = new InMemoryMetadata(allRoutes);
    private final StoreWriter cutOff = writer(copyOf(oldRoutes, false));
    private final RouteTable latest = copyOf(allRoutes, true);
    private final StoreWriter current = writer(latest);
    private final StoreRouteRequests duty = new StoreRouteRequests(store, current, latest, bookmarks, new Scheduler() {
        @Override
        public void after(long delayMillis, Runnable task) {
            tasks.add(task);
        }

        @Override
        public RepeatingTask every(long pauseMillis, Runnable task) {
            throw new UnsupportedOperationException();
        }
    });

    @BeforeEach
    void subscribe() {
        oldRoutes.add(OLD);
        List.of(OLD, NEW).forEach(allRoutes::add);
        duty.begin(() -> true);
    }

    @Test
    void newSubscriptionsAndClientsGetEachMessageOnceAndInOrder() {
        allRoutes.addPeer(new ClientId("c"));
        List<String> topics = List.of("a/1", "a/2", "a/3", "a/4");
        topics.forEach(topic -> assertThat(cutOff.append(message(topic))).isCompleted());
        assertThat(cutOff.append(message("b/p2p/c"))).isCompleted();
        runTasks();

        assertThat(log.topicsIn(LmqNames.of(OLD))).isEqualTo(topics);
        assertThat(log.topicsIn(LmqNames.of(NEW))).isEqualTo(topics);
        assertThat(log.topicsIn(LmqNames.ofDirectQueue(new ClientId("c")))).containsExactly("b/p2p/c");
    }

    @Test
    void repeatedMessageGetsTheRequestThatItsFirstGatewayDidNotStore_MQTT_4_3_3_2() {
        log.fails = write -> write.queues().contains(StoreWriter.ROUTE_REQUESTS);
        assertThat(cutOff.appendOnce(message("a/1"), "key", false, () -> true)).isCompletedExceptionally();
        log.fails = write -> false;
        assertThat(current.appendOnce(message("a/1"), "key", true, () -> true)).isCompleted();
        assertThat(current.appendOnce(message("a/1"), "key", true, () -> true)).isCompleted();
        runTasks();

        assertThat(log.topicsIn(LmqNames.of(OLD))).containsExactly("a/1");
        assertThat(log.topicsIn(LmqNames.of(NEW))).containsExactly("a/1");
    }

    @Test
    void laterSubscriptionGetsNoMessageThatHadAllRoutes() {
        assertThat(current.appendOnce(message("a/1"), "key", true, () -> true)).isCompleted();
        allRoutes.add(new TopicFilter("#"));
        runTasks();

        assertThat(log.topicsIn(LmqNames.of(new TopicFilter("#")))).isEmpty();
    }

    @Test
    void nextHolderContinuesBehindTheAnsweredRequestsAndRepeatsAFailedCopy() {
        assertThat(cutOff.append(message("b/1"))).isCompleted();
        runTasks();
        CompletionStage<Void> ended = duty.end();
        runTasks();
        assertThat(ended).isCompleted();

        allRoutes.add(new TopicFilter("#"));
        assertThat(cutOff.append(message("b/2"))).isCompleted();
        log.fails = write -> {
            log.fails = later -> false;
            return true;
        };
        duty.begin(() -> true);
        runTasks();

        assertThat(log.topicsIn(LmqNames.of(new TopicFilter("#")))).containsExactly("b/2");
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private StoreWriter writer(RouteTable routes) {
        return new StoreWriter(store, routes, false, () -> true, Tracer.NONE, new CountingMeters(), Host.system());
    }

    private static Message message(String topic) {
        return new Message(new TopicName(topic), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, new ClientId("publisher"));
    }

    private static RouteTable copyOf(RouteTable known, boolean hasMetadata) {
        return (RouteTable) Proxy.newProxyInstance(
                RouteTable.class.getClassLoader(),
                new Class<?>[] {RouteTable.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "canBeBehind" -> true;
                    case "hasAllFilters" -> hasMetadata;
                    case "catchUp" -> completedStage(hasMetadata);
                    case "knows" -> true;
                    case "require", "requireLatest" -> completedStage(null);
                    default -> method.invoke(known, arguments);
                });
    }

    /** A fake of the store's log and its queue of requests. The queue keeps only the last request in memory. */
    private final class Log implements SharedQueue {
        private final List<Store.Write> writes = new ArrayList<>();
        private final List<StoredMessage> requests = new ArrayList<>();
        private final List<LightQueues.QueueListener> listeners = new ArrayList<>();
        private MessageWindow window = MessageWindow.emptyAt(0);
        Predicate<Store.Write> fails = write -> false;

        CompletionStage<Void> append(Store.Write write) {
            if (fails.test(write)) {
                return CompletableFuture.failedStage(new GatewayException(GatewayException.Category.RETRY, "away"));
            }
            if (!write.mayBeStored() || find(write.id()).isEmpty()) {
                writes.add(write);
                if (write.queues().contains(name())) {
                    StoredMessage request = new StoredMessage(write.message(), requests.size(), writes.size(), 0);
                    requests.add(request);
                    window = window.append(List.of(request), 1, Long.MAX_VALUE);
                    listeners.forEach(listener -> tasks.add(() -> listener.onNews(this)));
                }
            }
            return completedStage(null);
        }

        Optional<MessageArchive.Found> find(String id) {
            return writes.stream()
                    .filter(write -> write.id().equals(id))
                    .findFirst()
                    .map(write -> new MessageArchive.Found(write.message(), broker(), 0, 0, write.queues()));
        }

        LightQueues.Interest watch(LightQueues.QueueListener listener) {
            listeners.add(listener);
            tasks.add(() -> listener.onNews(this));
            return () -> listeners.remove(listener);
        }

        List<String> topicsIn(QueueName queue) {
            return writes.stream()
                    .filter(write -> write.queues().contains(queue))
                    .map(write -> write.message().topic().value())
                    .toList();
        }

        @Override
        public QueueName name() {
            return StoreWriter.ROUTE_REQUESTS;
        }

        @Override
        public String broker() {
            return "log";
        }

        @Override
        public MessageWindow window() {
            return window;
        }

        @Override
        public CompletionStage<Long> locate(long position) {
            return completedStage(requests.stream()
                    .filter(request -> request.commitLogOffset() < position)
                    .count());
        }

        @Override
        public CompletionStage<Slice> fetch(long offset, int max) {
            return completedStage(new Slice(List.of(requests.get((int) offset)), offset + 1));
        }
    }
}
