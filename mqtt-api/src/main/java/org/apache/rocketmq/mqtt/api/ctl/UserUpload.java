// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.api.imports.ImportedUser;
import org.jspecify.annotations.Nullable;

/** Sends users in batches, and holds only the current one. Used by one thread. */
final class UserUpload {

    static final int MAX_USERS = 1_000;
    /** The gateway hashes these, which takes tens of milliseconds for each. */
    private static final int MAX_PASSWORDS = 20;

    private final ImportCalls calls;
    private final ProgressBar progress;
    private final Consumer<String> messages;
    private final Consumer<ImportedUser> onStored;
    private final List<ImportedUser> batch = new ArrayList<>();
    private final Set<String> names = new HashSet<>();
    private final Map<String, Long> counts = new LinkedHashMap<>();
    private final boolean overwrites;
    /** From the first answer. Changes after it win over all batches. */
    private @Nullable Long revision;

    private int passwords;
    private long skipped;
    private long refused;

    /** @param onStored gets each user that the gateway has neither refused nor skipped */
    UserUpload(
            ImportCalls calls,
            boolean overwrites,
            ProgressBar progress,
            Consumer<String> messages,
            Consumer<ImportedUser> onStored) {
        this.onStored = onStored;
        this.calls = calls;
        this.overwrites = overwrites;
        this.progress = progress;
        this.messages = messages;
    }

    void add(ImportedUser user) {
        // the first entry of a name counts, wherever a batch ends
        if (batch.size() == MAX_USERS || passwords == MAX_PASSWORDS || names.contains(user.name())) {
            send();
        }
        batch.add(user);
        names.add(user.name());
        passwords += user.secret().isHash() ? 0 : 1;
    }

    /** Sends the rest, and adds the counts to the result. Returns whether the gateway took all users. */
    boolean finish(JsonObject result) {
        if (!batch.isEmpty()) {
            send();
            counts.forEach(result::addProperty);
            result.addProperty("skippedUsers", skipped);
            result.addProperty("refusedUsers", refused);
        }
        if (skipped > 0 && !overwrites) {
            progress.endLine();
            messages.accept("note: --overwrite replaces stored passwords, and brings removed users back");
        }
        return refused == 0;
    }

    private void send() {
        JsonObject answer = calls.send("POST", "/users/import", body());
        for (String kind : List.of("added", "changed", "unchanged")) {
            counts.merge(kind + "Users", answer.get(kind).getAsLong(), Long::sum);
        }
        revision = answer.get("revision").getAsLong();
        refused += report(answer.getAsJsonArray("refused"), ": ");
        skipped += report(answer.getAsJsonArray("skipped"), ": skipped: ");
        batch.stream().filter(user -> names.contains(user.name())).forEach(onStored);
        progress.add(batch.size());
        batch.clear();
        names.clear();
        passwords = 0;
    }

    private int report(JsonArray entries, String label) {
        for (JsonElement each : entries) {
            JsonObject entry = each.getAsJsonObject();
            ImportedUser user = batch.get(entry.get("index").getAsInt());
            names.remove(user.name());
            progress.endLine();
            messages.accept(user.place() + label + entry.get("reason").getAsString());
        }
        return entries.size();
    }

    private JsonObject body() {
        JsonArray users = new JsonArray();
        for (ImportedUser user : batch) {
            JsonObject entry = new JsonObject();
            entry.addProperty("name", user.name());
            entry.addProperty(
                    user.secret().isHash() ? "hash" : "password", user.secret().text());
            users.add(entry);
        }
        JsonObject body = new JsonObject();
        body.add("users", users);
        body.addProperty("overwrite", overwrites);
        if (revision != null) {
            body.addProperty("revision", revision);
        }
        return body;
    }
}
