// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.launcher.NameWait.Service;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.junit.jupiter.api.Test;

final class NameWaitTest {

    private final Set<String> known = new HashSet<>();

    /** One name gets its address in each pause. */
    private final Deque<String> later = new ArrayDeque<>();

    private final List<String> reasons = new ArrayList<>();
    private final NameWait wait = new NameWait(
            List.of(
                    new Service("metadata members", List.of("a:1", "b:1", "c:1")),
                    new Service("name servers", List.of("n:2"))),
            name -> known.contains(name) ? List.of(InetAddress.getLoopbackAddress()) : List.of(),
            () -> known.add(later.remove()),
            reasons::add);

    @Test
    void startsWhenEachServiceHasAnAddressAndGivesEachReasonOnce() {
        later.addAll(List.of("other", "n", "a"));

        assertThat(wait.start(() -> Set.copyOf(known))).containsOnly("other", "n", "a");
        assertThat(reasons)
                .containsExactly(
                        "DNS has no address for the metadata members a:1,b:1,c:1 and the name servers n:2",
                        "DNS has no address for the metadata members a:1,b:1,c:1");
    }

    @Test
    void triesAgainWhileTooFewMembersHaveAnAddress() {
        known.addAll(List.of("a", "n"));
        later.add("b");

        assertThat(wait.start(() -> {
                    if (!known.contains("b")) {
                        throw StartException.unreachable("no leader", null);
                    }
                    return "started";
                }))
                .isEqualTo("started");
        assertThat(reasons).containsExactly("DNS has no address for the metadata members b:1,c:1");
    }

    @Test
    void endsIfNoNameIsMissing() {
        known.addAll(List.of("a", "b", "c", "n"));
        assertEndsWith(StartException.unreachable("no leader", null));
    }

    @Test
    void endsAfterAFaultThatNoAddressCorrects() {
        known.addAll(List.of("a", "n"));
        assertEndsWith(StartException.folder("in use", null));
        assertEndsWith(StartException.unreachable("too old", new GatewayException(Category.FATAL, "refused")));
    }

    private void assertEndsWith(StartException fault) {
        assertThatThrownBy(() -> wait.start(() -> {
                    throw fault;
                }))
                .isSameAs(fault);
        assertThat(reasons).isEmpty();
    }
}
