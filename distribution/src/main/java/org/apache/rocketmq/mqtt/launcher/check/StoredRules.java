// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.access.RuleText;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.access.AclDefault;
import org.apache.rocketmq.mqtt.cs.access.EarlierRules;
import org.apache.rocketmq.mqtt.cs.access.EarlierRules.Effect;
import org.apache.rocketmq.mqtt.cs.access.RuleAuthorizer;
import org.apache.rocketmq.mqtt.launcher.config.AclChoice;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;

/**
 * The rules in the metadata of an installation, and what the check says about them.
 *
 * @param byTenant the values of the rows, for the default tenant and each other one. Empty for a tenant without rules
 * @param areNew whether the metadata has {@link AccessStore#NEW_RULES}
 */
record StoredRules(Map<Tenant, String> byTenant, boolean areNew) {
    static final StoredRules NONE = new StoredRules(Map.of(Tenant.DEFAULT, ""), false);

    /** @param format that the members can read */
    static StoredRules in(StoredSite.Metadata metadata, int format) throws IOException {
        if (format < DataFormat.WITH_FLEETS) {
            return NONE;
        }
        Map<Tenant, String> byTenant = new LinkedHashMap<>(NONE.byTenant);
        rows(metadata, Tenants.KIND).forEach(row -> byTenant.put(new Tenant(row.name()), ""));
        List<Row> rows = rows(metadata, AccessStore.RULES);
        rows.stream()
                .filter(row -> Tenant.local(row.name()).equals(AccessStore.RULES))
                .forEach(row -> byTenant.put(Tenant.of(row.name()), row.value()));
        return new StoredRules(
                byTenant, rows.stream().anyMatch(row -> row.name().equals(AccessStore.NEW_RULES)));
    }

    private static List<Row> rows(StoredSite.Metadata metadata, String kind) throws IOException {
        List<Row> rows = new ArrayList<>();
        List<Row> page;
        do {
            String after = rows.isEmpty() ? "" : rows.getLast().name();
            page = ((Answer.AccessPage) metadata.ask(new Query.ListAccess(kind, "", after, AccessStore.MAX_NAMES)))
                    .rows();
        } while (rows.addAll(page));
        return rows;
    }

    String outsideTenants() {
        return byTenant.getOrDefault(Tenant.DEFAULT, "");
    }

    /** The steps of the upgrade for lists that allowed what they left undecided. */
    List<String> steps(AclChoice acl) {
        if (acl.own().isPresent()) {
            return List.of();
        }
        List<String> steps = new ArrayList<>();
        for (Tenant tenant : tenantsWith(Effect.DENIES_THE_REST, acl)) {
            steps.add("the stored rules " + (tenant.isDefault() ? "outside tenants" : "of the tenant " + tenant)
                    + " deny nothing, so they have allowed everything. Now what they do not allow is denied. To keep"
                    + " what you have, save them with allow both as their last rule");
        }
        List<Tenant> writtenOut = tenantsWith(Effect.WRITTEN_OUT, acl);
        if (!writtenOut.isEmpty()) {
            steps.add(
                    "the stored rules of these tenants keep their effect by a new last rule, such as allow both: "
                            + PlainText.listOf(writtenOut)
                            + ". So their users still share the topics that no rule denies. To keep users"
                            + " apart, end such a list with deny both. If a script saves one again, add its last rule to the file");
        }
        byTenant.forEach((tenant, text) -> text.lines()
                .flatMap(line -> RuleText.userIn(line).stream())
                .filter(user -> Tenants.isTypedLogin(user, tenant, byTenant::containsKey))
                .findFirst()
                .ifPresent(login -> steps.add("a stored rule of the tenant " + tenant + " names the login "
                        + PlainText.of(login, '?') + ", and so concerns no user. Write it for the name after the colon,"
                        + " within that tenant; until then, the list cannot be saved again")));
        return List.copyOf(steps);
    }

    /** The step of the upgrade for the scripts of a site with tenants. */
    List<String> stepsOfTenants() {
        return byTenant.size() == 1
                ? List.of()
                : List.of(
                        "scripts for tenants: a login such as acme:anna is refused in place of a user, and an existing ban or quota for it concerns no user: see mqttctl bans list and quotas list. Only an admin"
                                + " changes the quota of a whole tenant, and tenants add needs --adoptTopics for the name of a"
                                + " deleted tenant or of a namespace with topics");
    }

    private List<Tenant> tenantsWith(Effect effect, AclChoice acl) {
        return tenantsWhere((tenant, value) ->
                acl.otherwise().allowedTheRest(tenant, areNew) && EarlierRules.effectOn(tenant, value) == effect);
    }

    private List<Tenant> tenantsWhere(BiPredicate<Tenant, String> test) {
        return byTenant.entrySet().stream()
                .filter(each -> test.test(each.getKey(), each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Says where a login keeps no topic private; empty if rules decide everywhere. */
    Optional<String> sharing(AclChoice acl) {
        boolean isOpenOutside = acl.file().isEmpty() && acl.otherwise() != AclDefault.DENY;
        List<Tenant> open = tenantsWhere(
                (tenant, value) -> (isOpenOutside || !tenant.isDefault()) && !RuleAuthorizer.hasRulesIn(tenant, value));
        if (open.isEmpty()) {
            return Optional.empty();
        }
        String where = byTenant.size() == 1 ? "" : " in these tenants: " + PlainText.listOf(open);
        return Optional.of("clients log in, but there are no rules" + where + ". So all users share all topics, unless"
                + " their logins carry rules. To keep them apart, see docs/guides/authorization.md");
    }
}
