// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.MessageView;
import org.apache.rocketmq.mqtt.api.resource.PublishChecks;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Entry;
import org.jspecify.annotations.Nullable;

/** Lists and cancels the messages that wait for their time. */
public record DelayedResource(Timetable delayed, PublishChecks checks) {
    /** @param id that the message also has when it is published */
    record Delayed(String id, Instant dueAt, MessageView message) {}

    /** @param total all delayed messages of the cluster, also those that the query leaves out; within a tenant, those of this page */
    record DelayedPage(List<Delayed> items, @Nullable String next, long total) {}

    public List<Route> routes() {
        return List.of(
                Route.get("/delayed", Role.VIEWER, this::list),
                Route.get("/delayed/{id}", Role.VIEWER, this::show),
                Route.delete("/delayed/{id}", Role.PUBLISHER, this::cancel));
    }

    private static Delayed view(Entry entry, MessageView message) {
        return new Delayed(entry.id(), Instant.ofEpochMilli(entry.dueAtMillis()), message);
    }

    private static boolean isOperator(Request request) {
        return request.caller().role().includes(Role.OPERATOR);
    }

    private CompletionStage<DelayedPage> list(Request request) {
        Timetable.Selection selection =
                new Timetable.Selection(false, Long.MAX_VALUE, request.query("client"), request.query("prefix", ""));
        return delayed.list(selection, request.query("after"), request.limit())
                .thenApply(page -> new DelayedPage(
                        page.entries().stream()
                                .map(each -> view(each, MessageView.shortened(each.message(), isOperator(request))))
                                .toList(),
                        page.next(),
                        request.scope().isCluster()
                                ? page.total()
                                : page.entries().size()));
    }

    private CompletionStage<Entry> find(Request request) {
        String id = request.path("id");
        return delayed.find(id)
                .thenApply(found -> found.filter(entry ->
                                request.scope().has(entry.message().topic().value()))
                        .orElseThrow(() -> notWaiting(id)));
    }

    private static ApiException notWaiting(String id) {
        return ApiException.notFound(
                "message: " + id + " (expected: one that waits; it may be published or cancelled)");
    }

    private CompletionStage<Delayed> show(Request request) {
        return find(request).thenApply(entry -> view(entry, MessageView.of(entry.message(), isOperator(request))));
    }

    /** A publisher may cancel what it could have published itself. */
    private CompletionStage<Delayed> cancel(Request request) {
        return find(request).thenCompose(entry -> {
            if (!isOperator(request)) {
                checks.checkRules(entry.message(), request);
            }
            return delayed.cancel(entry.id()).thenApply(wasWaiting -> {
                if (!wasWaiting) {
                    throw notWaiting(entry.id());
                }
                return view(entry, MessageView.described(entry.message(), false));
            });
        });
    }
}
