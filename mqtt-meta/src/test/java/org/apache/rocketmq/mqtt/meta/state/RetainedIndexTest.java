// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Page;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

final class RetainedIndexTest extends StateTestBase {

    private static final List<String> LEVELS = List.of("", "a", "ab", "a-", "a0", "2", "é", "$");
    private static final Command ROUND = new Command.ExpireNodes(0);

    private final SortedSet<String> topics = new TreeSet<>();
    private final Random random = new Random(7);

    @Test
    void readsNoUnrelatedTopics() {
        upgrade();
        fill(1_000);
        put("site/p9", "x");

        for (String filter : List.of(
                "site/+/d777/config", "+/+/d777/#", "+/p777/+/+", "site/+/+/other", "site/+", "site/+/d777/+")) {
            assertThat(inOneShortStep(filter)).as(filter).isEqualTo(matches(filter));
        }
    }

    @Test
    void readsNoTopicsOfOtherTenants() {
        upgrade();
        fill(1_000);
        List<Tenant> tenants = List.of(new Tenant("acme"), new Tenant("acme2"));
        for (Tenant tenant : tenants) {
            for (int i = 0; i < 300; i++) {
                put(tenant.qualify("site/p" + i + "/d" + i + "/config"), "x");
            }
            put(tenant.qualify("$SYS/p7/d7/config"), "x");
        }

        for (Tenant tenant : List.of(Tenant.DEFAULT, tenants.get(0), tenants.get(1))) {
            assertThat(inOneShortStep(tenant.qualify("+/+/d7/#"))).containsExactly(tenant.qualify("site/p7/d7/config"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void findsAllMatchesInOrderWithAnyStepsAndPages(boolean isIndexed) {
        if (isIndexed) {
            upgrade();
        }
        for (int i = 0; i < 1_000; i++) {
            put(randomLevels(false), random.nextInt(3) == 0 ? "" : "x");
            String filter = randomLevels(true) + (random.nextInt(3) == 0 ? "/#" : "");
            assertThat(find(filter)).as(filter).isEqualTo(matches(filter));
        }
    }

    @Test
    void comparesLevelsThatAreTooDeepForTheIndex() {
        upgrade();
        put("a/".repeat(300) + "x", "x");
        put("a/".repeat(300) + "y", "x");

        assertThat(find("+/".repeat(300) + "y")).containsExactly(topics.last());
    }

    @Test
    void addsEarlierTopicsInStepsWhileTheyChange() {
        fill(RetainedIndex.TOPICS_PER_STEP + 500);
        assertThat(state.isAnythingDue(writer.now)).isFalse();
        upgrade();
        put("site/p0/d0/config", "");
        put("site/p999/d999/config", "");
        put("site/p998/d998/config", "replaced");
        put("site/a/d998/config", "new");
        put("site/z/d998/config", "new");
        state.close();
        state = MetaState.open(temp.resolve("state"));
        writer = new EntryWriter(state);
        assertThat(state.isAnythingDue(writer.now)).isTrue();
        assertThat(find("site/+/+/config")).isEqualTo(List.copyOf(topics));

        writer.done("leader", ROUND);

        assertThat(state.isAnythingDue(writer.now)).isFalse();
        assertThat(find("site/+/+/config")).isEqualTo(List.copyOf(topics));
        assertThat(inOneShortStep("site/+/d998/config")).hasSize(3);
    }

    @Test
    void memberWithASnapshotOfAnUnfinishedIndexReachesTheSameChecksum() {
        fill(RetainedIndex.TOPICS_PER_STEP + 1);
        upgrade();
        state.checkpoint(temp.resolve("copy"));
        try (MetaState copy = MetaState.open(temp.resolve("copy"))) {
            assertThat(copy.isAnythingDue(writer.now)).isTrue();
            writer.done("leader", ROUND);
            new EntryWriter(copy).done("leader", ROUND);

            try (FrozenState one = state.freeze();
                    FrozenState other = copy.freeze()) {
                assertThat(other.checksum()).isPresent().isEqualTo(one.checksum());
            }
        }
    }

    @Test
    void writesNoIndexBesideEarlierReleases() throws RocksDBException {
        writer.join("earlier", 1);
        upgrade();
        fill(3);
        writer.done("leader", ROUND);

        assertThat(TableDump.of(state, temp.resolve("copy")).keySet()).noneMatch(key -> key.startsWith("removed "));
    }

    @Test
    void removedAndExpiredMessagesLeaveNoKeys() throws RocksDBException {
        upgrade();
        put("a/removed", "x");
        retain(message("a/expired", "x").with(PublishProperties.NONE.expiringAt(writer.now + 1)));
        assertThat(TableDump.of(state, temp.resolve("before")).keySet()).anyMatch(key -> key.startsWith("removed 10"));

        put("a/removed", "");
        writer.now += 2;
        writer.done("leader", ROUND);

        assertThat(TableDump.of(state, temp.resolve("after")).keySet()).noneMatch(key -> key.startsWith("removed 10"));
    }

    /** Otherwise the subscriber would skip the live copy of a message that the page lacks. */
    @Test
    void revisionOfAPageExcludesChangesBetweenItsSteps() {
        fill(10);
        try (WildcardSearch search = search("site/+/d9/config", null, 10_000)) {
            assertThat(search.step(3)).isNull();
            put("site/a/d9/config", "passed");
            put("site/p9/d9/config", "ahead");

            Page page = page(search.step(100));

            assertThat(page.revision()).isEqualTo(10);
            assertThat(page.messages()).extracting(Message::revision).containsExactly(10L);
        }
    }

    @Test
    void searchFailsWhenTheStateIsClosed() {
        try (WildcardSearch search = search("+", null, 1)) {
            state.close();

            assertThatThrownBy(() -> search.step(1)).hasMessageContaining("closed");
        }
    }

    private void upgrade() {
        writer.done("n1", new Command.JoinNode("n1", 2, "n1:1", null, Set.of(Feature.FLEETS.name())));
    }

    private void fill(int count) {
        for (int i = 0; i < count; i++) {
            put("site/p" + i + "/d" + i + "/config", "x");
        }
    }

    private void put(String topic, String payload) {
        retain(message(topic, payload));
        if (payload.isEmpty()) {
            topics.remove(topic);
        } else {
            topics.add(topic);
        }
    }

    private void retain(Message message) {
        writer.apply("n1", new Command.Retain("n1", message, writer.now, new Origin.Backend(writer.now, false), true));
    }

    private static Message message(String topic, String payload) {
        return new Message(new TopicName(topic), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, true, null);
    }

    private String randomLevels(boolean hasPlus) {
        String levels = random.ints(1 + random.nextInt(4), 0, LEVELS.size())
                .mapToObj(i -> hasPlus && random.nextBoolean() ? "+" : LEVELS.get(i))
                .collect(Collectors.joining("/"));
        return levels.isEmpty() ? "a" : levels;
    }

    private List<String> matches(String text) {
        TopicFilter filter = new TopicFilter(text);
        return topics.stream()
                .filter(topic -> filter.matches(new TopicName(topic)))
                .toList();
    }

    private List<String> inOneShortStep(String filter) {
        try (WildcardSearch search = search(filter, null, 10_000)) {
            Page page = page(search.step(2));
            assertThat(page.next()).isNull();
            return page.messages().stream().map(each -> each.topic().value()).toList();
        }
    }

    private List<String> find(String filter) {
        List<String> found = new ArrayList<>();
        TopicName after = null;
        do {
            try (WildcardSearch search = search(filter, after, random.nextInt(2_000))) {
                Answer answer = null;
                while (answer == null) {
                    answer = search.step(1 + random.nextInt(8));
                }
                page(answer).messages().forEach(each -> found.add(each.topic().value()));
                after = page(answer).next();
            }
        } while (after != null);
        return found;
    }

    private WildcardSearch search(String filter, @Nullable TopicName after, int maxBytes) {
        return state.search(new Query.FindRetained(new TopicFilter(filter), after, maxBytes, true, true));
    }

    private static Page page(@Nullable Answer answer) {
        return ((Answer.RetainedPage) Objects.requireNonNull(answer, "the search needs more steps")).page();
    }
}
