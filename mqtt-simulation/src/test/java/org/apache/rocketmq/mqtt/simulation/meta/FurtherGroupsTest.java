// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionChange.Taken;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The metadata clients of gateways with several groups. */
final class FurtherGroupsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int DEVICES = 450;
    private static final TopicFilter SHARED = new TopicFilter("$share/g/t");

    private final World world = new World(1);
    private final SimNetwork network = new SimNetwork(world);
    private final List<MetaGroup> groups =
            IntStream.range(0, 5).mapToObj(this::newGroup).toList();
    private final List<Throwable> fatal = new ArrayList<>();
    private int processes;

    private record Gateway(SimProcess process, Metadata metadata) {}

    @AfterEach
    void close() {
        assertThat(world.failures()).allMatch(failure -> failure.text().contains("has lost its lease"));
        world.close();
    }

    @Test
    void sessionsMoveWhenGroupsAreAddedAndTheirRoutesAreNeverMissing() {
        stop(storeFleet(start(0)));

        for (int[] numbers : new int[][] {{0, 1, 2}, {0, 1, 2, 3, 4}}) {
            Gateway first = start(numbers);
            Gateway second = start(numbers);
            world.afterEachEvent(() -> {
                for (int i = 0; i < DEVICES && second.process.isAlive(); i += 90) {
                    assertThat(second.metadata.routes().mayHave(filterOf(i))).isTrue();
                }
            });
            world.runFor(Duration.ofSeconds(5));

            assertFleetIsAtHome(second, numbers.length);
            stop(first);
            stop(second);
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Command.LocateSession.class,
                Command.CopySession.class,
                Command.DropSession.class,
                Command.SettleSession.class,
                Command.CopyRetained.class,
                Command.DropRetained.class
            })
    void anotherGatewayCompletesTheMovesOfOneThatCrashes(Class<?> step) {
        stop(storeFleet(start(0)));
        Gateway first = start(0, 1, 2);
        groups.forEach(group -> crashAt(group, step, first));
        assertThat(world.runUntil(() -> !first.process.isAlive(), PATIENCE)).isTrue();

        Gateway second = start(0, 1, 2);
        world.runFor(Duration.ofSeconds(15));

        assertFleetIsAtHome(second, 3);
    }

    @Test
    void retainedMessagesAreReadAndReplacedWhileTheyMove() {
        Gateway before = storeFleet(start(0));
        Gateway gateway = start(0, 1, 2, 3);
        Claim claim = claim(gateway, device(0)).claim();
        List<Message> expected = new ArrayList<>(retained(gateway, "#"));
        stop(before);

        for (int i = 0;
                ((Answer.StatusCounts) groups.get(Homes.ROOT).ask(new Query.Status())).retained() > 0 || i < 20;
                i++) {
            int device = i;
            long upTo = call(gateway, metadata -> metadata.retained().find(new TopicFilter("fleet/#"), null, 1))
                    .revision();
            long revision = call(gateway, metadata -> retain(metadata, claim, device, device % 2 == 0 ? "new" : ""));
            expected.removeIf(message -> message.topic().equals(stateOf(device)));
            List<Message> found = retained(gateway, stateOf(device).value());
            expected.addAll(found);

            assertThat(revision).isGreaterThan(upTo);
            assertThat(found).map(Message::revision).isEqualTo(device % 2 == 0 ? List.of(revision) : List.of());
            assertThat(retained(gateway, "#"))
                    .map(Message::revision)
                    .containsExactlyInAnyOrderElementsOf(
                            expected.stream().map(Message::revision).toList());
        }
    }

    @Test
    void aConnectedClientMovesWithItsNextConnection() {
        Gateway before = start(0);
        Gateway gateway = start(0, 1);
        Claim first = claim(gateway, device(0)).claim();
        call(gateway, metadata -> metadata.sessions().write(first, List.of(subscription(filterOf(0)))));
        stop(before);
        world.runFor(Duration.ofSeconds(5));

        Claim takeover = claim(gateway, device(0)).claim();
        call(gateway, metadata -> metadata.sessions().release(takeover, List.of()));
        Claimed next = claim(gateway, device(0));

        assertThat(List.of(first, takeover, next.claim()))
                .map(claim -> Homes.ofEpoch(claim.epoch()))
                .containsExactly(0, 0, 1);
        assertThat(next.state().subscriptions()).containsOnlyKeys(filterOf(0));
    }

    @Test
    void theRootGetsNoCommandForAReconnect() {
        Gateway gateway = start(0, 1, 2, 3, 4);
        world.runFor(Duration.ofSeconds(3));
        int[] commands = new int[groups.size()];
        groups.forEach(group ->
                group.onCommit((entry, reply) -> commands[groups.indexOf(group)] += (int) entry.commands().stream()
                        .filter(command -> !(command instanceof Command.RenewNode
                                || command instanceof Command.ExpireNodes
                                || command instanceof Command.SetClockLag))
                        .count()));
        Will will = new Will(new TopicName("w"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false);

        forFleet(
                gateway,
                (metadata, i) -> metadata.sessions()
                        .claim(Claims.of(device(i), false, will))
                        .thenCompose(claimed -> metadata.routes()
                                .ofSession(claimed.claim())
                                .add(filterOf(i))
                                .thenCompose(added -> retain(metadata, claimed.claim(), i, "online"))
                                .thenCompose(retained -> metadata.sessions().end(claimed.claim(), List.of()))
                                .thenCompose(due -> metadata.wills().published(due.orElseThrow()))));

        assertThat(commands[Homes.ROOT]).isZero();
        int all = IntStream.of(commands).sum();
        assertThat(IntStream.of(commands).skip(1)).allMatch(share -> share > all / 5 && share < all * 3 / 10);
    }

    @ParameterizedTest
    @ValueSource(classes = {Command.HoldTaken.class, Command.ForgetTaken.class})
    void aMessageOfASharedGroupIsInExactlyOneSessionAfterACrash(Class<?> step) {
        Gateway first = start(0, 1);
        world.runFor(Duration.ofSeconds(3));
        ClientId group = new ClientId(SHARED.value());
        Delivery.Source source = new Delivery.Queued(new QueueName("q"), "b", 1, 100);
        Claim ofGroup = claim(first, group).claim();
        call(
                first,
                metadata -> metadata.sessions()
                        .write(
                                ofGroup,
                                List.of(new SessionChange.Sent(new Delivery(1, Qos.EXACTLY_ONCE, false, source)))));
        Claim member = claim(first, device(0)).claim();
        Delivery delivery = new Delivery(7, Qos.EXACTLY_ONCE, false, source);
        List<SessionChange> changes = List.of(subscription(SHARED), new Taken(delivery, group, ofGroup.epoch(), 1));

        crashAt(groups.get(Homes.ROOT), step, first);
        first.process.loop().execute(() -> {
            var _ = first.metadata.sessions().writeTaken(member, changes);
        });
        assertThat(world.runUntil(() -> !first.process.isAlive(), PATIENCE)).isTrue();
        Gateway second = start(0, 1);

        Claimed resumed = claim(second, device(0));
        assertThat(resumed.state().inflight()).containsExactly(delivery);
        Claim other = claim(second, device(1)).claim();
        assertThat(this.<Set<Integer>>call(
                        second, metadata -> metadata.sessions().writeTaken(other, changes)))
                .containsExactly(7);
        assertThat(claim(second, group).state().inflight()).isEmpty();
        call(second, metadata -> metadata.sessions().release(resumed.claim(), List.of(new SessionChange.Completed(7))));
        assertThat(claim(second, device(0)).state().inflight()).isEmpty();
    }

    @Test
    void aGatewayThatIsCutOffFromOneGroupLosesItsLeaseInAll() {
        Gateway cutOff = start(0, 1);
        Gateway other = start(0, 1);

        world.machines().stream()
                .filter(machine -> machine.name().startsWith("member-1-"))
                .forEach(member -> network.partition(cutOff.process.machine(), member, Duration.ofSeconds(15)));
        world.runFor(Duration.ofSeconds(14));
        assertThat(other.metadata.nodes().living()).hasSize(1);

        assertThat(world.runUntil(cutOff.metadata::isReady, PATIENCE)).isTrue();
        assertThat(claim(cutOff, device(0)).isPresent()).isFalse();
    }

    @Test
    void aGatewayWithWrongGroupsDoesNotStart() {
        start(0, 1, 2);
        world.runFor(Duration.ofSeconds(3));

        assertThatThrownBy(() -> start(0, 1))
                .hasStackTraceContaining("metaGroups: 1 groups (expected: the 2 that the cluster uses)");
        assertThatThrownBy(() -> start(0, 2, 1)).hasStackTraceContaining("group 1 has the members of group 2");
        assertThatThrownBy(() -> start(0, 1, 3))
                .hasStackTraceContaining("group 2 is empty, but the cluster has used it");
        assertThatThrownBy(() -> start(4, 1, 2)).hasStackTraceContaining("group 1 has the metadata of another cluster");
        assertThatThrownBy(() -> start(1, 2)).hasStackTraceContaining("expected: of the root group");
    }

    @Test
    void quotasAndFurtherGroupsExcludeEachOther() {
        Gateway single = start(0);
        call(single, metadata -> metadata.quotas().set("u", QuotaKind.SESSIONS, 1L));
        assertThatThrownBy(() -> start(0, 1)).hasStackTraceContaining("quotas are not available with metaGroups");

        call(single, metadata -> metadata.quotas().set("u", QuotaKind.SESSIONS, null));
        start(0, 1);
        assertThatThrownBy(() -> call(single, metadata -> metadata.quotas().set("u", QuotaKind.SESSIONS, 1L)))
                .hasStackTraceContaining("quotas are not available with metaGroups");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 70})
    void aSessionInTwoBackupsHasOneOwnerAndItsLaterState(int secondsAfterStart) {
        Gateway gateway = connectInRoot(new Will(new TopicName("w"), Payload.EMPTY, Qos.AT_LEAST_ONCE, true));
        Runnable root = groups.get(Homes.ROOT).backUp();
        moveAndSubscribe(gateway, filterOf(1));
        Runnable home = groups.get(1).backUp();
        gateway.process.crash();
        root.run();
        home.run();

        Gateway first = start(0, 1);
        Gateway second = start(0, 1);
        List<DueWill> wills = new ArrayList<>();
        List.of(first, second).forEach(each -> each.metadata.wills().listen(wills::add));
        world.runFor(Duration.ofSeconds(secondsAfterStart));
        Claimed resumed = claim(first, device(0));
        call(first, metadata -> metadata.sessions().write(resumed.claim(), List.of(subscription(filterOf(2)))));
        world.runFor(Duration.ofSeconds(5));
        Claimed takeover = claim(second, device(0));

        assertThat(takeover.state().subscriptions()).containsOnlyKeys(filterOf(0), filterOf(1), filterOf(2));
        assertThatThrownBy(() -> call(
                        first,
                        metadata -> metadata.sessions().write(resumed.claim(), List.of(subscription(filterOf(3))))))
                .hasStackTraceContaining("fenced");
        assertThat(call(second, Metadata::counts).sessions()).isOne();
        assertThat(wills).isEmpty();
    }

    @Test
    void aSessionStaysInTheGroupThatKnowsItsDueWill() {
        Gateway gateway = connectInRoot(new Will(new TopicName("w"), Payload.EMPTY, Qos.AT_LEAST_ONCE, true));
        Claimed takeover = claim(gateway, device(0));
        call(gateway, metadata -> metadata.sessions().release(takeover.claim(), List.of()));

        Claimed next = claim(gateway, device(0));
        assertThat(((Answer.StatusCounts) groups.get(1).ask(new Query.Status())).sessions())
                .isZero();

        call(gateway, metadata -> metadata.wills().published(takeover.overtaken()));
        call(gateway, metadata -> metadata.sessions().release(next.claim(), List.of()));
        assertThat(claim(gateway, device(0)).isPresent()).isTrue();
        assertThat(((Answer.StatusCounts) groups.get(1).ask(new Query.Status())).sessions())
                .isOne();
    }

    @Test
    void aClientWithoutASessionChangesItsGroupAfterItsWill() {
        Will will = new Will(new TopicName("w"), Payload.EMPTY, Qos.AT_LEAST_ONCE, true);
        Gateway gateway = connectInRoot(will);
        Claimed clean = call(gateway, metadata -> metadata.sessions().claim(Claims.of(device(0), true, null)));
        call(gateway, metadata -> metadata.sessions().release(clean.claim(), List.of()));
        world.runFor(Duration.ofSeconds(10));

        CompletableFuture<Claimed> next = call(
                gateway,
                metadata -> CompletableFuture.completedStage(metadata.sessions()
                        .claim(Claims.of(device(0), true, null))
                        .toCompletableFuture()));
        world.runFor(Duration.ofSeconds(1));

        assertThat(next).isNotDone();
        call(gateway, metadata -> metadata.wills().published(clean.overtaken()));
        assertThat(Homes.ofEpoch(world.await(next, PATIENCE).claim().epoch())).isOne();
    }

    @Test
    void aRootThatIsRestoredAloneStopsTheGatewaysAndBringsNothingBack() {
        Gateway before = storeFleet(start(0));
        Gateway gateway = start(0, 1, 2);
        Runnable root = groups.get(Homes.ROOT).backUp();
        stop(before);
        world.runFor(Duration.ofSeconds(5));
        Claim clean = call(gateway, metadata -> metadata.sessions().claim(Claims.of(device(0), true, null)))
                .claim();
        call(gateway, metadata -> retain(metadata, clean, 0, ""));
        call(gateway, metadata -> metadata.sessions().release(clean, List.of()));

        root.run();
        assertThat(world.runUntil(() -> !gateway.process.isAlive(), PATIENCE)).isTrue();
        Gateway next = start(0, 1, 2);

        assertThat(fatal).singleElement().asString().contains("was restored", "restart of this gateway");
        assertThat(call(next, Metadata::counts).sessions()).isEqualTo(DEVICES - 1);
        assertThat(retained(next, "#")).hasSize(DEVICES - 1);
        assertThat(claim(next, device(0)).isPresent()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aGroupThatLacksWhatHasMovedThereIsRefusedUntilTheRootIsRestoredToo(boolean isSession) {
        Gateway before = start(0);
        Claim claim = call(before, metadata -> metadata.sessions().claim(Claims.of(device(0), !isSession, null)))
                .claim();
        call(
                before,
                metadata -> isSession
                        ? metadata.sessions().release(claim, List.of())
                        : retain(metadata, claim, 0, "old").thenAccept(revision -> {}));
        Gateway gateway = start(0, 1);
        Runnable root = groups.get(Homes.ROOT).backUp();
        Runnable home = groups.get(1).backUp();
        stop(before);
        world.runFor(Duration.ofSeconds(5));

        home.run();
        assertThat(world.runUntil(() -> !gateway.process.isAlive(), PATIENCE)).isTrue();
        assertThatThrownBy(() -> start(0, 1))
                .hasStackTraceContaining("group 1 lacks sessions or retained messages that the root has moved there");

        root.run();
        Gateway next = start(0, 1);
        assertThat(claim(next, device(0)).isPresent()).isEqualTo(isSession);
        assertThat(retained(next, "#")).hasSize(isSession ? 0 : 1);
    }

    /** Each group is backed up at any moment of two extensions. In the order of the groups, no restore is refused. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void backupsFromAnyMomentsGiveEachSessionAndRetainedMessageOnceOrAreRefused(int seed) {
        Gateway before = storeFleet(start(0));
        Gateway few = start(0, 1);
        Gateway gateway = start(0, 1, 2);
        List<List<Runnable>> backups = new ArrayList<>();
        for (Gateway leaving : List.of(before, few)) {
            stop(leaving);
            long seen = -1;
            for (int i = 0; i < 600; i++) {
                world.runFor(Duration.ofMillis(5));
                long rows = groups.stream()
                        .map(group -> (Answer.StatusCounts) group.ask(new Query.Status()))
                        .reduce(0L, (hash, counts) -> hash * 31 + counts.sessions() + counts.retained(), Long::sum);
                if (rows != seen) {
                    backups.add(groups.stream().limit(3).map(MetaGroup::backUp).toList());
                }
                seen = rows;
            }
        }
        gateway.process.crash();
        int[] moments = new Random(seed).ints(3, 0, backups.size()).toArray();

        IntStream.range(0, 3)
                .forEach(group -> backups.get(moments[group]).get(group).run());
        Throwable refusal = catchThrowable(() -> assertFleetArrives(start(0, 1, 2)));
        if (refusal != null) {
            assertThat(refusal).hasStackTraceContaining("lacks sessions or retained messages");
            Arrays.sort(moments);
            IntStream.range(0, 3)
                    .forEach(group -> backups.get(moments[group]).get(group).run());
            assertFleetArrives(start(0, 1, 2));
        }
    }

    @Test
    void aRestoredRootThatHasGoneOnAloneRefusesItsFormerGroups() {
        Gateway before = start(0);
        Gateway gateway = start(0, 1);
        Runnable root = groups.get(Homes.ROOT).backUp();
        stop(before);
        world.runFor(Duration.ofSeconds(3));
        stop(gateway);
        root.run();

        assertThat(claim(start(0), device(0)).isPresent()).isFalse();
        assertThatThrownBy(() -> start(0, 1)).hasStackTraceContaining("group 1 has the metadata of another cluster");
    }

    @Test
    void aDelayedCopyDoesNotReplaceALaterRetainedMessageWhenGroupsAreAppended() {
        Gateway before = storeFleet(start(0));
        Gateway sweeper = start(0, 1, 2);
        Gateway writer = start(0, 1);
        start(0, 1, 2);
        Claim claim = claim(writer, device(0)).claim();
        AtomicBoolean isCutOff = new AtomicBoolean();
        groups.get(Homes.ROOT).onCommit((entry, reply) -> {
            if (entry.commands().stream().anyMatch(Command.DropRetained.class::isInstance)
                    && !isCutOff.getAndSet(true)) {
                world.machines().stream()
                        .filter(machine -> machine.name().startsWith("member-1-"))
                        .forEach(member -> network.partition(sweeper.process.machine(), member, Duration.ofSeconds(3)));
            }
        });
        stop(before);
        assertThat(world.runUntil(isCutOff::get, PATIENCE)).isTrue();
        world.runFor(Duration.ofMillis(200));

        forFleet(writer, (metadata, i) -> retain(metadata, claim, i, "new"));
        stop(writer);
        world.runFor(Duration.ofSeconds(60));

        assertThat(retained(sweeper, "#"))
                .map(message -> message.payload().utf8())
                .hasSize(DEVICES)
                .containsOnly("new");
    }

    @Test
    void aHomeForgetsTheClientsThatHaveEndedInTheRoot() {
        Gateway before = start(0);
        Gateway gateway = start(0, 1);
        Claim clean = call(gateway, metadata -> metadata.sessions().claim(Claims.of(device(0), true, null)))
                .claim();
        stop(before);
        world.runFor(Duration.ofSeconds(5));
        int withToken = groups.get(1).rows(0).getOrDefault("removed", 0);

        call(gateway, metadata -> metadata.sessions().release(clean, List.of()));
        world.runFor(Duration.ofSeconds(5));

        assertThat(groups.get(1).rows(0)).containsEntry("removed", withToken - 1);
    }

    /** Device 0 stays connected in the root while a further group comes into use. */
    private Gateway connectInRoot(Will will) {
        Gateway before = start(0);
        Gateway gateway = start(0, 1);
        Claim claim = call(gateway, metadata -> metadata.sessions().claim(Claims.of(device(0), false, will)))
                .claim();
        call(gateway, metadata -> metadata.sessions().write(claim, List.of(subscription(filterOf(0)))));
        stop(before);
        world.runFor(Duration.ofSeconds(5));
        return gateway;
    }

    private void moveAndSubscribe(Gateway gateway, TopicFilter filter) {
        Claimed inRoot = claim(gateway, device(0));
        if (inRoot.overtaken() != null) {
            call(gateway, metadata -> metadata.wills().published(inRoot.overtaken()));
        }
        call(gateway, metadata -> metadata.sessions().release(inRoot.claim(), List.of()));
        Claim atHome = claim(gateway, device(0)).claim();
        call(gateway, metadata -> metadata.sessions().release(atHome, List.of(subscription(filter))));
    }

    private void assertFleetArrives(Gateway gateway) {
        world.runFor(Duration.ofSeconds(5));
        assertFleetIsAtHome(gateway, 3);
    }

    private void assertFleetIsAtHome(Gateway gateway, int count) {
        for (int number = 0; number < count; number++) {
            int home = number;
            assertThat(((Answer.StatusCounts) groups.get(number).ask(new Query.Status())).sessions())
                    .isEqualTo(IntStream.range(0, DEVICES)
                            .filter(i -> Homes.of(device(i), count) == home)
                            .count());
            assertThat(((Answer.StatusCounts) groups.get(number).ask(new Query.Status())).retained())
                    .isEqualTo(IntStream.range(0, DEVICES)
                            .filter(i -> Homes.of(stateOf(i), count) == home)
                            .count());
        }
        assertThat(retained(gateway, "fleet/+/state"))
                .map(message -> message.topic().value())
                .hasSize(DEVICES)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(retained(gateway, "fleet/5/#")).map(Message::topic).containsExactly(stateOf(5));
        assertThat(call(gateway, Metadata::counts).sessions()).isEqualTo(DEVICES);
        List<String> listed = new ArrayList<>();
        String after = null;
        do {
            String from = after;
            ClientDirectory.Page page = call(
                    gateway,
                    metadata -> metadata.clients().list(new ClientDirectory.Selection("", null, null), from, 100));
            page.entries().forEach(entry -> listed.add(entry.client().value()));
            after = page.next();
        } while (after != null);
        assertThat(listed).hasSize(DEVICES).isSorted().doesNotHaveDuplicates();
        Optional<ClientDirectory.Found> found =
                call(gateway, metadata -> metadata.clients().find(device(5)));
        assertThat(found.orElseThrow().state().subscriptions()).containsOnlyKeys(filterOf(5));
        forFleet(
                gateway,
                (metadata, i) -> metadata.sessions()
                        .claim(Claims.of(device(i), false, null))
                        .thenCompose(claimed -> {
                            assertThat(claimed.state().subscriptions()).containsOnlyKeys(filterOf(i));
                            assertThat(Homes.ofEpoch(claimed.claim().epoch())).isEqualTo(Homes.of(device(i), count));
                            return metadata.sessions().release(claimed.claim(), List.of());
                        }));
    }

    private Gateway storeFleet(Gateway gateway) {
        forFleet(
                gateway,
                (metadata, i) -> metadata.sessions()
                        .claim(Claims.of(device(i), false, null))
                        .thenCompose(claimed -> retain(metadata, claimed.claim(), i, "old")
                                .thenCompose(revision -> metadata.sessions()
                                        .release(claimed.claim(), List.of(subscription(filterOf(i)))))));
        return gateway;
    }

    private void forFleet(Gateway gateway, BiFunction<Metadata, Integer, CompletionStage<?>> work) {
        call(
                gateway,
                metadata -> Stages.all(IntStream.range(0, DEVICES)
                        .<CompletionStage<?>>mapToObj(i -> work.apply(metadata, i))
                        .toList()));
    }

    private void crashAt(MetaGroup group, Class<?> step, Gateway gateway) {
        group.onCommit((entry, reply) -> {
            if (entry.commands().stream().anyMatch(step::isInstance) && gateway.process.isAlive()) {
                world.after(Duration.ZERO, gateway.process::crash);
            }
        });
    }

    private static CompletionStage<Long> retain(Metadata metadata, Claim claim, int device, String text) {
        Message message = new Message(stateOf(device), Payload.ofUtf8(text), Qos.AT_LEAST_ONCE, true, claim.client());
        return metadata.retained().put(message, new Origin.Published(claim));
    }

    private static TopicName stateOf(int device) {
        return new TopicName("fleet/" + device + "/state");
    }

    private List<Message> retained(Gateway gateway, String filter) {
        List<Message> found = new ArrayList<>();
        TopicName after = null;
        do {
            TopicName from = after;
            RetainedStore.Page page =
                    call(gateway, metadata -> metadata.retained().find(new TopicFilter(filter), from, 20_000));
            found.addAll(page.messages());
            after = page.next();
        } while (after != null);
        return found;
    }

    private static ClientId device(int number) {
        return new ClientId("device-" + number);
    }

    private static TopicFilter filterOf(int device) {
        return new TopicFilter("fleet/" + device + "/cmd");
    }

    private static SessionChange subscription(TopicFilter filter) {
        return new SessionChange.Subscribed(filter, Qos.EXACTLY_ONCE, LmqNames.of(filter), StartPoint.EARLIEST);
    }

    private Claimed claim(Gateway gateway, ClientId client) {
        return call(gateway, metadata -> metadata.sessions().claim(Claims.of(client, false, null)));
    }

    private <T> T call(Gateway gateway, Function<Metadata, CompletionStage<T>> operation) {
        return world.await(Stages.start(() -> operation.apply(gateway.metadata), gateway.process.loop()), PATIENCE);
    }

    private void stop(Gateway gateway) {
        call(gateway, metadata -> metadata.nodes().leave());
        gateway.process.crash();
    }

    private MetaGroup newGroup(int number) {
        List<Machine> machines = IntStream.rangeClosed(1, 3)
                .mapToObj(i -> world.newMachine("member-" + number + "-" + i, "10.1." + number + "." + i))
                .toList();
        return new MetaGroup(world, network, machines, MetaSettings.Timing.DEFAULT, number, MetaAge.NEW);
    }

    private Gateway start(int... numbers) {
        String name = "gateway-" + ++processes;
        SimProcess process = world.newMachine(name, "10.0.0." + processes).newProcess(name);
        Host host = process.host();
        Metadata metadata = Metadata.remote(
                addresses -> groups.get(Homes.ROOT).networkOf(process),
                IntStream.of(numbers)
                        .mapToObj(number -> groups.get(number).addresses())
                        .toList(),
                name,
                "",
                MetaSettings.Timing.DEFAULT,
                new CountingMeters(),
                host.newScheduler("timers"),
                host);
        metadata.onFailure(fault -> {
            fatal.add(fault);
            world.after(Duration.ZERO, process::crash);
        });
        Gateway started = world.await(
                process.runBlocking("start", () -> {
                    metadata.start(PATIENCE);
                    return new Gateway(process, metadata);
                }),
                PATIENCE);
        IntStream.of(numbers).forEach(number -> groups.get(number).watch(process, metadata));
        return started;
    }
}
