// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.api.imports.ImportedUser;
import org.apache.rocketmq.mqtt.api.imports.Secret;

/**
 * Finds the users of an import that would pass their rules to another person. Rules know only names, and only an equal password
 * shows that two users with one name are the same person. Stores nothing. Used once, by one thread.
 */
final class Namesakes {

    static final String EXISTING_USER = "existingUser";

    private final RuleChange change;
    private final UserBatches dryRun;
    private final Consumer<String> messages;

    /** Only users with rules of their own, so the size of the rules limits it. */
    private final Map<String, ImportedUser> firstByName = new HashMap<>();

    private long count;

    Namesakes(RuleChange change, ImportCalls calls, boolean overwrites, Consumer<String> messages) {
        this.change = change;
        this.messages = messages;
        this.dryRun = new UserBatches(calls, overwrites, true, this::findExisting);
    }

    void add(ImportedUser user) {
        if (!change.concerns(user.name())) {
            return;
        }
        ImportedUser first =
                change.hasRulesOnlyFor(user.name()) && !user.secret().equals(Secret.UNKNOWN)
                        ? firstByName.putIfAbsent(user.name(), user)
                        : null;
        if (first == null) {
            dryRun.add(user);
        } else if (!first.secret().equals(user.secret())) {
            report(user, "has another password in " + first.place());
        }
    }

    /** @throws ImportCalls.RefusedException if there are namesakes */
    void requireNone() {
        dryRun.flush();
        if (count > 0) {
            throw new ImportCalls.RefusedException(
                    "no rules and no users are imported, because they might give one person the rights of another"
                            + " (expected: other names in the files; --overwrite, to replace the existing users; or files"
                            + " without these users, if the persons are the same)");
        }
    }

    private void findExisting(List<ImportedUser> batch, JsonObject answer) {
        for (String kind : List.of("refused", "skipped")) {
            for (JsonElement each : answer.getAsJsonArray(kind)) {
                JsonObject entry = each.getAsJsonObject();
                if (entry.has(EXISTING_USER)) {
                    report(batch.get(entry.get("index").getAsInt()), "exists here with another password");
                }
            }
        }
    }

    private void report(ImportedUser user, String reason) {
        count++;
        messages.accept(user.place() + ": user " + user.name() + " " + reason);
    }
}
