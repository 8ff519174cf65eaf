// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.rocketmq.mqtt.api.imports.ImportedUser;
import org.jspecify.annotations.Nullable;

/** Sends users in batches, and holds only the current one. Used by one thread. */
final class UserBatches {

    static final int MAX_USERS = 1_000;
    /** The gateway hashes these, which takes tens of milliseconds for each. */
    private static final int MAX_PASSWORDS = 20;

    private final ImportCalls calls;
    private final boolean overwrites;
    private final boolean isDryRun;
    private final BiConsumer<List<ImportedUser>, JsonObject> onAnswer;
    private final List<ImportedUser> batch = new ArrayList<>();
    private final Set<String> names = new HashSet<>();
    /** From the first answer. Changes after it win over all batches. */
    private @Nullable Long revision;

    private int passwords;

    UserBatches(
            ImportCalls calls,
            boolean overwrites,
            boolean isDryRun,
            BiConsumer<List<ImportedUser>, JsonObject> onAnswer) {
        this.calls = calls;
        this.overwrites = overwrites;
        this.isDryRun = isDryRun;
        this.onAnswer = onAnswer;
    }

    void add(ImportedUser user) {
        // the first entry of a name counts, wherever a batch ends
        if (batch.size() == MAX_USERS || passwords == MAX_PASSWORDS || names.contains(user.name())) {
            flush();
        }
        batch.add(user);
        names.add(user.name());
        passwords += user.secret().isHash() ? 0 : 1;
    }

    void flush() {
        if (batch.isEmpty()) {
            return;
        }
        JsonObject answer = calls.send("POST", "/users/import", body());
        revision = answer.get("revision").getAsLong();
        onAnswer.accept(batch, answer);
        batch.clear();
        names.clear();
        passwords = 0;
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
        if (isDryRun) {
            body.addProperty("dryRun", true);
        }
        if (revision != null) {
            body.addProperty("revision", revision);
        }
        return body;
    }
}
