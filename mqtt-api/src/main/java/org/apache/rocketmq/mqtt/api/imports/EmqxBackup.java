// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.api.imports.Erlang.Tuple;
import org.apache.rocketmq.mqtt.common.file.FileText;

/** Reads users and rules from the archive that {@code emqx ctl data export} of EMQX 5 writes. Used once, by one thread. */
final class EmqxBackup {

    static final String BANS = "its banned clients are not imported; see mqttctl help for bans";

    private static final String BUILT_IN = "built_in_database";

    private final Path archive;
    private final Contents contents;
    private EmqxSettings settings = new EmqxSettings(null);

    EmqxBackup(Path archive, Contents contents) {
        this.archive = archive;
        this.contents = contents;
    }

    void read(HashKind chosen) throws IOException {
        if (!Tar.read(
                archive,
                "cluster.hocon",
                (in, size) -> settings = EmqxSettings.parse(FileText.of(in.readNBytes((int) size))))) {
            throw new IOException(
                    "compressed, but without cluster.hocon (expected: a data export of EMQX 5, or a text file)");
        }
        readUsers(chosen);
        for (String table : List.of("emqx_authn_scram_mnesia", "emqx_enhanced_authn_scram_mnesia")) {
            forEachRow(
                    table, row -> contents.fault(table + " " + row.get(1), "for SCRAM (expected: a password)", false));
        }
        forEachRow("emqx_banned", row -> contents.note(BANS));
        readRules(settings.get("authorization"));
    }

    private void readUsers(HashKind chosen) throws IOException {
        EmqxSettings method = settings.get("authentication").enabled().stream()
                .filter(each -> each.text("backend", "").equals(BUILT_IN)
                        && each.text("mechanism", "").equals("password_based"))
                .findFirst()
                .orElse(new EmqxSettings(null));
        HashKind hashes = chosen.equals(HashKind.AUTO) ? hashKindOf(method.get("password_hash_algorithm")) : chosen;
        Consumer<Tuple> user = row -> {
            Tuple key = Erlang.tuple(row.get(1));
            int group = key.items().size() > 2 ? 1 : 0; // behind the namespace, if there is one
            String name = key.text(group + 1);
            contents.user(
                    "user " + name,
                    group > 0 && key.get(0) instanceof String space ? space : "",
                    name,
                    row.text(4).equals("true"),
                    () -> {
                        if (method.value() == null
                                && settings.get("authentication").value() != null) {
                            throw new IllegalArgumentException(
                                    "cannot log in at EMQX (expected: an enabled " + BUILT_IN + ")");
                        } else if (method.text("user_id_type", "").equals("clientid")) {
                            throw new IllegalArgumentException(EmqxUsers.BY_CLIENT_ID);
                        } else if (!key.text(group).equals("mqtt:global")) {
                            throw new IllegalArgumentException(
                                    "only for " + key.text(group) + " (expected: for all MQTT listeners)");
                        }
                        return hashes.secretOf(row.text(2), row.text(3).getBytes(StandardCharsets.UTF_8), contents);
                    });
        };
        forEachRow("emqx_authn_mnesia", user);
        forEachRow("emqx_authn_mnesia_ns", user);
    }

    private static HashKind hashKindOf(EmqxSettings algorithm) {
        String name = algorithm.text("name", HashKind.AUTO.name());
        String parameters = name.equals("pbkdf2")
                ? ":" + algorithm.text("mac_fun", "") + ":" + algorithm.text("iterations", "")
                : "";
        return new HashKind(name + parameters, algorithm.text("salt_position", HashKind.AUTO.saltPosition()));
    }

    private void readRules(EmqxSettings authorization) throws IOException {
        String otherwise = authorization.text("no_match", "");
        if (authorization.get("sources").value() == null) {
            readRuleTable();
            if (!otherwise.equals("deny")) {
                contents.note("it does not contain EMQX's acl.conf; import that file too");
                return;
            }
            // a final deny would hide the rules of an acl.conf that is imported next
            contents.fault(
                    "no_match",
                    "deny follows EMQX's acl.conf, which is not in the archive (expected: --print rules, with those of acl.conf inserted)",
                    true);
        }
        for (EmqxSettings source : authorization.get("sources").enabled()) {
            String type = source.text("type", "");
            if (type.equals(BUILT_IN)) {
                readRuleTable();
            } else if (source.get("rules").value() instanceof String rules) {
                EmqxRules.read(rules, contents);
            } else {
                contents.fault(
                        "source " + type,
                        "its rules are not in the archive (expected: file or " + BUILT_IN + ")",
                        true);
            }
        }

        if (!otherwise.isEmpty()
                && !contents.rules().contains("allow both")
                && !contents.rules().contains("deny both")) {
            EmqxRules.add("no_match", new Tuple(List.of(otherwise, EmqxRules.ALL)), contents);
        }
    }

    /** EMQX asks the global rules for a client without rules in its namespace. Ours cannot, so only their denials stay. */
    private void readRuleTable() throws IOException {
        List<Tuple> own = new ArrayList<>();
        forEachRow("emqx_acl_ns", row -> {
            Tuple key = Erlang.tuple(row.get(1));
            if (contents.takes("rules of " + key, key.text(0))) {
                own.add(new Tuple(List.of(row.get(0), key.get(1), row.get(2))));
            }
        });
        List<Tuple> global = new ArrayList<>();
        if (own.stream()
                .allMatch(row ->
                        row.get(1) instanceof Tuple || Erlang.list(row.get(2)).isEmpty())) {
            forEachRow("emqx_acl", global::add);
        }
        addRules(own, true);
        addRules(global, own.isEmpty());
        if (!own.isEmpty() && !global.isEmpty()) {
            contents.note("a namespace with its own rules gets only the denials of the global built-in database");
        }
    }

    /** The keys are 2 and a client id, 1 and a user, or 0 for all. EMQX asks them in this order. */
    private void addRules(List<Tuple> rows, boolean mayAllow) {
        rows.sort(Comparator.comparing(
                row -> row.get(1) instanceof Tuple key ? key.text(0) : "0", Comparator.reverseOrder()));
        for (Tuple row : rows) {
            Object owner = row.get(1) instanceof Tuple key
                    ? new Tuple(List.of(key.text(0).equals("1") ? "username" : "clientid", key.get(1)))
                    : EmqxRules.ALL;
            for (Object each : Erlang.list(row.get(2))) {
                Tuple rule = Erlang.tuple(each);
                if (!mayAllow && rule.text(0).equals("allow")) {
                    continue;
                }
                int action = rule.items().size() > 3 ? 2 : 1; // later versions have conditions before it
                Object who = action == 1 ? owner : new Tuple(List.of("and", List.of(owner, rule.get(1))));
                EmqxRules.add(
                        "rules of " + owner,
                        new Tuple(List.of(rule.get(0), who, rule.get(action), List.of(rule.get(action + 1)))),
                        contents);
            }
        }
    }

    private void forEachRow(String table, Consumer<Tuple> action) throws IOException {
        Tar.read(archive, table, (in, size) -> MnesiaBackup.read(in, size, action));
    }
}
