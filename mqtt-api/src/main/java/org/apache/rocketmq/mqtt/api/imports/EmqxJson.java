// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import com.google.gson.GsonBuilder;
import com.google.gson.ToNumberPolicy;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import java.io.EOFException;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.access.EmqxClients;
import org.apache.rocketmq.mqtt.common.internal.access.EmqxRule;

/**
 * Reads the list of users of EMQX 5, or the data export of EMQX 4, one entry at a time. It passes the members of mosquitto's
 * file to {@link DynamicSecurity}. Used once, by one thread.
 */
final class EmqxJson {

    /** Keeps the digits of a name that is written as a number. */
    private static final TypeAdapter<Object> VALUES = new GsonBuilder()
            .setObjectToNumberStrategy(ToNumberPolicy.LAZILY_PARSED_NUMBER)
            .create()
            .getAdapter(Object.class);

    private static final Pattern LINE = Pattern.compile("line (\\d+)");
    private static final List<String> ORDER_OF_RULES = List.of("clientid", "username", "all");

    private final JsonReader json;
    private final Contents contents;
    private final EmqxUsers users;
    private final List<RuleOf4> rules = new ArrayList<>();

    private record RuleOf4(String place, Map<?, ?> entry) {
        String text(String name) {
            return String.valueOf(entry.get(name));
        }

        long createdAt() {
            return entry.get("created_at") instanceof Number time ? time.longValue() : 0;
        }

        EmqxRule rule() {
            EmqxClients clients = switch (text("type")) {
                case "clientid" -> EmqxClients.named("client", EmqxRule.text(entry, "type_value"));
                case "username" -> EmqxClients.named("user", EmqxRule.text(entry, "type_value"));
                case "all" -> EmqxClients.ALL;
                default -> throw new IllegalArgumentException("no type (expected: EMQX 4.3 or later)");
            };
            return new EmqxRule(
                    text("access"), clients, text("action"), null, null, List.of(EmqxRule.text(entry, "topic")));
        }
    }

    EmqxJson(Reader text, HashKind hashes, Contents contents) {
        this.json = new JsonReader(text);
        this.contents = contents;
        this.users = new EmqxUsers(hashes, contents);
    }

    void read() throws IOException {
        try {
            if (json.peek() == JsonToken.BEGIN_ARRAY) {
                forEachEntry(users::add);
            } else {
                readExport();
            }
            if (json.peek() != JsonToken.END_DOCUMENT) {
                throw new MalformedJsonException("text after the end");
            }
        } catch (MalformedJsonException | EOFException | IllegalStateException e) {
            contents.fault(
                    line(),
                    "not valid at " + json.getPath() + " (expected: one list of users or one data export, in JSON)",
                    true);
        }
    }

    private void readExport() throws IOException {
        Map<String, Object> ofMosquitto = new HashMap<>();
        json.beginObject();
        while (json.hasNext()) {
            String name = json.nextName();
            switch (name) {
                case "clients", "groups", "roles", "anonymousGroup", "defaultACLAccess" ->
                    ofMosquitto.put(name, VALUES.read(json));
                case "auth_mnesia" -> forEachEntry(users::addOf4);
                case "acl_mnesia" -> forEachEntry((place, entry) -> rules.add(new RuleOf4(place, entry)));
                case "auth_username", "auth_clientid" ->
                    forEachEntry((place, entry) ->
                            contents.fault(place, "an older format (expected: EMQX 4.3 or later)", false));
                case "blacklist" -> forEachEntry((place, entry) -> contents.note(EmqxBackup.BANS));
                default -> json.skipValue();
            }
        }
        json.endObject();
        if (ofMosquitto.containsKey("clients") || ofMosquitto.containsKey("defaultACLAccess")) {
            new DynamicSecurity(ofMosquitto, contents).read();
        }
        // EMQX 4 asks the newest rule of a client first
        Comparator<RuleOf4> oldestFirst =
                Comparator.comparingLong(RuleOf4::createdAt).thenComparing(rule -> rule.text("topic"));
        rules.sort(Comparator.comparingInt((RuleOf4 rule) -> ORDER_OF_RULES.indexOf(rule.text("type")))
                .thenComparing(oldestFirst.reversed()));
        rules.forEach(rule ->
                contents.rule(rule.place, !rule.text("access").equals("allow"), () -> contents.linesOf(rule.rule())));
    }

    private void forEachEntry(BiConsumer<String, Map<?, ?>> action) throws IOException {
        json.beginArray();
        while (json.hasNext()) {
            String place = line() + " " + json.getPath();
            if (VALUES.read(json) instanceof Map<?, ?> entry) {
                action.accept(place, entry);
            } else {
                contents.fault(place, "a single value (expected: an object)", true);
            }
        }
        json.endArray();
    }

    /** Gson tells it only in this text. */
    private String line() {
        Matcher line = LINE.matcher(json.toString());
        return line.find() ? line.group(1) : "";
    }
}
