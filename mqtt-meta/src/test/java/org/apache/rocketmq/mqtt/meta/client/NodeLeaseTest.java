// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaWillStore;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running node that has lost its lease. */
final class NodeLeaseTest {

    private static final MetaSettings.Timing TIMING =
            new MetaSettings.Timing(Duration.ofDays(1), Duration.ofSeconds(10), Duration.ofMillis(500), 100_000);

    private static final int MANY = 2 * MetaWillStore.NARROW.wills() + 100;

    @TempDir
    private Path directory;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private MetaMember member;
    private Metadata node;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        member = new MetaMember(MetaSettings.alone(directory).with(TIMING), Host.system());
        member.start(Duration.ofSeconds(20));
        node = new Metadata(
                null,
                new LocalTransport(member),
                "node-1",
                "node-1:1",
                TIMING,
                new CountingMeters(),
                scheduler,
                Host.system());
        node.start(Duration.ofSeconds(20));
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
        member.close();
        scheduler.close();
    }

    @Test
    void joinsAgainWithItsRoutesAndReceivesItsWills() {
        List<DueWill> told = new CopyOnWriteArrayList<>();
        node.wills().listen(told::add);
        Will will = new Will(new TopicName("will"), Payload.ofUtf8("gone"), Qos.AT_LEAST_ONCE, false);
        Claim claim = done(node.sessions().claim(Claims.of(new ClientId("dev-1"), false, will)))
                .claim();
        done(node.routes().add(new TopicFilter("t/+")));

        expireAll();

        Awaitility.await().untilAsserted(() -> assertThat(told).hasSize(1));
        Awaitility.await().untilAsserted(() -> assertThat(matches("t/x")).containsExactly(new TopicFilter("t/+")));
        Throwable fault = catchThrowable(() -> done(node.sessions().write(claim, List.of())));
        assertThat(GatewayException.of(fault).category()).isEqualTo(Category.REFUSED);
        assertThat(done(node.sessions().claim(Claims.of(new ClientId("dev-1"), false, null)))
                        .isPresent())
                .isTrue();
    }

    @Test
    void joinsAgainAfterManyClientsHaveEndedAndReceivesEachWillOnce() {
        claimManyWithWills();
        List<DueWill> firstAttempts = publishWills();

        expireAll();

        awaitPublished(firstAttempts);
    }

    @Test
    void nextProcessStartsAfterManyClientsHaveEndedAndReceivesEachWillOnce() throws IOException, InterruptedException {
        claimManyWithWills();
        node.close();

        node = new Metadata(
                null,
                new LocalTransport(member),
                "node-1",
                "node-1:1",
                TIMING,
                new CountingMeters(),
                scheduler,
                Host.system());
        node.start(Duration.ofSeconds(20));

        assertThat(done(node.counts()).claims()).isZero();
        awaitPublished(publishWills());
    }

    @Test
    void marksAllWillsAsPublishedThatWereStoredTogether() {
        claimManyWithWills();
        Queue<DueWill> told = new ConcurrentLinkedQueue<>();
        node.wills().listen(told::add);
        expireAll();
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> told.size() >= MetaWillStore.NARROW.wills());

        List<CompletionStage<Void>> marks = new ArrayList<>();
        Awaitility.await().pollInSameThread().atMost(Duration.ofSeconds(60)).until(() -> {
            for (DueWill will = told.poll(); will != null; will = told.poll()) {
                marks.add(node.wills().published(will));
            }
            return marks.size() >= MANY;
        });
        done(Stages.all(marks));

        assertThat(done(node.counts()).dueWills()).isZero();
    }

    private void claimManyWithWills() {
        Will will = new Will(new TopicName("will"), Payload.of(new byte[500]), Qos.AT_LEAST_ONCE, false); // some pages
        done(Stages.all(IntStream.range(0, MANY)
                .mapToObj(i -> node.sessions().claim(Claims.of(new ClientId("dev-" + i), true, will)))
                .toList()));
    }

    /** @return the wills that needed no search */
    private List<DueWill> publishWills() {
        List<DueWill> firstAttempts = new CopyOnWriteArrayList<>();
        WillStore untried = node.wills();
        node.wills().listen(will -> {
            if (untried.takeFirstAttempt(will) && !untried.takeFirstAttempt(will)) {
                firstAttempts.add(will);
            }
            var _ = node.wills().published(will);
        });
        return firstAttempts;
    }

    private void awaitPublished(List<DueWill> firstAttempts) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            assertThat(firstAttempts.size()).isEqualTo(MANY);
            assertThat(done(node.counts()).dueWills()).isZero();
        });
        assertThat(firstAttempts).doesNotHaveDuplicates();
    }

    @Test
    void keepsAFilterThatIsAddedAgainInTheGraceTime() {
        TopicFilter filter = new TopicFilter("t/+");
        done(node.routes().add(filter));
        long revision = revision();

        for (int i = 0; i < 20; i++) {
            node.routes().remove(filter);
            done(node.routes().add(filter));
        }
        assertThat(revision()).as("the metadata heard nothing of it").isEqualTo(revision);
        node.routes().remove(filter);
        assertThat(matches("t/x")).containsExactly(filter);

        Awaitility.await().untilAsserted(() -> assertThat(matches("t/x")).isEmpty());
    }

    private long revision() {
        return done(member.poll(new Query.RouteChanges("node-1", 0, -1, 1, null, -1), 0))
                .latest();
    }

    private void expireAll() {
        long later = System.currentTimeMillis() + 60_000;
        Entry entry = new Entry(0, "test", 1, List.of(new Command.ExpireNodes(later)));
        done(member.submit(MetaCodec.ENTRY.encode(entry)));
    }

    private List<TopicFilter> matches(String topic) {
        List<TopicFilter> found = new ArrayList<>();
        node.routes().match(new TopicName(topic), found::add);
        return found;
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }
}
