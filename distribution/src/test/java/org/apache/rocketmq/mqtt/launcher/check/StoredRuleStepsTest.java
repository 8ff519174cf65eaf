// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.internal.access.StoredRuleText;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.access.AclDefault;
import org.apache.rocketmq.mqtt.launcher.config.AclChoice;
import org.junit.jupiter.api.Test;

final class StoredRuleStepsTest {
    private static final AclChoice BY_DEFAULT =
            new AclChoice(Optional.empty(), AclDefault.DENY_IF_NEW, Optional.empty(), true);
    private static final AclChoice WITH_FILE =
            new AclChoice(Optional.of(Path.of("acl.conf")), AclDefault.DENY, Optional.empty(), true);
    private static final String OWN_TOPICS = "allow both topic=home/%u/#";

    @Test
    void namesTheListsThatChangeAndThoseThatAreWrittenOut() {
        StoredRules rules = new StoredRules(
                Map.of(
                        Tenant.DEFAULT,
                        OWN_TOPICS,
                        new Tenant("acme"),
                        OWN_TOPICS,
                        new Tenant("beta"),
                        "deny both topic=secret/#",
                        new Tenant("closed"),
                        OWN_TOPICS + "\ndeny both",
                        new Tenant("saved"),
                        StoredRuleText.marked(OWN_TOPICS)),
                true);

        assertThat(rules.steps(BY_DEFAULT))
                .satisfiesExactly(
                        step -> assertThat(step).startsWith("the stored rules of the tenant acme deny nothing"),
                        step -> assertThat(step).contains("such as allow both: beta. So their users still share"));
    }

    @Test
    void namesTheListOutsideTenantsOnlyIfItHasAllowedTheRest() {
        StoredRules rules = new StoredRules(Map.of(Tenant.DEFAULT, OWN_TOPICS), false);

        assertThat(rules.steps(BY_DEFAULT)).singleElement().asString().startsWith("the stored rules outside tenants");
        assertThat(rules.steps(WITH_FILE)).isEmpty();
    }

    @Test
    void namesAStoredRuleForTheLoginOfATenantsUser() {
        String text = StoredRuleText.marked("deny both user=other:bob\ndeny both user=acme:anna");
        StoredRules rules = new StoredRules(Map.of(Tenant.DEFAULT, text, new Tenant("acme"), ""), true);

        assertThat(rules.steps(BY_DEFAULT)).singleElement().asString().contains("names the login acme:anna");
    }

    @Test
    void saysWhereAllUsersShareAllTopics() {
        StoredRules rules = new StoredRules(
                Map.of(Tenant.DEFAULT, "", new Tenant("acme"), "# none yet", new Tenant("beta"), OWN_TOPICS), true);

        assertThat(rules.sharing(WITH_FILE).orElseThrow()).contains("in these tenants: acme. So all users share");
        assertThat(StoredRules.NONE.sharing(BY_DEFAULT).orElseThrow()).contains("no rules. So all users share");
        assertThat(StoredRules.NONE.sharing(WITH_FILE)).isEmpty();
    }
}
