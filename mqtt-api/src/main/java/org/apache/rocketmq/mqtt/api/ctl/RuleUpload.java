// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.api.imports.Contents;
import org.apache.rocketmq.mqtt.api.imports.ForeignFile;
import org.apache.rocketmq.mqtt.common.internal.access.StoredRuleText;
import org.jspecify.annotations.Nullable;

/** Adds the rules of files to the stored rules. Comments mark those of each file, so that its next import replaces them. */
record RuleUpload(ImportCalls calls, Consumer<String> messages) {

    private static final String PATH = "/rules/stored";
    private static final String BEGIN = "# begin: ";
    private static final String NAMESPACE = "last rule of the namespace";

    /** Whether the tenant was made from a namespace in one of these files. */
    boolean isMadeFrom(Map<ForeignFile, Contents> files) {
        return !Collections.disjoint(linesOf(calls.send("GET", PATH, null)), originsOf(files));
    }

    boolean allowsOtherwise() {
        return calls.send("GET", PATH, null).get("allowsOtherwise").getAsBoolean();
    }

    /**
     * @param lastRules null unless the tenant is made from a namespace. They apply if the files have no last rule
     * @param check throws if the change must not be stored
     * @return how many rules are stored now
     */
    long store(Map<ForeignFile, Contents> files, @Nullable List<String> lastRules, Consumer<RuleChange> check) {
        JsonObject stored = calls.send("GET", PATH, null);
        List<String> before = linesOf(stored);
        requireOwnLastRule(files, before);
        List<String> lines = new ArrayList<>(before);
        files.forEach((file, contents) -> {
            // an empty or wrong file must not remove the denials of its last import
            if (contents.faultCount() == 0 || !contents.rules().isEmpty()) {
                replace(lines, "rules of " + nameOf(file), contents.rules(), beforeLastRule(lines));
            }
            replace(lines, "superusers of " + nameOf(file), contents.superusers(), 0);
        });
        if (lastRules != null) {
            replace(lines, NAMESPACE, List.of(), 0);
            List<String> end = new ArrayList<>(originsOf(files));
            end.addAll(hasLastRule(lines) ? List.of() : lastRules);
            replace(lines, NAMESPACE, end, lines.size());
        }
        if (!lines.equals(before)) {
            check.accept(new RuleChange(before, lines));
            JsonObject change = new JsonObject();
            change.addProperty("text", lines.isEmpty() ? "" : String.join("\n", lines) + "\n");
            change.add("revision", stored.get("revision"));
            stored = calls.send("PUT", PATH, change);
        }
        stored.getAsJsonArray("warnings").forEach(warning -> messages.accept("warning: " + warning.getAsString()));
        noteOtherImports(lines, files);
        boolean hasRules =
                files.values().stream().anyMatch(contents -> !contents.rules().isEmpty());
        boolean allowsOtherwise = stored.get("allowsOtherwise").getAsBoolean();
        if (!hasLastRule(lines) && (hasRules || allowsOtherwise)) {
            messages.accept("note: a request that no rule matches is "
                    + (allowsOtherwise ? "allowed" : "denied")
                    + " (expected: deny both or allow both as the last rule, as in the source)");
        }
        return stored.get("rules").getAsLong();
    }

    /** EMQX has the decision for the rest outside its file. The rule that the upgrade has added must not make it. */
    private static void requireOwnLastRule(Map<ForeignFile, Contents> files, List<String> stored) {
        List<String> rules = files.values().stream()
                .flatMap(contents -> contents.rules().stream())
                .toList();
        if (stored.contains(StoredRuleText.WRITTEN_OUT) && !rules.isEmpty() && !hasLastRule(rules)) {
            throw new ImportCalls.RefusedException("the stored rules allow what no rule matches, and the files do not"
                    + " say whether their source does (expected: {deny, all}. or {allow, all}. at the end of an"
                    + " acl.conf, or stored rules without the last rule that the upgrade has added)");
        }
    }

    /** A last rule that an import or the upgrade has added would hide the rules after it. */
    private static int beforeLastRule(List<String> lines) {
        return IntStream.of(lines.indexOf(BEGIN + NAMESPACE), lines.indexOf(StoredRuleText.WRITTEN_OUT))
                .filter(index -> index >= 0)
                .min()
                .orElse(lines.size());
    }

    /** A newer export at another path would otherwise seem to replace them. */
    private void noteOtherImports(List<String> lines, Map<ForeignFile, Contents> files) {
        Pattern begin = Pattern.compile(BEGIN + "((?:rules|superusers) of (.+))");
        List<String> names = files.keySet().stream().map(RuleUpload::nameOf).toList();
        lines.stream()
                .map(begin::matcher)
                .filter(line -> line.matches() && !names.contains(line.group(2)))
                .forEach(
                        line -> messages.accept(
                                "warning: the " + line.group(1)
                                        + " stay in effect (expected: that path to replace them, or mqttctl rules set to remove them)"));
    }

    private static boolean hasLastRule(List<String> lines) {
        return lines.contains("deny both") || lines.contains("allow both");
    }

    private static List<String> linesOf(JsonObject stored) {
        return stored.get("text").getAsString().lines().toList();
    }

    private static List<String> originsOf(Map<ForeignFile, Contents> files) {
        return files.entrySet().stream()
                .filter(each -> !each.getValue().namespaces().isEmpty())
                .map(each -> "# namespace in " + nameOf(each.getKey()))
                .toList();
    }

    private static String nameOf(ForeignFile file) {
        return Printer.printable(file.path().toAbsolutePath().normalize().toString());
    }

    private static void replace(List<String> lines, String title, List<String> rules, int indexIfNew) {
        String begin = BEGIN + title;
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
