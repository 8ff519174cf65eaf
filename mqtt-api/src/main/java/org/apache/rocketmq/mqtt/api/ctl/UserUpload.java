// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.api.imports.ImportedUser;

/** Stores users, counts the results, and names the users that the gateway has not taken. Used by one thread. */
final class UserUpload {

    private final UserBatches batches;
    private final ProgressBar progress;
    private final Consumer<String> messages;
    private final Consumer<ImportedUser> onStored;
    private final Map<String, Long> counts = new LinkedHashMap<>();
    private final boolean overwrites;

    private boolean hasNamesakes;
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
        this.overwrites = overwrites;
        this.progress = progress;
        this.messages = messages;
        this.batches = new UserBatches(calls, overwrites, false, this::count);
    }

    void add(ImportedUser user) {
        batches.add(user);
    }

    /**
     * Sends the rest, and adds the counts to the result.
     *
     * @return false if a user was refused, or its name may be that of another person. A script must not go on with the rules then
     */
    boolean finish(JsonObject result) {
        batches.flush();
        if (!counts.isEmpty()) {
            counts.forEach(result::addProperty);
            result.addProperty("skippedUsers", skipped);
            result.addProperty("refusedUsers", refused);
        }
        if (skipped > 0 && !overwrites) {
            progress.endLine();
            messages.accept("note: --overwrite replaces stored passwords, and brings removed users back");
        }
        return refused == 0 && !hasNamesakes;
    }

    private void count(List<ImportedUser> batch, JsonObject answer) {
        for (String kind : List.of("added", "changed", "unchanged")) {
            counts.merge(kind + "Users", answer.get(kind).getAsLong(), Long::sum);
        }
        Set<ImportedUser> stored = new LinkedHashSet<>(batch);
        refused += report(batch, answer.getAsJsonArray("refused"), ": ", stored);
        skipped += report(batch, answer.getAsJsonArray("skipped"), ": skipped: ", stored);
        stored.forEach(onStored);
        progress.add(batch.size());
    }

    private int report(List<ImportedUser> batch, JsonArray entries, String label, Set<ImportedUser> stored) {
        for (JsonElement each : entries) {
            JsonObject entry = each.getAsJsonObject();
            ImportedUser user = batch.get(entry.get("index").getAsInt());
            stored.remove(user);
            hasNamesakes |= entry.has(Namesakes.EXISTING_USER);
            progress.endLine();
            messages.accept(user.place() + label + entry.get("reason").getAsString());
        }
        return entries.size();
    }
}
