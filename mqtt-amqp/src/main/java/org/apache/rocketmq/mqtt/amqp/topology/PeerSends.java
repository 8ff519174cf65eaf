// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks another gateway to finish its {@link RoutedSends}, and answers such requests. Two gateways can keep their leases
 * without reaching each other, and no binding could then be removed. So without a connection, the request and the answer
 * each travel through the metadata, as a route that exists for a moment. Any thread.
 */
final class PeerSends {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSends.class);

    private static final String REQUEST = "$queue-mark/finish/";
    private static final String ANSWER = "$queue-mark/finished/";

    /** A gateway that stops meanwhile does not answer. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final Host host;
    private final RouteTable routes;
    private final Peers peers;
    private final String ownRequests;
    private final Function<Tenant, CompletionStage<Payload>> finishOwn;

    /** By the route of the answer, for as long as a caller waits. */
    private final Map<String, CompletableFuture<Void>> awaited = new ConcurrentHashMap<>();

    PeerSends(Host host, Router router, Peers peers, Function<Tenant, CompletionStage<Payload>> finishOwn) {
        this.host = host;
        this.routes = router.routes();
        this.peers = peers;
        this.ownRequests = requestsTo(router.nodes().self());
        this.finishOwn = finishOwn;
        peers.serve(Peers.Service.ROUTED_SENDS, (node, tenant) -> finishOwn.apply(new Tenant(tenant.utf8())));
    }

    private static String requestsTo(String node) {
        return REQUEST + HexFormat.of().formatHex(node.getBytes(StandardCharsets.UTF_8)) + "/";
    }

    /** Completes when the gateway has stored the messages that it has routed until now. Fails with RETRY. */
    CompletionStage<?> finishAt(String node, Tenant tenant) {
        if (peers.isLinked(node)) {
            return peers.ask(node, Peers.Service.ROUTED_SENDS, Payload.ofUtf8(tenant.name()));
        }
        String id = tenant.qualify(host.newUuid().toString());
        CompletableFuture<Void> answer = new CompletableFuture<>();
        awaited.put(ANSWER + id, answer);
        return show(requestsTo(node) + id)
                .thenCompose(shown -> host.within(PATIENCE, answer).exceptionally(late -> {
                    throw new GatewayException(
                            GatewayException.Category.RETRY,
                            "peer=" + node + " cannot be reached, and does not answer through the metadata");
                }))
                .whenComplete((done, fault) -> awaited.remove(ANSWER + id));
    }

    void routeAdded(TopicFilter route) {
        if (route.value().startsWith(ownRequests)) {
            String id = route.value().substring(ownRequests.length());
            CompletionStage<?> _ = host.delay(Duration.ZERO) // outside the listener of the routes
                    .thenCompose(later -> finishOwn.apply(Tenant.of(id)))
                    .thenCompose(finished -> show(ANSWER + id))
                    .whenComplete((shown, fault) -> {
                        if (fault != null) {
                            LOG.debug("route={} is not answered: {}", route, fault.toString());
                        }
                    });
        } else if (route.value().startsWith(ANSWER)) {
            CompletableFuture<Void> answer = awaited.get(route.value());
            if (answer != null) {
                answer.complete(null);
            }
        }
    }

    /** Completes when all gateways have seen the route. */
    private CompletionStage<Void> show(String text) {
        TopicFilter route = new TopicFilter(text);
        return routes.add(route).thenRun(() -> routes.removeForGood(route));
    }
}
