// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RouteTable.RouteListener;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The contract of {@link RouteTable}. */
public abstract class RouteTableContract {

    private RouteTable routes;

    /** Creates an empty table. */
    protected abstract RouteTable newRoutes();

    @BeforeEach
    final void setUpRoutes() {
        routes = newRoutes();
    }

    @Test
    void findsAnAddedRoute() {
        assertThat(matches("a/b")).isEmpty();

        add("a/b");
        add("a/+");
        add("#");
        add("a/c");

        assertThat(matches("a/b")).containsExactlyInAnyOrder("a/b", "a/+", "#");
    }

    @Test
    void findsAFilterOnceThatWasAddedTwice() {
        add("a/+");
        add("a/+");
        add("a/b");
        add("a/b");

        assertThat(matches("a/b")).containsExactlyInAnyOrder("a/+", "a/b");
    }

    @Test
    void filterStaysUntilItWasRemovedAsOftenAsItWasAdded() {
        for (String filter : List.of("a/b", "a/+")) {
            add(filter);
            add(filter);
            remove(filter);
            assertThat(matches("a/b")).containsExactly(filter);
            remove(filter);
            Awaitility.await().untilAsserted(() -> assertThat(matches("a/b")).isEmpty());
        }
    }

    @Test
    void hasOnlyTheFiltersThatWereAdded() {
        add("a/+");
        assertThat(routes.mayHave(new TopicFilter("a/+"))).isTrue();
        assertThat(routes.mayHave(new TopicFilter("a/b"))).isFalse();
        remove("a/+");
        Awaitility.await().until(() -> !routes.mayHave(new TopicFilter("a/+")));
    }

    @Test
    void wildcardsSkipReservedTopics_MQTT_4_7_2_1() {
        add("#");
        add("+/b");
        add("$a/#");

        assertThat(matches("$a/b")).containsExactly("$a/#");
    }

    @Test
    void listenerFirstReceivesAllExistingFilters() {
        add("a");
        add("b/+");
        add("b/+");
        RecordingListener listener = new RecordingListener();

        routes.listen(listener);

        assertThat(listener.events).containsExactlyInAnyOrder("+a", "+b/+");
    }

    @Test
    void listenerReceivesTheFirstAddAndTheLastRemove() {
        RecordingListener listener = new RecordingListener();
        routes.listen(listener);

        add("a");
        assertThat(listener.events)
                .as("add completes after listeners were told")
                .containsExactly("+a");
        add("a");
        remove("a");
        remove("a");
        add("a");
        add("b");

        assertThat(listener.events).containsExactly("+a", "-a", "+a", "+b");
    }

    @Test
    void notifiesEveryListener() {
        List<RecordingListener> all = List.of(new RecordingListener(), new RecordingListener());
        all.forEach(routes::listen);

        add("a");

        assertThat(all).allSatisfy(listener -> assertThat(listener.events).containsExactly("+a"));
    }

    @Test
    void notifiesListenersInTheSameOrderAndNeverConcurrently() throws InterruptedException, ExecutionException {
        RecordingListener early = new RecordingListener();
        routes.listen(early);
        List<String> filters = List.of("a", "a/+", "b", "#");
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            List<Future<?>> writers = new ArrayList<>();
            for (int writer = 0; writer < 4; writer++) {
                boolean keeps = writer == 0;
                writers.add(threads.submit(() -> {
                    for (int i = 0; i < 2_000; i++) {
                        String filter = filters.get(i % filters.size());
                        add(filter);
                        assertThat(matches(filter.equals("a/+") ? "a/x" : filter.equals("#") ? "x" : filter))
                                .as("between an add and its remove")
                                .contains(filter);
                        remove(filter);
                    }
                    if (keeps) {
                        filters.subList(0, 2).forEach(this::add);
                    }
                }));
            }
            RecordingListener late = new RecordingListener();
            routes.listen(late);
            for (Future<?> writer : writers) {
                writer.get();
            }

            Awaitility.await().untilAsserted(() -> assertThat(early.wanted).containsExactlyInAnyOrder("a", "a/+"));
            assertThat(matches("a")).containsExactly("a");
            assertThat(matches("b")).isEmpty();
            Awaitility.await().untilAsserted(() -> assertThat(late.wanted).isEqualTo(early.wanted));
            assertThat(early.faults).isEmpty();
            assertThat(late.faults).isEmpty();
            // at most this many filters existed when the listener was registered
            int shared = late.events.size() - filters.size();
            assertThat(lastOf(early.events, shared)).isEqualTo(lastOf(late.events, shared));
        } finally {
            threads.shutdownNow();
        }
    }

    private void add(String filter) {
        done(routes.add(new TopicFilter(filter)));
    }

    private static void done(CompletionStage<Void> stage) {
        stage.toCompletableFuture().orTimeout(10, TimeUnit.SECONDS).join();
    }

    private void remove(String filter) {
        routes.remove(new TopicFilter(filter));
    }

    private List<String> matches(String topic) {
        List<String> found = new ArrayList<>();
        routes.match(new TopicName(topic), filter -> found.add(filter.value()));
        return found;
    }

    private static List<String> lastOf(List<String> events, int count) {
        return events.subList(events.size() - Math.max(0, count), events.size());
    }

    /** Records notifications, and detects wrong ones. Deliberately not thread-safe. */
    private static final class RecordingListener implements RouteListener {

        final List<String> events = new ArrayList<>();
        final Set<String> wanted = ConcurrentHashMap.newKeySet();
        final List<String> faults = new ArrayList<>();
        private final AtomicInteger inside = new AtomicInteger();

        @Override
        public void added(TopicFilter filter) {
            note("+", filter, !wanted.contains(filter.value()));
            wanted.add(filter.value()); // last, because a test awaits it and then reads the lists
        }

        @Override
        public void removed(TopicFilter filter) {
            note("-", filter, wanted.contains(filter.value()));
            wanted.remove(filter.value());
        }

        private void note(String sign, TopicFilter filter, boolean news) {
            if (inside.incrementAndGet() != 1) {
                faults.add("told at once");
            }
            if (!news) {
                faults.add("told in vain " + sign + filter);
            }
            events.add(sign + filter);
            inside.decrementAndGet();
        }
    }
}
