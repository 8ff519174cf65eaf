// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.EmqxRule;
import org.apache.rocketmq.mqtt.common.internal.access.RuleText;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/** Reads mosquitto's {@code dynamic-security.json}: its users, and the roles of each in the order in which it asks them. */
final class DynamicSecurity {

    private final Map<String, Object> file;
    private final Contents contents;
    private final Map<String, Map<?, ?>> roles = new LinkedHashMap<>();
    private final Map<String, List<Ranked>> groupsByUser = new HashMap<>();

    /** A role or a group. */
    private record Ranked(int priority, String name, Map<?, ?> entry) {
        static final Comparator<Ranked> ORDER =
                Comparator.comparingInt(Ranked::priority).reversed().thenComparing(Ranked::name);
    }

    DynamicSecurity(Map<String, Object> file, Contents contents) {
        this.file = file;
        this.contents = contents;
    }

    void read() {
        entries(file, "roles").forEach(role -> roles.putIfAbsent(EmqxRule.text(role, "rolename"), role));
        if (Objects.equals(defaults().get("subscribe"), true)
                || roles.values().stream()
                        .flatMap(role -> entries(role, "acls"))
                        .anyMatch(acl -> MosquittoRules.mayShowClients(EmqxRule.text(acl, "topic")))) {
            MosquittoRules.hideClients(contents);
        }
        entries(file, "groups").forEach(group -> {
            entries(group, "clients").forEach(member -> join(EmqxRule.text(member, "username"), member, group));
            if (EmqxRule.text(group, "groupname").equals(file.get("anonymousGroup"))) {
                join("", Map.of(), group);
            }
        });
        entries(file, "clients").forEach(this::readClient);
        addRules("anonymousGroup", "", Map.of());
        // The plug-in compares a shared subscription with its group, so the right to a filter does not allow to join.
        boolean allowsGroups = Objects.equals(defaults().get("subscribe"), true);
        contents.rule("end", true, () -> allowsGroups ? List.of("deny both") : List.of("deny join", "deny both"));
        if (!allowsGroups) {
            roles.forEach(this::reportGroups);
        }
    }

    private void reportGroups(String name, Map<?, ?> role) {
        entries(role, "acls")
                .filter(acl -> EmqxRule.text(acl, "acltype").regionMatches(true, 0, "subscribe", 0, 9)
                        && Objects.equals(acl.get("allow"), true))
                .map(acl -> EmqxRule.text(acl, "topic"))
                .filter(topic -> topic.startsWith(TopicFilter.SHARED))
                .forEach(topic -> contents.fault(
                        "role " + name,
                        topic + " (expected: own rules allow join and allow subscribe, which also opens the filter)",
                        false));
    }

    private Map<?, ?> defaults() {
        return file.get("defaultACLAccess") instanceof Map<?, ?> found ? found : Map.of();
    }

    private void join(String user, Map<?, ?> member, Map<?, ?> group) {
        groupsByUser
                .computeIfAbsent(user, first -> new ArrayList<>())
                .add(new Ranked(priority(member, -1), EmqxRule.text(group, "groupname"), group));
    }

    private void readClient(Map<?, ?> client) {
        String name = EmqxRule.text(client, "username");
        String place = "user " + name;
        if (name.isEmpty() || Objects.equals(client.get("disabled"), true)) {
            contents.note(place + " is disabled, and left out");
            return;
        } else if (client.get("encoded_password") instanceof String hash) {
            contents.user(place, name, false, () -> new Secret(hash, true));
        } else if (client.get("password") instanceof String hash) {
            contents.user(
                    place,
                    name,
                    false,
                    () -> new Secret(
                            "$7$" + EmqxRule.word(client.get("iterations")) + "$" + EmqxRule.text(client, "salt") + "$"
                                    + hash,
                            true));
        } else {
            contents.note(place + " has no password, so only its rules are imported");
            contents.leaveOut(place, name);
        }
        addRules(place, name, client);
    }

    /** A user whose rules cannot be translated gets none, so the final denial applies. */
    private void addRules(String place, String name, Map<?, ?> client) {
        Stream<Map<?, ?>> groups = groupsByUser.getOrDefault(name, List.of()).stream()
                .sorted(Ranked.ORDER)
                .map(Ranked::entry);
        try {
            String who = RuleText.condition("user", name.isEmpty() ? "" : RuleText.exactName(name));
            if (client.get("clientid") instanceof String id && !id.isEmpty()) {
                who += RuleText.condition("client", RuleText.exactName(id));
                contents.note(
                        "a user with a clientid can log in with another client id, but no rule allows it anything then");
            }
            List<Map<?, ?>> own = Stream.concat(Stream.of(client), groups)
                    .flatMap(this::rolesOf)
                    .toList();
            contents.rules().addAll(new RoleRules(who, own, defaults()).lines());
        } catch (IllegalArgumentException e) {
            contents.fault(place, e.getMessage(), false);
        }
    }

    private Stream<Map<?, ?>> rolesOf(Map<?, ?> owner) {
        return entries(owner, "roles")
                .map(each -> new Ranked(priority(each, -1), EmqxRule.text(each, "rolename"), each))
                .sorted(Ranked.ORDER)
                .map(each -> roles.getOrDefault(each.name, Map.of()));
    }

    static int priority(Map<?, ?> entry, int otherwise) {
        return entry.get("priority") instanceof Number number ? number.intValue() : otherwise;
    }

    static Stream<Map<?, ?>> entries(Map<?, ?> owner, String name) {
        if (owner.get(name) instanceof List<?> list && list.stream().allMatch(Map.class::isInstance)) {
            return list.stream().map(each -> (Map<?, ?>) each);
        } else if (owner.get(name) == null) {
            return Stream.empty();
        }
        throw new IllegalArgumentException(name + " (expected: a list of objects)");
    }
}
