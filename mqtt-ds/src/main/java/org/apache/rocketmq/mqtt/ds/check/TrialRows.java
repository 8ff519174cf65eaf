// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.check;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.ds.capability.AccessRights;
import org.apache.rocketmq.mqtt.ds.capability.TrialResult;
import org.apache.rocketmq.mqtt.ds.check.Report.Row;

/** Runs the requests to one server, and collects their rows and the missing rights. One thread uses it, and waits. */
final class TrialRows {

    private final List<Row> rows = new ArrayList<>();
    private final Map<String, String> denied = new LinkedHashMap<>(); // answers by right
    private boolean lacksNeededRight;

    /** @param right as RocketMQ 5 names it, with its resource */
    record Request(String right, Supplier<CompletionStage<TrialResult>> call) {}

    /** Adds a row that fails the check unless all requests succeed. Stops at the first that does not. */
    boolean need(String what, Request... requests) {
        TrialResult result = run(requests);
        lacksNeededRight |= result.isForbidden();
        rows.add(result.isDone() ? Row.passed(what) : Row.failed(what, result.answer()));
        return result.isDone();
    }

    /** The same for a request without which a gateway works. */
    boolean want(String what, String otherwise, Request request) {
        TrialResult result = run(request);
        rows.add(result.isDone() ? Row.passed(what) : Row.advice(what, otherwise + ": " + result.answer()));
        return result.isDone();
    }

    /** Adds no row. */
    TrialResult run(Request... requests) {
        for (Request request : requests) {
            TrialResult result = Answers.to(request.call());
            if (result.isForbidden()) {
                // each pull needs a right on the group too
                boolean isOfConsumerGroup = result.answer().contains(AccessRights.CONSUMER_GROUP)
                        && !request.right().endsWith(AccessRights.CONSUMER_GROUP);
                denied.putIfAbsent(
                        isOfConsumerGroup ? "Sub on Group:" + AccessRights.CONSUMER_GROUP : request.right(),
                        result.answer());
            }
            if (!result.isDone()) {
                return result;
            }
        }
        return TrialResult.done();
    }

    void add(Row row) {
        rows.add(row);
    }

    List<Row> all() {
        return List.copyOf(rows);
    }

    /** Empty if no right is missing. */
    Optional<Row> missingRights(String requirement) {
        String detail = "missing: " + String.join("; ", denied.keySet());
        return denied.isEmpty()
                ? Optional.empty()
                : Optional.of(lacksNeededRight ? Row.failed(requirement, detail) : Row.advice(requirement, detail));
    }

    /** The answers of access control. */
    String denials() {
        return String.join("; ", denied.values());
    }
}
