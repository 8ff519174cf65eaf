// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.history.TopicActivity;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.Numbers;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/** What flows through a topic filter now: its rate and its busiest topics, from the counts of all gateways. */
public final class FlowResource {
    private static final Comparator<TopicRate> BUSIEST_FIRST =
            Comparator.comparingDouble(TopicRate::messagesPerSecond).reversed().thenComparing(TopicRate::topic);

    private final Operation<Question, Part> rates;

    record Question(String filter, int most) {}

    record TopicRate(String topic, double messagesPerSecond) {}

    record Part(double messagesPerSecond, List<TopicRate> items, boolean isComplete) {}

    /**
     * @param messagesPerSecond also of the topics that are not listed
     * @param isComplete false if there are more topics
     */
    record Flow(double messagesPerSecond, List<TopicRate> items, boolean isComplete, List<Unreached> unreached) {}

    public FlowResource(TopicActivity activity, GatewayCalls calls) {
        rates = calls.defineSync("topics.flow", Question.class, Part.class, question -> {
            TopicFilter filter = new TopicFilter(question.filter);
            Map<String, Double> topics = activity.rates(filter);
            OptionalDouble others = activity.rateOfOthers(filter);
            return new Part(
                    topics.values().stream().mapToDouble(rate -> rate).sum() + others.orElse(0),
                    busiest(topics, question.most),
                    topics.size() <= question.most && others.isEmpty());
        });
    }

    public List<Route> routes() {
        return List.of(Route.get("/topics/flow", Role.VIEWER, this::show));
    }

    private CompletionStage<Flow> show(Request request) {
        TopicFilter filter = Request.parse("filter", request.required("filter"), TopicFilter::new, "a topic filter");
        if (filter.isShared() || ReplayFilter.isOne(filter.value())) {
            throw ApiException.invalid("filter", filter, "one without the prefix of a group or a replay");
        }
        int limit = request.limit();
        return rates.askLiving(new Question(filter.value(), limit)).thenApply(answers -> {
            List<Part> parts = answers.answers();
            Map<String, Double> topics = new HashMap<>();
            parts.forEach(
                    part -> part.items.forEach(each -> topics.merge(each.topic, each.messagesPerSecond, Double::sum)));
            return new Flow(
                    Numbers.rounded(
                            parts.stream().mapToDouble(Part::messagesPerSecond).sum()),
                    busiest(topics, limit),
                    topics.size() <= limit && parts.stream().allMatch(Part::isComplete),
                    answers.unreached());
        });
    }

    private static List<TopicRate> busiest(Map<String, Double> topics, int most) {
        return topics.entrySet().stream()
                .map(each -> new TopicRate(each.getKey(), Numbers.rounded(each.getValue())))
                .sorted(BUSIEST_FIRST)
                .limit(most)
                .toList();
    }
}
