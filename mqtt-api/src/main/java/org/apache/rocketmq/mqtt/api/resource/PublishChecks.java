// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import java.time.InstantSource;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.common.internal.store.SpecialTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.DelayedTopic;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.jspecify.annotations.Nullable;

/**
 * The checks that all ways to publish or delete messages through the API pass. Access rules see {@link Caller#user} as the user and
 * {@code $api/NAME} as the client; they do not apply to admins, who can change them. Safe for any thread.
 *
 * @param limits returns what is expected in place of a topic that exceeds a limit, or null
 */
public record PublishChecks(Authorizer authorizer, Function<String, @Nullable String> limits, InstantSource clock) {

    @Nullable
    public String exceededLimits(String topic) {
        return limits.apply(Tenant.local(topic));
    }

    /** @throws ApiException if the caller may not publish the message */
    public void check(Message message, Request request) {
        String fault = SpecialTopics.faultOf(Tenant.local(message.topic()), clock);
        if (fault != null) {
            throw ApiException.invalid("topic: " + fault);
        }
        String topic = Tenant.local(DelayedTopic.targetOf(message.topic()).value());
        String expected = exceededLimits(topic);
        if (expected != null) {
            throw ApiException.invalidText("topic", topic, expected);
        }
        if (SystemTopics.showsClients(topic) || SystemTopics.hasFigures(topic)) {
            throw ApiException.forbidden("topic: " + topic + " (expected: one to which not only gateways publish)");
        }
        checkRules(message, request);
    }

    /** For a deletion, which must also be possible where nothing may be published any more. */
    public void checkRules(Message message, Request request) {
        Caller caller = request.caller();
        TopicName topic = DelayedTopic.targetOf(message.topic());
        if (!caller.mayEnter(Tenant.of(topic))) {
            throw ApiException.forbidden("topic: of another tenant (expected: a token of that tenant)");
        }
        if (caller.role() != Role.ADMIN
                && !authorizer.mayPublish(personOf(request), topic, message.qos(), message.retain())) {
            throw ApiException.forbidden("topic: " + topic + " (expected: one to which an access rule lets user="
                    + caller.user() + " publish)");
        }
    }

    public void checkQueue(String queue, Authorizer.QueueAction action, Request request) {
        Caller caller = request.caller();
        if (caller.role() != Role.ADMIN && !authorizer.mayUseQueue(personOf(request), queue, action)) {
            throw ApiException.forbidden("queue: " + queue + " (expected: one that the access rules let user="
                    + caller.user() + " " + action.name().toLowerCase(Locale.ROOT) + ")");
        }
    }

    /** Whose rights a delayed message needs at its time; null if no rules apply. */
    public static @Nullable Person authorOf(Request request) {
        return request.caller().role() == Role.ADMIN ? null : personOf(request);
    }

    public static Person personOf(Request request) {
        Tenant tenant = request.scope().tenant();
        String name = Tenant.local(request.caller().user());
        return new Person(new ClientId(tenant.qualify("$api/" + name)), tenant.qualify(name), request.address());
    }

    /** For the topic on which a caller waits for an answer. */
    public void checkSubscription(TopicFilter filter, Request request) {
        var _ = validFilter("responseTopic", filter.value());
        if (request.caller().role() != Role.ADMIN
                && !authorizer.maySubscribe(personOf(request), filter, Qos.AT_MOST_ONCE)) {
            throw ApiException.forbidden(
                    "responseTopic: " + filter + " (expected: one to which an access rule lets user="
                            + request.caller().user() + " subscribe)");
        }
    }

    /** @throws ApiException unless clients could subscribe to the filter, if the rules allow it */
    public TopicFilter validFilter(String name, String text) {
        TopicFilter filter = Request.parse(name, text, TopicFilter::new, "a topic filter");
        String fault = SpecialTopics.faultOfSubscription(Tenant.local(filter), null);
        if (fault != null) {
            throw ApiException.invalid(name + ": " + fault);
        }
        String expected = exceededLimits(
                Objects.requireNonNull(ReplayFilter.topicsOf(filter)).value());
        if (expected != null) {
            throw ApiException.invalidText(name, text, expected);
        }
        return filter;
    }
}
