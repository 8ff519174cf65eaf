// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Entry;
import org.jspecify.annotations.Nullable;

/**
 * The receipts of a message, and the messages that have none yet.
 *
 * @param published finds the receipts of a message id in RocketMQ, as JSON
 */
public record ReceiptResource(Timetable timetable, Function<String, CompletionStage<List<String>>> published) {
    /** @param result that the receipt gets at the deadline, unless a client answers before */
    record Awaited(
            String message,
            String reference,
            String topic,
            @Nullable String client,
            Instant deadline,
            String result) {}

    record AwaitedPage(List<Awaited> items, @Nullable String next, long total) {}

    /** @param awaited null if the message has had a receipt, or is not known */
    record ReceiptList(List<JsonObject> items, @Nullable Awaited awaited) {}

    public List<Route> routes() {
        return List.of(
                Route.get("/receipts", Role.VIEWER, this::list), Route.get("/receipts/{id}", Role.VIEWER, this::show));
    }

    private CompletionStage<AwaitedPage> list(Request request) {
        Scope scope = request.scope();
        Timetable.Selection all = new Timetable.Selection(
                false, Long.MAX_VALUE, null, scope.tenant().prefix());
        return timetable.list(all, request.query("after"), request.limit()).thenApply(page -> {
            List<Awaited> items =
                    page.entries().stream().map(ReceiptResource::awaited).toList();
            return new AwaitedPage(items, page.next(), scope.isCluster() ? page.total() : items.size());
        });
    }

    private static Awaited awaited(Entry entry) {
        JsonObject receipt = parse(entry.message().payload().utf8());
        return new Awaited(
                receipt.get("message").getAsString(),
                receipt.get("reference").getAsString(),
                receipt.get("topic").getAsString(),
                receipt.has("client") ? receipt.get("client").getAsString() : null,
                Instant.ofEpochMilli(entry.dueAtMillis()),
                receipt.get("result").getAsString());
    }

    private static JsonObject parse(String receipt) {
        return JsonParser.parseString(receipt).getAsJsonObject();
    }

    private CompletionStage<ReceiptList> show(Request request) {
        String id = request.path("id");
        if (!id.matches("[!-~]{1,127}\\.[!-~]{1,128}")) {
            throw ApiException.invalidText("id", id, "the id of a message: its RocketMQ topic, a dot and its key");
        }
        return timetable
                .find(id)
                .thenCombine(
                        published.apply(id),
                        (waiting, found) -> new ReceiptList(
                                found.stream().map(ReceiptResource::parse).toList(),
                                waiting.map(ReceiptResource::awaited).orElse(null)));
    }
}
