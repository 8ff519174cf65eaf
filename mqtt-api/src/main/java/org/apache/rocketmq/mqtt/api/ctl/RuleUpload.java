// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.api.imports.Contents;
import org.apache.rocketmq.mqtt.api.imports.ForeignFile;

/** Adds the rules of files to the stored rules. Comments mark those of each file, so that its next import replaces them. */
record RuleUpload(ImportCalls calls, Consumer<String> messages) {

    private static final String PATH = "/rules/stored";

    /** @return how many rules are stored now */
    long store(Map<ForeignFile, Contents> files) {
        JsonObject stored = calls.send("GET", PATH, null);
        List<String> before = stored.get("text").getAsString().lines().toList();
        List<String> lines = new ArrayList<>(before);
        files.forEach((file, contents) -> {
            String name =
                    Printer.printable(file.path().toAbsolutePath().normalize().toString());
            // an empty or wrong file must not remove the denials of its last import
            if (contents.faultCount() == 0 || !contents.rules().isEmpty()) {
                replace(lines, "rules of " + name, contents.rules(), lines.size());
            }
            replace(lines, "superusers of " + name, contents.superusers(), 0);
        });
        if (!lines.equals(before)) {
            JsonObject change = new JsonObject();
            change.addProperty("text", lines.isEmpty() ? "" : String.join("\n", lines) + "\n");
            change.add("revision", stored.get("revision"));
            stored = calls.send("PUT", PATH, change);
        }
        stored.getAsJsonArray("warnings").forEach(warning -> messages.accept("warning: " + warning.getAsString()));
        if (!lines.contains("deny both") && !lines.contains("allow both")) {
            messages.accept("note: a request that no rule matches is "
                    + (stored.get("allowsOtherwise").getAsBoolean() ? "allowed" : "denied")
                    + " (expected: deny both or allow both as the last rule, as in the source)");
        }
        return stored.get("rules").getAsLong();
    }

    private static void replace(List<String> lines, String title, List<String> rules, int indexIfNew) {
        String begin = "# begin: " + title;
        String end = "# end: " + title;
        int from = lines.indexOf(begin);
        int to = lines.indexOf(end);
        if (from > to || (from < 0 && to >= 0)) {
            throw new ImportCalls.RefusedException(
                    "the stored rules mark only one end of the " + title + " (expected: both or none)");
        }
        List<String> part = from < 0 ? lines.subList(indexIfNew, indexIfNew) : lines.subList(from, to + 1);
        part.clear();
        if (!rules.isEmpty()) {
            part.add(begin);
            part.addAll(rules);
            part.add(end);
        }
    }
}
