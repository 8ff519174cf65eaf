// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer.Result;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.junit.jupiter.api.Test;

/** Bindings with conditions, and links between the exchanges before a queue. */
final class QueueBindingsTest extends QueueTestBase {
    private static final Binding OF_DECLARATION = Binding.of(new TopicFilter("a"));
    private static final Binding LINK = new Binding("s", "x", Binding.Key.ANY);

    private static Binding key(String exchange, String pattern) {
        return new Binding(exchange, null, new Binding.Key(pattern));
    }

    private static void follow(User user, Binding... ways) {
        List<Binding> wanted =
                Stream.concat(Stream.of(OF_DECLARATION), Stream.of(ways)).toList();
        user.rebind(seen -> wanted);
    }

    @Test
    void waitingMessagesKeepTheConditionsOfTheirTimeAtTheNextHolder() {
        User first = declare(DURABLE);
        follow(first, key("x", "#/b"));
        store("$amqp/x/a/b", "1");
        store("$amqp/x/a/c", "too early");
        follow(first, key("x", "#/c"));
        store("$amqp/x/a/b", "too late");
        store("$amqp/x/a/c", "2");
        assertThat(first.waiting(new QueueRequest.Count())).isEqualTo(2);
        first.close();
        passMillis(15_000);

        User next = consumer(there, 10);

        assertThat(next.drain()).containsExactly("1", "2");
        passMillis(4_000);
        assertThat(next.definition().history()).isEmpty();
    }

    @Test
    void readsOnlyTheKeysThatLaterBindingsTake() {
        declare(DURABLE);
        User user = consumer(there, 10);
        follow(user, key("x", "k"), LINK, new Binding("x", "s", Binding.Key.ANY));
        store("$amqp/s/k", "1");
        store("$amqp/x/k", "2");
        follow(user, key("x", "k"));
        store("$amqp/s/k", "too late");

        assertThat(user.drain()).containsExactly("1", "2");
        assertThat(user.definition().filters()).map(TopicFilter::value).isSubsetOf("a", "$amqp/s/k", "$amqp/x/k");
    }

    /** Adds subscriptions to the stored session of the queue, which no gateway holds. */
    private void addToStoredQueue(List<TopicFilter> filters) {
        Claim claim = await(fakes.metadata.claim(SESSION, false, null)).claim();
        await(fakes.metadata.release(
                claim,
                filters.stream()
                        .<SessionChange>map(each -> new SessionChange.Subscribed(
                                each, Qos.AT_LEAST_ONCE, fakes.store.queueOf(each), fakes.store.recentPoint()))
                        .toList()));
    }

    @Test
    void storedFiltersWithoutPeriodsKeepTheirMessagesAndFollowLinks() {
        declare(DURABLE).close();
        TopicFilter unbound = new TopicFilter("b");
        addToStoredQueue(List.of(new TopicFilter("$amqp/x/+"), unbound));
        store("$amqp/x/k", "1");
        store("b", "2");
        QueueDefinition.Gap gap = new QueueDefinition.Gap(unbound, fakes.store.recentPoint(), null);
        addToStoredQueue(new QueueDefinition(DURABLE, List.of(), List.of(gap)).pseudoFilters());
        store("b", "too late");
        User user = requester(here);
        assertThat(user.definition().periods()).isEmpty();

        follow(user, key("x", "+"), LINK, key("h", "#/z"));
        store("$amqp/s/k", "3");
        store("a", "4");

        assertThat(consumer(there, 10).drain()).containsExactly("1", "2", "3", "4");
    }

    @Test
    void refusesAChangeThatRestsOnOtherBindings() {
        User user = declare(DURABLE);
        List<Binding> seen = user.definition().ways();
        follow(user, key("x", "k"));

        assertThat(requester(there).ask(QueueRequest.Rebind.of(seen, List.of())).result())
                .isEqualTo(Result.CHANGED);
        assertThat(user.definition().ways()).containsExactlyInAnyOrder(OF_DECLARATION, key("x", "k"));
    }
}
