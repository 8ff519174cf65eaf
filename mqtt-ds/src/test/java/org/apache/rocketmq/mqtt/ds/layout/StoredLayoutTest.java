// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.layout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.ds.layout.StoredLayout.Member;
import org.apache.rocketmq.mqtt.ds.layout.StoredLayout.Phase;
import org.apache.rocketmq.mqtt.ds.layout.StoredLayout.Write;
import org.apache.rocketmq.mqtt.ds.send.BrokerChoice;
import org.apache.rocketmq.mqtt.ds.send.Layout;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class StoredLayoutTest {

    private static final Layout FIRST = new Layout(BrokerChoice.FIRST_LEVEL, Set.of("a"), false);
    private static final Layout NEXT =
            new Layout(BrokerChoice.byDevice(List.of("3", "sp:B:4")).orElseThrow(), Set.of("a", "b"), true);

    private final NavigableMap<String, Long> bookmarks = new TreeMap<>();

    @BeforeEach
    void create() {
        assertThat(save(load().create(FIRST))).isTrue();
    }

    @Test
    void aChangeLeavesItsLayoutAndItsCut() {
        save(load().begin(NEXT));
        save(load().cutAt(point(5, 7)));
        assertThat(load().now()).isEqualTo(FIRST);
        assertThat(load().cuts()).isEmpty();
        assertThat(load().nextCut()).isEqualTo(point(5, 7));

        save(load().commit());

        assertThat(load().now()).isEqualTo(NEXT);
        assertThat(load().cuts()).containsExactly(point(5, 7));
        assertThat(bookmarks)
                .containsOnlyKeys(
                        "layout/step",
                        "layout/now/by/DEVICE/3/sp:B:4",
                        "layout/now/on/a",
                        "layout/now/on/b",
                        "layout/now/skips-slash",
                        "layout/cut/0/a",
                        "layout/cut/0/b");
    }

    @Test
    void anAbortedAttemptLeavesNothingAndCannotBeCommitted() {
        Set<String> before = Set.copyOf(bookmarks.keySet());
        save(load().begin(NEXT));
        save(load().cutAt(point(5, 7)));
        Write commit = load().commit();

        save(load().abort());

        assertThat(save(commit)).isFalse();
        assertThat(load().phase()).isEqualTo(Phase.STEADY);
        assertThat(bookmarks).containsOnlyKeys(before);
    }

    @Test
    void cutsNeverGoBackAndOnlyTheLatestStay() {
        for (int change = 0; change <= StoredLayout.MOST_CUTS; change++) {
            save(load().begin(change % 2 == 0 ? NEXT : FIRST));
            save(load().cutAt(point(change, 1_000 - change)));
            save(load().commit());
        }

        assertThat(load().cuts())
                .hasSize(StoredLayout.MOST_CUTS)
                .startsWith(point(1, 1_000))
                .endsWith(point(StoredLayout.MOST_CUTS, 1_000));
    }

    @Test
    void gatewaysThatDifferInTheirChoiceStillChangeTheirBrokers() {
        save(load().put("one", Member.of(1, 0, NEXT)));
        save(load().put("two", Member.of(2, 0, new Layout(FIRST.choice(), NEXT.brokers(), false))));

        assertThat(load().agreed(NEXT)).isEqualTo(new Layout(FIRST.choice(), NEXT.brokers(), false));
    }

    @Test
    void noAttemptBeginsAfterAGatewayHasWithdrawnItsWish() {
        save(load().put("one", Member.of(1, 0, NEXT)));
        Write begin = load().begin(NEXT);

        save(load().put("one", Member.of(1, 0, FIRST)));

        assertThat(save(begin)).isFalse();
    }

    @Test
    void aGatewayCannotJoinWithoutKnowingThePresentStep() {
        Write join = load().put("late", Member.of(1, 0, FIRST));

        save(load().begin(NEXT));

        assertThat(save(join)).isFalse();
    }

    @Test
    void theRemovalOfAnEndedRunSparesTheNextOne() {
        Member ended = Member.of(1, 0, FIRST);
        save(load().put("one", ended));
        Write removal = load().remove("one", ended);

        save(load().put("one", Member.of(2, 0, FIRST)));

        assertThat(save(removal)).isFalse();
    }

    private static StartPoint point(long atA, long atB) {
        return new StartPoint(Map.of("a", atA, "b", atB));
    }

    private StoredLayout load() {
        return new StoredLayout(new TreeMap<>(bookmarks));
    }

    private boolean save(Write write) {
        boolean isAsExpected = write.expected().entrySet().stream()
                .allMatch(each -> each.getValue().equals(bookmarks.getOrDefault(each.getKey(), -1L)));
        if (isAsExpected) {
            bookmarks.putAll(write.changes());
            bookmarks.values().removeIf(value -> value < 0);
        }
        return isAsExpected;
    }
}
