// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Which client publishes to which topic, and which subscribes to it.
 *
 * @param topics the position of a topic in this list is the number of its flow
 */
public record Topology(List<Topic> topics, List<Subscriber> subscribers) {
    /** @param publisher -1: the topic is one of wills, which no client of {@link LoadClients} sends; such topics come last */
    public record Topic(String name, int publisher, int qos) {
        boolean isSent() {
            return publisher >= 0;
        }
    }

    /** @param flows of the topics that the filter matches */
    public record Filter(String filter, int qos, List<Integer> flows) {}

    /** @param clean whether its session is clean */
    public record Subscriber(boolean clean, List<Filter> filters) {}

    public int publishers() {
        return topics.stream().mapToInt(Topic::publisher).max().orElse(-1) + 1;
    }

    /** The same with persistent sessions of the subscribers. */
    public Topology persistent() {
        return new Topology(
                topics,
                subscribers.stream()
                        .map(one -> new Subscriber(false, one.filters()))
                        .toList());
    }

    /** Each publisher has a topic and a subscriber of its own. */
    public static Topology pairs(String prefix, int pairs, int qos, int subscribeQos) {
        return of(prefix, pairs, pairs, pairs, false, qos, subscribeQos);
    }

    /**
     * The topics are shared out to the publishers.
     *
     * @param wildcard whether each subscriber gets all topics through one wildcard, and not only one of them
     */
    public static Topology of(
            String prefix, int topicCount, int publishers, int subscribers, boolean wildcard, int qos, int filterQos) {
        List<Topic> topics = IntStream.range(0, topicCount)
                .mapToObj(i -> new Topic(prefix + "/" + i, i % publishers, qos))
                .toList();
        Filter all = wildcard(topics, prefix + "/+", filterQos, topic -> true);
        return new Topology(
                topics,
                IntStream.range(0, subscribers)
                        .mapToObj(i -> wildcard ? all : exact(topics, i % topicCount, filterQos))
                        .map(filter -> new Subscriber(true, List.of(filter)))
                        .toList());
    }

    /**
     * Each publisher has one topic, and each subscriber gets all of them.
     *
     * @param wildcard whether it has one filter, and not one for each topic
     */
    static Topology fanOut(String prefix, int publishers, int subscribers, boolean wildcard, int qos, int filterQos) {
        List<Topic> topics = of(prefix, publishers, publishers, 0, false, qos, filterQos).topics;
        List<Filter> filters = wildcard
                ? List.of(wildcard(topics, prefix + "/+", filterQos, topic -> true))
                : IntStream.range(0, publishers)
                        .mapToObj(flow -> exact(topics, flow, filterQos))
                        .toList();
        return new Topology(topics, Collections.nCopies(subscribers, new Subscriber(true, filters)));
    }

    /** The same with other names of the topics, by their flows. The filters stay. */
    Topology renamed(IntFunction<String> names) {
        return new Topology(
                IntStream.range(0, topics.size())
                        .mapToObj(
                                flow -> new Topic(names.apply(flow), topics.get(flow).publisher, topics.get(flow).qos))
                        .toList(),
                subscribers);
    }

    /**
     * Each publisher has a topic of each QoS. Persistent subscribers take turns: half of the publishers by exact filters of
     * QoS 2; a wildcard for each QoS; the other half by exact filters of QoS 1; all by one wildcard of QoS 2. Clean ones have
     * wildcards. No session has two filters that match one topic. A single persistent subscriber gets all topics.
     */
    public static Topology mixed(String prefix, List<Integer> levels, int publishers, int persistent, int clean) {
        return mixed(prefix, levels, publishers, 1, persistent, clean);
    }

    /** The same with several topics for each publisher and QoS. Their flows follow each other. */
    public static Topology mixed(
            String prefix, List<Integer> levels, int publishers, int topicsEach, int persistent, int clean) {
        List<Topic> topics = new ArrayList<>();
        for (int i = 0; i < publishers; i++) {
            for (int qos : levels) {
                for (int topic = 0; topic < topicsEach; topic++) {
                    topics.add(new Topic(prefix + "/q" + qos + "/p" + i + "-" + topic, i, qos));
                }
            }
        }
        List<Subscriber> subscribers = new ArrayList<>();
        for (int i = 0; i < persistent + clean; i++) {
            int turn = i < persistent ? i % 4 : 2 * (i - persistent) % 4 + 1;
            List<Filter> filters = new ArrayList<>();
            if (turn == 1) {
                levels.forEach(qos ->
                        filters.add(wildcard(topics, prefix + "/q" + qos + "/+", qos, topic -> topic.qos() == qos)));
            } else if (turn == 3) {
                filters.add(wildcard(topics, prefix + "/#", 2, topic -> true));
            } else {
                int half = turn / 2;
                IntStream.range(0, topics.size())
                        .filter(flow -> persistent == 1 || topics.get(flow).publisher() % 2 == half)
                        .forEach(flow -> filters.add(exact(topics, flow, 2 - half)));
            }
            subscribers.add(new Subscriber(i >= persistent, filters));
        }
        return new Topology(topics, subscribers);
    }

    /**
     * Each publisher has several topics, and subscribers of its own that get all of them.
     *
     * @param wildcard whether they have one filter, and not one for each topic
     */
    public static Topology ofSeveralTopics(
            String prefix,
            int publishers,
            int topicsEach,
            int subscribersEach,
            boolean wildcard,
            int qos,
            int filterQos) {
        List<Topic> topics = IntStream.range(0, publishers * topicsEach)
                .mapToObj(i -> new Topic(prefix + "/" + i % publishers + "/" + i / publishers, i % publishers, qos))
                .toList();
        List<Subscriber> subscribers = new ArrayList<>();
        for (int i = 0; i < publishers * subscribersEach; i++) {
            int publisher = i % publishers;
            Filter all = wildcard(
                    topics, prefix + "/" + publisher + "/+", filterQos, topic -> topic.publisher() == publisher);
            subscribers.add(new Subscriber(
                    true,
                    wildcard
                            ? List.of(all)
                            : all.flows().stream()
                                    .map(flow -> exact(topics, flow, filterQos))
                                    .toList()));
        }
        return new Topology(topics, subscribers);
    }

    private static Filter exact(List<Topic> topics, int flow, int qos) {
        return new Filter(topics.get(flow).name(), qos, List.of(flow));
    }

    private static Filter wildcard(List<Topic> topics, String filter, int qos, Predicate<Topic> matches) {
        List<Integer> flows = IntStream.range(0, topics.size())
                .filter(flow -> matches.test(topics.get(flow)))
                .boxed()
                .toList();
        return new Filter(filter, qos, flows);
    }
}
