// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.codec.Nearest;

/** Finds what a user probably meant by a word that is no command or option. It is only named, never run. */
final class Suggestions {

    /** Words of other programs for a command or a group. */
    private static final Map<String, String> OTHER_NAMES = Map.of(
            "acl", "rules",
            "ban", "bans add",
            "bridges", "forwards",
            "config", "settings",
            "connections", "clients",
            "devices", "clients",
            "health", "status",
            "kick", "clients disconnect",
            "nodes", "gateways",
            "sessions", "clients");

    /** A group has at most one verb of each list, or the first one is meant. */
    private static final List<List<String>> SYNONYMS = List.of(
            List.of("list", "ls", "get"),
            List.of("show", "describe", "info", "inspect", "get"),
            List.of("add", "create", "save", "start", "set", "new"),
            List.of("delete", "remove", "forget", "cancel", "stop", "del", "rm"),
            List.of("disconnect", "kick", "close"));

    private Suggestions() {}

    /** The error for words that begin with no command. */
    static String noCommand(List<String> words) {
        if (words.isEmpty()) {
            return "no command (expected: one of mqttctl --help)";
        }
        String first = words.get(0);
        boolean isGroup = !Commands.verbsOf(first).isEmpty();
        String typed = isGroup && words.size() > 1 ? first + " " + words.get(1) : first;
        return typed + ": no command ("
                + command(words)
                        .filter(meant -> !meant.equals(first))
                        .map(meant -> "did you mean mqttctl " + meant + "?")
                        .orElse("expected: one of mqttctl " + (isGroup ? first + " " : "") + "--help")
                + ")";
    }

    /** The name of a command or of a group. */
    static Optional<String> command(List<String> words) {
        String first = words.get(0);
        String second = words.size() > 1 ? words.get(1) : "";
        Set<String> groups = Help.firstWords();
        Optional<String> group = Optional.ofNullable(OTHER_NAMES.get(first.toLowerCase(Locale.ROOT)))
                .or(() -> nearest(first, groups));
        return group.flatMap(name -> inGroup(name, second))
                .or(() -> groups.contains(first) // otherwise the verb may come first, as in "get clients"
                        ? Optional.empty()
                        : nearest(second, groups).flatMap(name -> inGroup(name, first)))
                .or(() -> group);
    }

    private static Optional<String> inGroup(String group, String typed) {
        List<String> verbs = Commands.verbsOf(group);
        return Optional.of(typed)
                .filter(verbs::contains)
                .or(() -> SYNONYMS.stream()
                        .filter(same -> same.contains(typed))
                        .flatMap(List::stream)
                        .filter(verbs::contains)
                        .findFirst())
                .or(() -> nearest(typed, verbs))
                .map(verb -> group + " " + verb);
    }

    /** The candidate with a few other letters, or else the first one that begins with the word. */
    static Optional<String> nearest(String word, Collection<String> candidates) {
        return word.isEmpty()
                ? Optional.empty()
                : Nearest.to(word, candidates)
                        .or(() -> candidates.stream()
                                .filter(candidate -> candidate.startsWith(word))
                                .findFirst());
    }
}
