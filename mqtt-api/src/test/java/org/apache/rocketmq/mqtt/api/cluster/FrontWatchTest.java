// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.api.cluster.FrontWatch.Forgetting;
import org.apache.rocketmq.mqtt.api.cluster.Fronts.Problem;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks.FrontProcess;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.junit.jupiter.api.Test;

final class FrontWatchTest {
    private static final FrontProcess NORTH = new FrontProcess("north", "2.0", 1_000);
    private static final FrontProcess SOUTH = new FrontProcess("south", "2.0", 1_000);

    private final InMemoryCluster cluster = new InMemoryCluster();
    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final Gateway one = new Gateway("one");
    private final Gateway two = new Gateway("two");

    private final class Gateway {
        final FakeFrontLinks links = new FakeFrontLinks();
        final FrontWatch watch;

        Gateway(String name) {
            this(name, FrontCensus.TIME_TO_LINK.toMillis());
        }

        Gateway(String name, long acceptingMillis) {
            links.acceptingMillis = acceptingMillis;
            InMemoryCluster.Member member = cluster.join(name);
            watch = new FrontWatch(new GatewayCalls(member, member, Runnable::run, Host.system()), metadata);
            watch.follow(links);
        }

        Fronts check() {
            return watch.check().toCompletableFuture().join();
        }

        List<String> states() {
            return check().items().stream()
                    .map(each -> each.name() + " " + each.state())
                    .toList();
        }

        List<String> problems() {
            return check().problems().stream().map(Problem::kind).toList();
        }

        Forgetting forget(String name) {
            return watch.forget(name).toCompletableFuture().join();
        }
    }

    private void crash(FrontProcess run) {
        one.links.link(run, 1);
        one.check();
        one.links.unlink(run);
    }

    private Map<String, Long> stored() {
        return metadata.load("").toCompletableFuture().join();
    }

    @Test
    void acceptsPlainLinksUntilEachListedFrontIsNew() {
        assertThat(one.links.acceptsPlain.getAsBoolean()).isFalse();
        FrontProcess former = new FrontProcess("north", "2.2.0+7b9975c0", 1_000);
        one.links.link(former, 1);
        assertThat(one.check().problems()).singleElement().satisfies(problem -> {
            assertThat(problem.kind()).isEqualTo("frontOutdated");
            assertThat(problem.text()).startsWith("front north has release 2.2.0");
        });
        one.links.unlink(former);

        Gateway restarted = new Gateway("three");
        assertThat(restarted.links.acceptsPlain.getAsBoolean()).isTrue();

        restarted.links.link(new FrontProcess("north", "3.0.0+1a2b3c4d", 2_000), 1);
        assertThat(restarted.problems()).isEmpty();
        assertThat(restarted.links.acceptsPlain.getAsBoolean()).isFalse();
    }

    @Test
    void acceptsPlainLinksDuringTheUpgrade() {
        cluster.join("former", EnumSet.range(Feature.REFERENCES, Feature.FORMAT_6));

        assertThat(one.links.acceptsPlain.getAsBoolean()).isTrue();
    }

    @Test
    void addsUpTheLinksOfAllGateways() {
        one.links.link(NORTH, 3);
        two.links.link(NORTH, 4);

        assertThat(one.check()).isEqualTo(two.check());
        assertThat(one.check().items()).singleElement().satisfies(front -> {
            assertThat(front.connections()).isEqualTo(7);
            assertThat(front.links()).isEqualTo(4);
            assertThat(front.gateways()).containsExactly("one", "two");
        });
        Map<String, Long> before = stored();

        one.links.unlink(NORTH);

        assertThat(one.problems()).isEmpty();
        assertThat(stored()).isEqualTo(before);
    }

    @Test
    void aLostFrontIsNamedEverywhereUntilItReturns() {
        two.links.link(SOUTH, 1);
        crash(NORTH);
        assertThat(two.problems()).containsExactly("frontLost");
        Fronts before = one.check();

        cluster.kill("one");
        cluster.kill("two");
        Gateway restarted = new Gateway("one", 0);
        assertThat(restarted.states()).containsExactly("north lost", "south unknown");
        assertThat(restarted.check().items().get(0)).isEqualTo(before.items().get(0));

        restarted.links.link(SOUTH, 1);
        restarted.links.link(new FrontProcess("north", "2.1", 2_000), 0);
        assertThat(restarted.states()).containsExactly("north running", "south running");
        assertThat(restarted.problems()).isEmpty();
    }

    @Test
    void aFrontIsNotLostWhileItsGatewayDoesNotAnswer() {
        two.links.link(NORTH, 1);
        one.check();

        cluster.cut("one", "two");

        assertThat(one.states()).containsExactly("north unknown");
    }

    @Test
    void aPlannedStopIsAProblemOnlyWithoutAnotherWayIn() {
        one.links.link(NORTH, 1);
        two.links.link(SOUTH, 1);
        one.check();

        one.links.announceStop(NORTH);
        assertThat(two.states()).containsExactly("north stopping", "south running");
        one.links.unlink(NORTH);
        assertThat(two.states()).containsExactly("south running");
        assertThat(two.problems()).isEmpty();

        two.links.announceStop(SOUTH);
        two.links.unlink(SOUTH);
        assertThat(one.problems()).containsExactly("noFront");
        two.links.hasListeners = true;
        assertThat(one.problems()).isEmpty();
    }

    @Test
    void anEarlierStopDoesNotExcuseACrash() {
        one.links.announceStop(NORTH);

        crash(new FrontProcess("north", "2.0", 2_000));

        assertThat(two.problems()).containsExactly("noFront", "frontLost");
    }

    @Test
    void onlyAFrontWithoutLinksCanBeForgotten() {
        two.links.link(SOUTH, 1);
        crash(NORTH);

        assertThat(one.forget("south")).isEqualTo(Forgetting.LINKED);
        assertThat(two.forget("north")).isEqualTo(Forgetting.DONE);
        assertThat(one.forget("north")).isEqualTo(Forgetting.NOT_KNOWN);
        assertThat(one.states()).containsExactly("south running");
    }

    @Test
    void keepsOnlyTheLatestLostFronts() {
        for (int i = 1; i <= FrontCensus.MAX_UNLINKED + 5; i++) {
            crash(new FrontProcess("pod-" + i, "2.0", i));
        }

        assertThat(one.states())
                .hasSize(FrontCensus.MAX_UNLINKED)
                .contains("pod-6 lost")
                .doesNotContain("pod-5 lost");
        assertThat(stored()).hasSize(FrontCensus.MAX_UNLINKED + 1);
    }

    @Test
    void storesNoFrontBeforeItHasToldItsName() {
        one.links.link(new FrontProcess("192.0.2.5", "", 0), 1);

        assertThat(two.states()).containsExactly("192.0.2.5 running");
        assertThat(stored()).isEmpty();
    }
}
