// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.storage;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.compat.PluginSessions;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.cs.Ports;

/**
 * Finds the default methods that the stores of an extension do not override. They keep compiled plug-ins working, but
 * with weaker guarantees, which the operator has to know.
 */
public final class StoreDefaults {

    /** What each default costs. */
    private static final Map<String, String> EFFECTS = Map.ofEntries(
            Map.entry("MessageStore.append(Message, PublishHistory)", "subscribers get no messages from memory"),
            Map.entry(
                    "MessageStore.checkSize(Message)",
                    "a message that is too large for the store may still be retained or delayed"),
            Map.entry(
                    "MessageStore.isAnnouncing(ClientId)",
                    "messages of a publisher that moves to another gateway can overtake each other"),
            Map.entry(
                    "LightQueues.firstPoint()",
                    "a session that moves reads brokers without a position from their start"),
            Map.entry("LightQueues.canDeliver()", "subscriptions are granted even if no broker can deliver"),
            Map.entry("LightQueues.hasFailed(String)", "a session waits without limit for a queue that cannot be read"),
            Map.entry(
                    "LightQueues.currentPoint(long)",
                    "messages of QoS 0 near the start of a connection can count for the wrong side of it"),
            Map.entry(
                    "LightQueues.pointSince(long)", "late answers of brokers do not correct the start of a connection"),
            Map.entry(
                    "LightQueues.startPointBeforeRoute(TopicFilter)",
                    "startPoint is also called before the filter has a route"),
            Map.entry("LightQueues.routeAdded(TopicFilter)", "a new filter asks for its start point twice"),
            Map.entry(
                    "RouteTable.mayHave(TopicFilter)", "each subscription waits for its route before its other steps"),
            Map.entry(
                    "SessionStore.claim(ClientId, boolean, Will, Map)",
                    "a new session needs a second write for its positions"),
            Map.entry(
                    "SessionStore.claim(ClaimRequest)",
                    "the store does not learn the session expiry of MQTT 5.0 with a claim"),
            Map.entry(
                    "SessionStore.writeTaken(Claim, List)",
                    "two members of a shared subscription can get the same message of QoS 2"),
            Map.entry("SessionStore.storesKnownEntries()", "a session that returns searches each of its queues"),
            Map.entry("SessionStore.storesSentAhead()", "a client can get the last messages of a connection again"));

    /** They only call another method, which each store has. */
    private static final Set<String> SHORT_FORMS = Set.of(
            "MessageStore.appendOnce(Message, String, boolean)",
            "RouteTable.removeForGood(TopicFilter)",
            "LightQueues.resume(QueueName, StartPoint, Map, QueueListener, Executor)");

    private StoreDefaults() {}

    public static List<String> warnings(Ports ports) {
        return Stream.of(
                        warnings(MessageStore.class, ports.store()),
                        warnings(LightQueues.class, ports.queues()),
                        warnings(RouteTable.class, ports.routes()),
                        warnings(SessionStore.class, ports.sessions()),
                        warnings(WillStore.class, ports.wills()),
                        warnings(RetainedStore.class, ports.retained()),
                        warnings(RetryStore.class, ports.retries()))
                .flatMap(List::stream)
                .toList();
    }

    /** A store of sessions that an extension provides or wraps cannot delay wills. */
    public static List<String> ofWillDelay(SessionStore store, Duration delay) {
        return delay.isZero() || PluginSessions.complete(store).delaysWills()
                ? List.of()
                : List.of("extension: " + store.getClass().getName()
                        + " stores the sessions, so drainWillDelaySeconds has no effect");
    }

    static <T> List<String> warnings(Class<T> port, T store) {
        return Stream.of(store.getClass().getMethods())
                .filter(method -> method.isDefault() && method.getDeclaringClass() == port)
                .map(StoreDefaults::nameOf)
                .filter(name -> !SHORT_FORMS.contains(name))
                .sorted()
                .map(name -> "extension: " + store.getClass().getName() + " does not override " + name + ": "
                        + EFFECTS.getOrDefault(name, "see its Javadoc"))
                .toList();
    }

    private static String nameOf(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName()
                + Stream.of(method.getParameterTypes())
                        .map(Class::getSimpleName)
                        .collect(Collectors.joining(", ", "(", ")"));
    }
}
