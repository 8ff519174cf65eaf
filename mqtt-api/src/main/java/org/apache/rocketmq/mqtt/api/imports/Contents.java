// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.access.EmqxRule;
import org.apache.rocketmq.mqtt.common.internal.access.RuleText;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/** Collects what is read from one file. Users and faults are passed on, since there may be millions. One thread. */
public final class Contents {

    private final String file;
    private final String namespace;
    private final Set<String> namespaces = new TreeSet<>();
    private final Consumer<ImportedUser> users;
    private final Consumer<ImportedUser> leftOut;
    private final Consumer<String> faults;
    private final WildcardDenials denials;
    private final List<String> rules = new ArrayList<>();
    private final List<String> superusers = new ArrayList<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private long userCount;
    private long faultCount;
    private boolean lacksDenial;

    Contents(
            String file,
            String namespace,
            Consumer<ImportedUser> users,
            Consumer<ImportedUser> leftOut,
            Consumer<String> faults,
            WildcardDenials denials) {
        this.file = file;
        this.namespace = namespace;
        this.users = users;
        this.leftOut = leftOut;
        this.faults = faults;
        this.denials = denials;
    }

    /** @param place the number of a line, or another description of the entry */
    void user(Object place, String name, boolean isSuperuser, Supplier<Secret> secret) {
        user(place, "", name, isSuperuser, secret);
    }

    /** Leaves out the users of other namespaces. */
    void user(Object place, String ofNamespace, String name, boolean isSuperuser, Supplier<Secret> secret) {
        if (!takes(place, ofNamespace)) {
            return;
        }
        ImportedUser user;
        try {
            String fault = ClientId.fault(name);
            if (fault != null || name.startsWith("#") || !name.equals(name.strip())) {
                throw new IllegalArgumentException("user name: "
                        + (fault == null ? "must not begin with #, or begin or end with white space" : fault));
            }
            user = new ImportedUser(file + ":" + place, name, secret.get());
            if (isSuperuser) {
                superusers.addAll(RuleText.superuser(RuleText.condition("user", RuleText.exactName(name))));
            }
        } catch (IllegalArgumentException e) {
            fault(place, e.getMessage(), false);
            leaveOut(place, name);
            return;
        }
        userCount++;
        users.accept(user);
    }

    /** For a user without a password that the gateway can take. */
    void leaveOut(Object place, String name) {
        leftOut.accept(new ImportedUser(file + ":" + place, name, Secret.UNKNOWN));
    }

    /** Whether an entry is of the namespace that is read. Remembers the others. */
    boolean takes(Object place, String ofNamespace) {
        if (Tenant.fault(ofNamespace) == null) {
            namespaces.add(ofNamespace);
        } else if (!ofNamespace.isEmpty()) {
            fault(place, "namespace " + ofNamespace + ": " + Tenant.fault(ofNamespace), false);
        }
        return ofNamespace.equals(namespace);
    }

    /** All namespaces of EMQX in the file. */
    public Set<String> namespaces() {
        return namespaces;
    }

    /** @param mayDeny whether the other rules might allow too much without this one */
    void rule(Object place, boolean mayDeny, Supplier<List<String>> translation) {
        try {
            List<String> lines = translation.get();
            if (lines.isEmpty()) {
                notes.add(file + ":" + place + ": left out, because it has no effect in its own program either");
            }
            rules.addAll(lines);
        } catch (IllegalArgumentException e) {
            fault(place, e.getMessage(), mayDeny);
        }
    }

    /** @throws IllegalArgumentException if no rules can express the rule */
    List<String> linesOf(EmqxRule rule) {
        return denials.translate(rule, this::note);
    }

    void fault(Object place, @Nullable String reason, boolean mayDeny) {
        faultCount++;
        faults.accept(file + ":" + place + ": " + reason);
        if (mayDeny) {
            lacksDenial = true;
            // no gateway loads the printed rules until a person has replaced this line
            rules.add("NOT TRANSLATED: " + file + ":" + place);
        }
    }

    void note(String text) {
        notes.add(file + ": " + text);
    }

    public List<String> rules() {
        return rules;
    }

    /** Rules that belong before all others. */
    public List<String> superusers() {
        return superusers;
    }

    /** What the operator should know about the translation. */
    public Set<String> notes() {
        return notes;
    }

    public long userCount() {
        return userCount;
    }

    public long faultCount() {
        return faultCount;
    }

    public boolean lacksDenial() {
        return lacksDenial;
    }
}
