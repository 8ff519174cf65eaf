// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.history.TopicActivity;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.MessageView;
import org.apache.rocketmq.mqtt.api.resource.Numbers;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.topic.TopicLevels;
import org.apache.rocketmq.mqtt.common.internal.topic.TopicLevels.Level;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.jspecify.annotations.Nullable;

/** The tree of topics, level by level: what is published, subscribed to and retained below a prefix. */
public final class TopicResource {

    /** Levels of each source that are compared to find the busiest ones. */
    private static final int COMPARED = 2_000;

    private final RetainedLevels retained;
    private final Operation<Question, Part> levels;
    private final Operation<ClientQuestion, Names> ofClient;

    record Question(String prefix) {}

    /** The rates and the subscriptions of a gateway, by level. */
    record Part(Map<String, Level> rates, Map<String, Level> subscriptions, boolean isComplete) {}

    record ClientQuestion(String client, boolean isPublisher, int most) {}

    /** @param isComplete false if there may be more */
    record Names(List<String> topics, boolean isComplete) {}

    /**
     * A level of the tree. Its figures include the levels below it.
     *
     * @param topic with the levels above; a filter if one of them is a wildcard
     * @param subscriptions of connected clients
     * @param retained the retained message of this very topic
     */
    record Node(
            String topic,
            boolean hasChildren,
            double messagesPerSecond,
            long subscriptions,
            @Nullable MessageView retained) {}

    /** @param isComplete false if there may be more levels */
    record TopicPage(List<Node> items, boolean isComplete, List<Unreached> unreached) {}

    public TopicResource(
            TopicActivity activity,
            Supplier<LocalSubscriptions> subscriptions,
            RetainedStore store,
            GatewayCalls calls) {
        retained = new RetainedLevels(store);
        levels = calls.define(
                "topics.levels",
                Question.class,
                Part.class,
                question -> subscriptions
                        .get()
                        .levels(question.prefix, COMPARED)
                        .thenApply(subscribed -> {
                            TopicLevels rates = activity.levels(question.prefix, COMPARED);
                            boolean isComplete = rates.isComplete()
                                    && subscribed.isComplete()
                                    && !activity.lacksTopics(question.prefix);
                            return new Part(rates.levels(), subscribed.levels(), isComplete);
                        }));
        ofClient = calls.defineSync(
                "topics.ofClient",
                ClientQuestion.class,
                Names.class,
                question -> new Names(
                        activity.topicsOf(new ClientId(question.client), question.isPublisher, question.most),
                        activity.isComplete()));
    }

    public List<Route> routes() {
        return List.of(Route.get("/topics", Role.VIEWER, this::list));
    }

    /** See {@link TopicActivity#topicsOf}. */
    CompletionStage<Names> of(ClientId client, boolean isPublisher, int most) {
        return ofClient.askLiving(new ClientQuestion(client.value(), isPublisher, most + 1))
                .thenApply(answers -> {
                    List<String> all = answers.answers().stream()
                            .flatMap(part -> part.topics.stream())
                            .distinct()
                            .toList();
                    return new Names(
                            all.subList(0, Math.min(most, all.size())),
                            all.size() <= most
                                    && answers.unreached().isEmpty()
                                    && answers.answers().stream().allMatch(Names::isComplete));
                });
    }

    private CompletionStage<TopicPage> list(Request request) {
        String prefix = request.query("prefix", "");
        int limit = request.limit();
        boolean showsPayload = request.caller().role().includes(Role.OPERATOR);
        return levels.askLiving(new Question(prefix))
                .thenCombine(retained.find(prefix, limit, showsPayload), (answers, kept) -> {
                    List<Node> nodes = nodes(prefix, answers.answers(), kept);
                    boolean isComplete = nodes.size() <= limit
                            && kept.isComplete()
                            && answers.answers().stream().allMatch(Part::isComplete);
                    return new TopicPage(busiest(nodes, limit), isComplete, answers.unreached());
                });
    }

    private static List<Node> nodes(String prefix, List<Part> parts, RetainedLevels.Result kept) {
        Map<String, Level> rates = new HashMap<>();
        Map<String, Level> subscriptions = new HashMap<>();
        Map<String, Level> all = new TreeMap<>(kept.levels());
        for (Part part : parts) {
            part.rates.forEach((name, level) -> rates.merge(name, level, Level::plus));
            part.subscriptions.forEach((name, level) -> subscriptions.merge(name, level, Level::plus));
        }
        List.of(rates, subscriptions)
                .forEach(each -> each.forEach((name, level) -> all.merge(name, level, Level::plus)));
        String parent = prefix.substring(0, prefix.lastIndexOf('/') + 1);
        Level none = new Level(0, false);
        List<Node> nodes = new ArrayList<>();
        all.forEach((name, level) -> {
            nodes.add(new Node(
                    parent + name,
                    level.hasChildren(),
                    Numbers.rounded(rates.getOrDefault(name, none).sum()),
                    (long) subscriptions.getOrDefault(name, none).sum(),
                    kept.messages().get(parent + name)));
        });
        return nodes;
    }

    /** In the order of their names, so that rows do not move. */
    private static List<Node> busiest(List<Node> nodes, int most) {
        return nodes.stream()
                .sorted(Comparator.comparingDouble(Node::messagesPerSecond).reversed())
                .limit(most)
                .sorted(Comparator.comparing(Node::topic))
                .toList();
    }
}
