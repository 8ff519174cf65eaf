// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.api.ctl.ApiClient.Answer;
import org.apache.rocketmq.mqtt.api.resource.Contract;
import org.jspecify.annotations.Nullable;

/** Counts the clients that an operator should look at, and names the commands that list them. */
record Attention(ApiClient api) {

    private static final List<String> COLUMNS = List.of("clients", "problem", "command");

    private static final List<Problem> PROBLEMS = List.of(
            new Problem("reconnects", "withoutDisconnect", "reconnecting constantly"),
            new Problem("denied", null, "denied by the rules"),
            new Problem("behind", null, "slow"));

    /**
     * A list of clients.
     *
     * @param by the property that sorts the list and tells whether a client counts; null: value
     */
    private record Problem(String list, @Nullable String by, String text) {

        String command() {
            return "mqttctl top " + list + (by == null ? "" : " --by " + by);
        }

        String path() {
            return "/top/" + list + "?limit=1000" + (by == null ? "" : "&by=" + by);
        }

        boolean has(JsonObject client, long least) {
            return client.get(by == null ? "value" : by).getAsDouble() >= least;
        }
    }

    /** A row for each problem that clients have. */
    void print(Printer printer) throws IOException {

        JsonArray rows = new JsonArray();
        for (Problem problem : PROBLEMS) {
            long least = Contract.attention(problem.list);
            addRow(rows, count(problem.path(), client -> problem.has(client, least)), problem.text, problem.command());
        }
        addRow(
                rows,
                count("/refusals?limit=1000", each -> each.get("count").getAsLong() >= Contract.attention("refused")),
                "refused",
                "mqttctl refusals");
        addRow(
                rows,
                count("/groups?limit=200", Attention::isAbandoned),
                "shared groups with messages and no member",
                "mqttctl groups list");
        addRow(
                rows,
                count("/forwards", each -> each.has("problem") || !each.has("gateway")),
                "forwards that fail or do not run",
                "mqttctl forwards list");
        addRow(
                rows,
                count(
                        "/queues",
                        each -> each.has("waiting") && each.get("waiting").getAsLong() >= Contract.attention("behind")),
                "AMQP queues that fall behind",
                "mqttctl queues list");
        if (!rows.isEmpty()) {
            printer.section("clients that need attention", rows, COLUMNS);
        }
    }

    private static void addRow(JsonArray rows, long clients, String problem, String command) {
        if (clients > 0) {
            JsonObject row = new JsonObject();
            row.addProperty("clients", clients);
            row.addProperty("problem", problem);
            row.addProperty("command", command);
            rows.add(row);
        }
    }

    /** One that has members and falls behind is among the slow clients. */
    private static boolean isAbandoned(JsonObject group) {
        return group.get("members").getAsInt() == 0
                && group.has("behind")
                && group.get("behind").getAsLong() >= Contract.attention("behind");
    }

    private long count(String path, Predicate<JsonObject> isWanted) throws IOException {
        Answer answer = api.send("GET", path, null);
        long clients = 0;
        if (answer.body().get("items") instanceof JsonArray items) {
            for (JsonElement item : items) {
                clients += isWanted.test(item.getAsJsonObject()) ? 1 : 0;
            }
        }
        return clients;
    }
}
