// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The contract of {@link Nodes}. Each test has its own cluster. */
public abstract class NodesContract {

    /** longer than any lease */
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    /** Starts a node. An existing name starts another run of that node. */
    protected abstract Nodes join(String name) throws Exception;

    /** Kills a node. The others notice when its lease expires. */
    protected abstract void die(String name) throws Exception;

    @Test
    void nodeFindsItselfImmediately() throws Exception {
        Nodes one = join("one");

        assertThat(one.self()).isEqualTo("one");
        assertThat(one.isLeaseSure()).isTrue();
        assertThat(names(one)).containsExactly("one");
        assertThat(one.find("one")).isPresent();
        assertThat(one.find("two")).isEmpty();
        assertThat(Feature.values()).allMatch(one::allSupport);
    }

    @Test
    void nodesFindEachOtherWithNameAndAddress() throws Exception {
        Nodes one = join("one");
        Nodes two = join("two");

        assertThat(names(two)).containsExactly("one", "two");
        awaitNames(one, "one", "two");
        assertThat(one.living()).containsExactlyElementsOf(two.living());
        assertThat(one.living()).extracting(Node::peerAddress).doesNotHaveDuplicates();
        assertThat(Feature.values()).allMatch(one::allSupport).allMatch(two::allSupport);
    }

    @Test
    void notifiesListenersAtOnceAndAfterEachChange() throws Exception {
        Nodes one = join("one");
        AtomicInteger told = new AtomicInteger();
        one.listen(told::incrementAndGet);
        assertThat(told).hasValue(1);

        join("two");
        Awaitility.await().atMost(PATIENCE).untilAsserted(() -> assertThat(told).hasValue(2));
        die("two");
        Awaitility.await().atMost(PATIENCE).untilAsserted(() -> assertThat(told).hasValue(3));
        assertThat(names(one)).containsExactly("one");
    }

    @Test
    void removesADeadNode() throws Exception {
        Nodes one = join("one");
        Nodes two = join("two");
        awaitNames(one, "one", "two");

        die("one");

        awaitNames(two, "two");
        assertThat(two.isLeaseSure()).isTrue();
    }

    @Test
    void removesALeavingNodeAndEndsItsLease() throws Exception {
        Nodes one = join("one");
        Nodes two = join("two");

        two.leave().toCompletableFuture().get(20, TimeUnit.SECONDS);

        assertThat(two.isLeaseSure()).isFalse();
        awaitNames(one, "one");
        assertThat(one.isLeaseSure()).isTrue();
    }

    @Test
    void eachRunOfANodeHasAHigherIncarnation() throws Exception {
        Nodes one = join("one");
        join("two");
        awaitNames(one, "one", "two");
        long before = one.find("two").orElseThrow().incarnation();
        die("two");

        join("two");

        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(one.find("two"))
                        .hasValueSatisfying(
                                node -> assertThat(node.incarnation()).isGreaterThan(before)));
    }

    private static void awaitNames(Nodes from, String... names) {
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(names(from)).containsExactly(names));
    }

    private static List<String> names(Nodes from) {
        return from.living().stream().map(Node::name).toList();
    }
}
