// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import java.io.IOException;
import java.io.LineNumberReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.RuleText;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.jspecify.annotations.Nullable;

/**
 * Translates mosquitto's {@code acl_file}. There the order of lines does not count: it asks a user's denials, then the
 * user's other lines, then the patterns that deny, then the other patterns, and denies the rest. It asks them
 * about each message, and accepts every SUBSCRIBE.
 */
final class MosquittoRules {

    /** Here these topics show other clients. In mosquitto they are empty, so no right was meant for them. */
    private static final String CLIENT_EVENTS = SystemTopics.CLIENTS + "#";

    private static final List<String> BRIDGE_STATE = List.of("$SYS", "broker", "connection", "+", "state");

    /** @param user empty for the lines before the first user, which are for clients without a name */
    private record Entry(int line, boolean isPattern, String user, String access, String topic) {

        boolean allows() {
            return List.of("read", "write", "readwrite").contains(access);
        }

        List<String> translate() {
            if (!allows() && !access.equals("deny")) {
                throw new IllegalArgumentException(access + " (expected: read, write, readwrite or deny)");
            }
            if (!RuleText.isEffective(allows(), topic)) {
                return List.of();
            }
            String who = isPattern ? "" : RuleText.condition("user", user.isEmpty() ? "" : RuleText.exactName(user));
            String literal = RuleText.literal(topic);
            String pattern = isPattern ? literal.replace("%%c", "%c").replace("%%u", "%u") : literal;
            String conditions = who + RuleText.condition("topic", pattern);
            if (!allows() || (access.equals("readwrite") && !topic.startsWith("$SYS"))) {
                return List.of((allows() ? "allow both" : "deny both") + conditions);
            }
            List<String> lines = new ArrayList<>();
            if (access.startsWith("read")) {
                lines.add("allow subscribe" + conditions);
            }
            String written = topic.startsWith("$SYS") ? bridgeStateIn(pattern) : pattern;
            if (access.endsWith("write") && written != null) {
                lines.add("allow publish" + who + RuleText.condition("topic", written));
            }
            return Collections.unmodifiableList(lines);
        }
    }

    private MosquittoRules() {}

    static void read(LineNumberReader text, Contents contents) throws IOException {
        List<Entry> entries = new ArrayList<>();
        String user = "";
        for (String line = text.readLine(); line != null; line = text.readLine()) {
            String[] words = line.strip().split("\\s+", 2);
            if (words[0].isEmpty() || words[0].startsWith("#")) {
                continue;
            }
            if (!RuleText.isOfMosquitto(line.strip())) {
                contents.fault(
                        text.getLineNumber(), words[0] + " (expected: user, topic or pattern, with a value)", true);
            } else if (words[0].equals("user")) {
                user = words[1];
            } else {
                String[] rest = words[1].split("\\s+", 2);
                entries.add(new Entry(
                        text.getLineNumber(),
                        words[0].equals("pattern"),
                        user,
                        rest.length == 1 ? "readwrite" : rest[0],
                        rest[rest.length - 1]));
            }
        }
        if (entries.stream().anyMatch(entry -> entry.access.startsWith("read") && mayShowClients(entry.topic))) {
            hideClients(contents);
        }
        entries.sort(Comparator.comparing(Entry::isPattern).thenComparing(Entry::allows));
        entries.forEach(entry -> contents.rule(entry.line, !entry.allows(), entry::translate));
        contents.rule(text.getLineNumber(), true, () -> List.of("allow partial", "deny both"));
        contents.note(
                "a subscription beyond the rights of its client gets the permitted topics, as in mosquitto, but a shared"
                        + " one, or one without such topics, is refused;"
                        + " docs/guides/authorization.md has the cost of many such subscriptions");
    }

    /** A client can choose the text of a placeholder. */
    static boolean mayShowClients(String topic) {
        return topic.matches("\\$(SYS/(#|\\+|brokers)|(SYS/)?[^/]*%[cu]).*");
    }

    static void hideClients(Contents contents) {
        contents.rule(1, true, () -> List.of("deny subscribe topic=" + CLIENT_EVENTS));
        contents.note("its rights do not include " + CLIENT_EVENTS + ", which shows other clients here");
    }

    /** Below {@code $SYS}, mosquitto lets clients write only this. Returns null if the filter matches none of it. */
    static @Nullable String bridgeStateIn(String filter) {
        List<String> common = new ArrayList<>(BRIDGE_STATE);
        String[] levels = filter.split("/", -1);
        for (int i = 0; i < levels.length && !levels[i].equals("#"); i++) {
            if (i < common.size() && common.get(i).equals("+")) {
                common.set(i, levels[i]);
            } else if (i == common.size() || !(levels[i].equals("+") || levels[i].equals(common.get(i)))) {
                return null;
            }
        }
        return filter.endsWith("#") || levels.length == common.size() ? String.join("/", common) : null;
    }
}
