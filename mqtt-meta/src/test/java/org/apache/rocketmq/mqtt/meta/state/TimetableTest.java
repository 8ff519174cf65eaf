// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.internal.timetable.TimetableWorker;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands and queries of timetables, and their worker, on the real tables. */
final class TimetableTest extends StateTestBase {
    private static final String NAME = "delayed";

    private final List<Runnable> tasks = new ArrayList<>();
    private final List<String> started = new ArrayList<>();
    private final Map<String, CompletableFuture<Void>> work = new HashMap<>();
    private final Tenants tenants = Tenants.of(new MemoryAccessStore().newFeed());
    private final CountingMeters meters = new CountingMeters();

    @BeforeEach
    void takeDuty() {
        writer.apply("n1", new Command.TakeDuty("n1", 1, NAME));
    }

    private static Timetable.Entry entry(String id, String owner, long dueAt, int bytes) {
        Message message =
                new Message(new TopicName("t/" + id), Payload.of(new byte[bytes]), Qos.AT_LEAST_ONCE, false, null);
        return new Timetable.Entry(id, "key " + id, owner, dueAt, message, false);
    }

    private Result add(Timetable.Entry entry, Timetable.Quota quota) {
        return writer.apply("n1", new Command.AddTimed(NAME, entry, quota));
    }

    private void addToOneTopic(String id, String owner, long dueAt) {
        addTo("same", id, owner, dueAt);
    }

    private void addTo(String topic, String id, String owner, long dueAt) {
        add(new Timetable.Entry(id, "", owner, dueAt, entry(topic, "", 0, 1).message(), false), Timetable.Quota.NONE);
    }

    private void add(String id, long dueAt) {
        assertThat(add(entry(id, "", dueAt, 1), Timetable.Quota.NONE)).isEqualTo(Result.DONE);
    }

    private Result cancel(String id) {
        return writer.apply("n1", new Command.CancelTimed(NAME, id));
    }

    private Result begin(List<String> ids) {
        return writer.apply("n1", new Command.BeginTimed("n1", 1, NAME, ids));
    }

    private Timetable.Page page(Timetable.Selection selection, @Nullable String after, int most) {
        return ((Answer.TimedPage) state.query(new Query.ListTimed(NAME, selection, after, most))).page();
    }

    private List<String> ids(Timetable.Selection selection) {
        List<String> ids = new ArrayList<>();
        String after = null;
        do {
            Timetable.Page page = page(selection, after, 2);
            page.entries().forEach(entry -> ids.add(entry.id()));
            after = page.next();
        } while (after != null);
        return ids;
    }

    private List<String> waiting() {
        return ids(Timetable.Selection.dueUntil(Long.MAX_VALUE));
    }

    @Test
    void listsByTimeAndThenAsAdded() {
        add("z", 5_000);
        add("y", 5_000);
        add("late", 9_000);
        add("x", 5_000);
        add("early", 2_000);

        assertThat(waiting()).containsExactly("early", "z", "y", "x", "late");
        assertThat(ids(Timetable.Selection.dueUntil(5_000))).containsExactly("early", "z", "y", "x");
        assertThat(ids(new Timetable.Selection(false, Long.MAX_VALUE, null, "t/la")))
                .containsExactly("late");
    }

    @Test
    void findsAnEntryThatIsDueBeforeFinishedOnes() {
        add("done", 900);
        add("far", 9_000);
        begin(List.of("done"));
        add("past", 5);

        assertThat(waiting()).containsExactly("past", "far");
    }

    @Test
    void takesAnIdOnceForTenMinutes() {
        add("a", 5_000);
        add("a", 1);
        assertThat(ids(Timetable.Selection.dueUntil(4_999))).isEmpty();
        assertThat(cancel("a")).isEqualTo(new Result.Compared(true));
        assertThat(cancel("overtaken")).isEqualTo(new Result.Compared(false));
        add("a", 5_000);
        add("overtaken", 5_000);
        assertThat(waiting()).isEmpty();

        writer.now += TimetableRows.MEMORY_MILLIS + 1;
        cancel("other");
        add("a", 5_000);
        assertThat(waiting()).containsExactly("a");
    }

    @Test
    void eitherCancelsOrBegins() {
        add("a", 1);
        add("b", 1);
        cancel("a");

        assertThat(begin(List.of("a", "b"))).isEqualTo(new Result.NotTaken(List.of(0)));
        assertThat(cancel("b")).isEqualTo(new Result.Compared(false));
        assertThat(ids(Timetable.Selection.BEGUN)).containsExactly("b");
    }

    @Test
    void onlyTheHolderOfTheDutyBegins() {
        add("a", 1);
        writer.join("n2", 1);

        assertThat(writer.apply("n2", new Command.BeginTimed("n2", 1, NAME, List.of("a"))))
                .isInstanceOf(Result.Refused.class);
        assertThat(waiting()).containsExactly("a");
    }

    @Test
    void countsKilobytesForAllAndForEachOwner() {
        Timetable.Quota quota = new Timetable.Quota(4, 3);
        assertThat(add(entry("large", "c", 1, 2_100), quota)).isEqualTo(Result.DONE);
        assertThat(add(entry("b", "c", 1, 1), quota)).asString().contains("at most 3 for this client");
        assertThat(add(entry("c", "d", 1, 1), quota)).isEqualTo(Result.DONE);
        assertThat(add(entry("d", "", 1, 1), quota)).asString().contains("at most 4 for the cluster");

        cancel("large");
        assertThat(add(entry("b", "c", 1, 2_100), quota)).isEqualTo(Result.DONE);
    }

    @Test
    void theWorkerRepeatsFailuresAndDropsRefusals() {
        List.of("a", "b", "c", "d").forEach(id -> add(id, 1));
        add("later", Long.MAX_VALUE / 2);
        startWorker();
        assertThat(started).containsExactly("a", "b", "c", "d");

        end("a", Category.RETRY);
        end("c", Category.RETRY);
        end("b", Category.REFUSED);
        end("d", null);
        runTasks();

        assertThat(started).containsExactly("a", "b", "c", "d", "a again", "c again");
        assertThat(ids(Timetable.Selection.BEGUN)).containsExactly("a", "c");
        assertThat(meters.count("mqtt_discard", "reason", "timetable_refused")).isEqualTo(1);
    }

    @Test
    void aTopicKeepsItsOrderWhileTheStoreFails() {
        addToOneTopic("on", "c", 1);
        addToOneTopic("dim", "c", 1_000);
        startWorker();
        addToOneTopic("off", "d", 2_000);
        add("elsewhere", 3_000);
        runTasks();
        end("dim", Category.RETRY);
        end("on", Category.RETRY);
        runTasks();
        assertThat(started).containsExactly("on", "dim", "elsewhere", "on again", "dim again");

        end("on", null);
        end("dim", null);
        runTasks();
        assertThat(started).hasSize(6).endsWith("off");
    }

    @Test
    void aPublisherKeepsItsOrderAcrossTopics() {
        addTo("x", "1", "c", 1);
        addTo("y", "2", "c", 1);
        addTo("far", "waits", "", Long.MAX_VALUE / 2); // so that the worker looks again
        startWorker();
        addTo("x", "3", "c", 2);
        addTo("y", "4", "c", 2);
        addTo("z", "5", "c", 2);
        runTasks();
        end("2", null);
        runTasks();
        end("1", null);
        runTasks();

        assertThat(started).containsExactly("1", "2", "3", "4", "5");
    }

    @Test
    void aPublisherWaitsForAnothersMessageButNotForATopicThatFails() {
        addTo("x", "other", "d", 1);
        addTo("x", "1", "c", 1_000);
        addTo("y", "2", "c", 1_000);
        startWorker();
        assertThat(started).containsExactly("other");

        end("other", Category.RETRY);
        runTasks();
        assertThat(started).containsExactlyInAnyOrder("other", "other again", "2");
    }

    @Test
    void theNextWorkerKnowsWhatMayBeDone() {
        add("begun", 1);
        startWorker();
        tasks.clear(); // its process is killed
        add("new", 1);

        startWorker();
        end("begun", null);
        end("new", null);
        runTasks();

        assertThat(started).containsExactly("begun", "begun again", "new");
        assertThat(page(Timetable.Selection.BEGUN, null, 1).total()).isZero();
        assertThat(tasks).as("an empty timetable is not polled").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"acme, '', false", "'', acme, false", "acme, acme2, true"})
    void stuckEntriesOfATenantDelayNoOtherAndKeepTheirOrder(String stuck, String other, boolean restarts) {
        Tenant acme = new Tenant("acme");
        assertThat(tenants.replace(acme, null, new TenantEntry(acme, TenantEntry.State.ACTIVE, 0, List.of())))
                .isCompleted();
        List<String> ids = IntStream.range(0, 100).mapToObj(Integer::toString).toList();
        ids.forEach(id -> addLarge(stuck, id));
        List<String> done = new ArrayList<>();
        for (int run = 0; run < (restarts ? 2 : 1); run++) {
            tasks.clear();
            addLarge(other, "other" + run);
            startWorker();
            for (int round = 0; round < 3; round++) {
                ids.stream().filter(work::containsKey).forEach(id -> end(id, Category.RETRY));
                runTasks();
            }
            assertThat(started).contains("other" + run);
            assertThat(work).hasSizeLessThan(55);
        }

        started.clear();
        ids.stream().filter(work::containsKey).forEach(id -> end(id, Category.RETRY));
        for (int round = 0; round < 20; round++) {
            runTasks();
            started.forEach(each -> done.add(each.replace(" again", "")));
            started.clear();
            work.keySet().forEach(id -> end(id, null));
        }
        assertThat(done).isEqualTo(ids);
        assertThat(page(Timetable.Selection.BEGUN, null, 1).total()).isZero();
    }

    private void addLarge(String tenant, String id) {
        TopicName topic = new Tenant(tenant).qualify(new TopicName(id.replaceAll("^\\d+", "t")));
        Message message = new Message(topic, Payload.of(new byte[100 << 10]), Qos.AT_LEAST_ONCE, false, null);
        add(new Timetable.Entry(id, "", "", 1, message, false), Timetable.Quota.NONE);
    }

    private void startWorker() {
        Scheduler scheduler = new Scheduler() {
            @Override
            public void after(long delayMillis, Runnable task) {
                tasks.add(task);
            }

            @Override
            public RepeatingTask every(long pauseMillis, Runnable task) {
                throw new UnsupportedOperationException();
            }
        };
        new TimetableWorker(
                        new Direct(),
                        (entries, sure) -> entries.stream().map(this::start).toList(),
                        tenants,
                        scheduler,
                        meters,
                        Host.system())
                .begin(() -> true);
        runTasks();
    }

    private CompletionStage<Void> start(Timetable.Entry entry) {
        started.add(entry.id() + (entry.mayBeDone() ? " again" : ""));
        work.put(entry.id(), new CompletableFuture<>());
        return work.get(entry.id());
    }

    private void end(String id, @Nullable Category fault) {
        CompletableFuture<Void> result = Objects.requireNonNull(work.get(id));
        if (fault == null) {
            result.complete(null);
        } else {
            result.completeExceptionally(new GatewayException(fault, "test"));
        }
    }

    /** A worker with waiting entries always has a timer. */
    private void runTasks() {
        for (int i = 0; i < 100 && !tasks.isEmpty(); i++) {
            tasks.remove(0).run();
        }
    }

    /** What a worker uses, without Raft between. */
    private final class Direct implements Timetable {
        @Override
        public String name() {
            return NAME;
        }

        @Override
        public CompletionStage<Page> list(Selection selection, @Nullable String after, int most) {
            return CompletableFuture.completedStage(page(selection, after, most));
        }

        @Override
        public CompletionStage<Set<String>> begin(List<String> ids) {
            assertThat(TimetableTest.this.begin(ids)).isEqualTo(new Result.NotTaken(List.of()));
            return CompletableFuture.completedStage(Set.of());
        }

        @Override
        public CompletionStage<Void> finish(String id) {
            writer.done("n1", new Command.FinishTimed(NAME, id));
            return CompletableFuture.completedStage(null);
        }

        @Override
        public void listen(Runnable changed) {}

        @Override
        public CompletionStage<Void> add(Entry entry, Quota quota) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Boolean> cancel(String id) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Optional<Entry>> find(String id) {
            throw new UnsupportedOperationException();
        }
    }
}
