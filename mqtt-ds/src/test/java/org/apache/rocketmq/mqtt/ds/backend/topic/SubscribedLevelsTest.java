// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

public final class SubscribedLevelsTest {

    private final Changes changes = new Changes(new ArrayList<>());
    private final CompletableFuture<Boolean> atBroker = new CompletableFuture<>();
    private long nanos;
    private final SubscribedLevels levels =
            new SubscribedLevels("demo"::equals, level -> atBroker, changes, () -> nanos);

    public record Changes(List<String> all) implements SubscribedLevels.Listener {
        @Override
        public void subscribed(String topic, boolean isLate) {
            all.add(topic + (isLate ? " late" : " now"));
        }

        @Override
        public void unsubscribed(String level) {
            all.add(level + " gone");
        }
    }

    @Test
    void reportsOnlyStoredLevelsThatHaveATopic() {
        IntStream.range(0, 20_000).forEach(n -> levels.add("SN" + n));
        levels.add("demo");
        levels.started();

        assertThat(levels.check("SN7").toCompletableFuture()).as("no request").isCompleted();
        assertThat(changes.all()).containsExactly("demo late");
    }

    @Test
    void keepsTheCountOfFiltersWhenTheTopicAppears() {
        levels.add("new");
        levels.add("new");
        levels.onTopics(Set.of("new", "other"));
        levels.remove("new");
        assertThat(changes.all()).containsExactly("new late");
        levels.remove("new");
        assertThat(changes.all()).containsExactly("new late", "new gone");
    }

    @Test
    void theFirstSubscriberStartsAtTheEndOfATopicThatWasNotListedYet() {
        levels.started();
        levels.add("new");
        CompletableFuture<Void> check = levels.check("new").toCompletableFuture();
        listLater("new");
        assertThat(check).isNotDone();
        atBroker.complete(true);
        assertThat(changes.all()).containsExactly("new now");
    }

    @Test
    void aSecondGatewayDoesNotSkipTheMessagesForTheSubscriberOfTheFirst() {
        levels.started();
        levels.add("new");
        levels.subscribedElsewhere("new");
        atBroker.complete(true);
        assertThat(levels.check("new").toCompletableFuture()).isCompleted();
        assertThat(changes.all()).containsExactly("new late");
    }

    @Test
    void listsTopicsOftenOnlyWhileALevelIsNew() {
        levels.started();
        levels.add("new");
        assertThat(levels.tick()).isZero();
        nanos += SubscribedLevels.GIVEN_UP_NANOS;
        assertThat(levels.tick()).isEqualTo(Long.MAX_VALUE);
        levels.add("newer");
        assertThat(levels.tick()).isZero();
    }

    @Test
    void doesNotListTopicsForReplyIdsThatComeAndGo() {
        levels.started();
        for (int n = 0; n <= SubscribedLevels.MOST_EXPECTED; n++) {
            levels.remove("reply" + (n - 1));
            levels.add("reply" + n);
        }
        assertThat(levels.tick()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void findsTheTopicForASubscriberOfAnotherGateway() {
        levels.started();
        levels.add("new");
        levels.add("reply");
        levels.remove("reply");
        listLater("new", "reply");
        assertThat(changes.all()).containsExactly("reply gone", "new late");
    }

    private void listLater(String... topics) {
        nanos += SubscribedLevels.FRESH_NANOS;
        levels.tick();
        levels.onTopics(List.of(topics));
    }
}
