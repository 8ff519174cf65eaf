// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.signin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClaimMappingTest {

    private static final Map<String, Grant> ROLES = Map.of("ops", new Grant(Role.OPERATOR, Tenant.DEFAULT));

    @ParameterizedTest
    @ValueSource(strings = {"text", "realm_access.roles", "https://example.org/roles", "object"})
    void findsRolesInTheFormsThatProvidersUse(String claim) {
        Map<String, Object> claims = Map.of(
                "text",
                "ops",
                "realm_access",
                Map.of("roles", List.of("x", "ops")),
                "https://example.org/roles",
                List.of("ops"),
                "object",
                Map.of("ops", "x"));

        assertThat(new ClaimMapping("sub", claim, ROLES).grantIn(claims))
                .contains(new Grant(Role.OPERATOR, Tenant.DEFAULT));
    }

    @Test
    void anUnverifiedAddressGivesNeitherNameNorRole() {
        ClaimMapping mapping = new ClaimMapping("email", "email", ROLES);
        Map<String, Object> claims = Map.of("email", "ops", "email_verified", false);

        assertThat(mapping.grantIn(claims)).isEmpty();
        assertThatThrownBy(() -> mapping.nameIn(claims)).hasMessageContaining("verified");
    }

    @Test
    void readsValuesWithBlanksAndCommas() {
        assertThat(ClaimMapping.parseRoles("Domain Admins = admin, \"cn=staff,o=x\"=viewer"))
                .contains(Map.of(
                        "Domain Admins",
                        new Grant(Role.ADMIN, Tenant.DEFAULT),
                        "cn=staff,o=x",
                        new Grant(Role.VIEWER, Tenant.DEFAULT)));
        assertThat(ClaimMapping.parseRoles("\"cn=admin,o=x\"=viewer"))
                .contains(Map.of("cn=admin,o=x", new Grant(Role.VIEWER, Tenant.DEFAULT)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ops", "ops=boss", "=admin", "a,b=admin", "a=admin,a=viewer", "a=admin b=viewer"})
    void refusesOtherTexts(String text) {
        assertThat(ClaimMapping.parseRoles(text)).isEmpty();
    }

    @Test
    void anAddressCountsOnlyWithItsOwnVerification() {
        ClaimMapping mapping = new ClaimMapping("email", "email", ROLES);
        Map<String, Object> token = Map.of("email", "ops");

        assertThat(mapping.grantIn(token)).isEmpty();
        assertThat(mapping.isComplete(token)).isFalse();
        assertThat(mapping.grantIn(ClaimMapping.merge(token, Map.of("email", "other", "email_verified", true))))
                .isEmpty();
        assertThat(mapping.grantIn(ClaimMapping.merge(token, Map.of("email", "ops", "email_verified", true))))
                .contains(new Grant(Role.OPERATOR, Tenant.DEFAULT));
    }

    @Test
    void aRoleCanHoldInOneTenant() {
        ClaimMapping mapping = new ClaimMapping(
                "sub",
                "groups",
                ClaimMapping.parseRoles("team=admin@acme, staff=viewer").orElseThrow());

        assertThat(mapping.grantIn(Map.of("groups", "team"))).contains(new Grant(Role.ADMIN, new Tenant("acme")));
        assertThat(mapping.grantIn(Map.of("groups", List.of("team", "staff"))))
                .contains(new Grant(Role.VIEWER, Tenant.DEFAULT));
        assertThat(ClaimMapping.parseRoles("team=admin@default")).isEmpty();
        assertThatThrownBy(() -> mapping.nameIn(Map.of("sub", "$tenant:acme/anna")))
                .hasMessageContaining("not valid");
    }

    @Test
    void understandsTheClaimsOfEntraId() {
        ClaimMapping mapping = new ClaimMapping("email", "groups", ROLES);
        Map<String, Object> token = Map.of("email", "anna", "xms_edov", true, "_claim_names", Map.of("groups", "src1"));

        assertThat(mapping.nameIn(token)).isEqualTo("anna");
        assertThat(mapping.nameIn(ClaimMapping.merge(token, Map.of("email", "anna"))))
                .isEqualTo("anna");
        assertThatThrownBy(() -> mapping.nameIn(ClaimMapping.merge(Map.of("email", "other"), token)))
                .hasMessageContaining("xms_edov");
        assertThat(mapping.whyNoRole(token)).contains("oidcRoleClaim=roles");
    }
}
