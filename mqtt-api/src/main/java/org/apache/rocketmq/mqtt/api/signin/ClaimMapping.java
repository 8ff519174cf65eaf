// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.signin;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Operator;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * Finds the name and the role of a person in the claims of a provider. In the name of a claim, dots lead into objects.
 *
 * @param roles by the values of the role claim
 */
public record ClaimMapping(String nameClaim, String roleClaim, Map<String, Grant> roles) {

    private static final List<Role> PRECEDENCE = List.of(Role.ADMIN, Role.OPERATOR, Role.VIEWER, Role.PUBLISHER);

    /** A quoted value may contain commas and equals signs, as the name of an LDAP group does. */
    private static final Pattern PAIR = Pattern.compile(
            "\\s*([^=,\"\\s][^=,\"]*?|\"[^\"]+\")\\s*=\\s*(admin|operator|viewer|publisher)(?:@([^\\s,]+))?\\s*(,|$)");

    /** Reads a text such as {@code mqtt-admins=admin, "cn=staff,o=x"=viewer@acme}; empty if it is not valid. */
    public static Optional<Map<String, Grant>> parseRoles(String text) {
        Map<String, Grant> roles = new HashMap<>();
        Matcher pair = PAIR.matcher(text);
        for (int at = 0; at < text.length(); at = pair.end()) {
            if (!pair.region(at, text.length()).lookingAt()
                    || (pair.group(3) != null && Tenant.fault(pair.group(3)) != null)
                    || roles.put(
                                    pair.group(1).replace("\"", ""),
                                    new Grant(
                                            Role.valueOf(pair.group(2).toUpperCase(Locale.ROOT)),
                                            new Tenant(Objects.requireNonNullElse(pair.group(3), ""))))
                            != null) {
                return Optional.empty();
            }
        }
        return Optional.of(Map.copyOf(roles));
    }

    boolean isComplete(Map<String, Object> claims) {
        return Stream.of(nameClaim, roleClaim)
                .allMatch(claim -> find(claims, claim) != null && !isUnverified(claims, claim));
    }

    /** Adds missing claims. A verification counts only for the address that came with it. */
    static Map<String, Object> merge(Map<String, Object> ofToken, Map<String, Object> userInfo) {
        Map<String, Object> all = new HashMap<>(userInfo);
        all.putAll(ofToken);
        all.remove("email_verified");
        all.remove("xms_edov");
        for (Map<String, Object> source : List.of(userInfo, ofToken)) {
            Object isVerified = verificationIn(source);
            if (isVerified != null && Objects.equals(source.get("email"), all.get("email"))) {
                all.put("email_verified", isVerified);
            }
        }
        return all;
    }

    /** @throws ApiException if there is no name that the audit log can show */
    String nameIn(Map<String, Object> claims) {
        if (!(find(claims, nameClaim) instanceof String name)
                || !Operator.isName(name)
                || Tenant.faultOfLocal(name) != null) {
            throw ApiException.forbidden(
                    "claim " + nameClaim + ": missing or not valid (expected: " + Operator.VALID_NAME
                            + "; oidcNameClaim can name another of " + new TreeSet<>(claims.keySet()) + ")");
        }
        if (isUnverified(claims, nameClaim)) {
            throw ApiException.forbidden("email: " + name
                    + " (expected: one that the provider has verified, with email_verified=true or xms_edov=true)");
        }
        return name;
    }

    /** A role for the whole cluster goes before those in tenants; of these, the highest counts. */
    Optional<Grant> grantIn(Map<String, Object> claims) {
        return roleValuesIn(claims).stream()
                .flatMap(value -> Stream.ofNullable(roles.get(value)))
                .min(Comparator.comparing((Grant each) -> !each.tenant().isDefault())
                        .thenComparingInt(each -> PRECEDENCE.indexOf(each.role()))
                        .thenComparing(each -> each.tenant().name()));
    }

    /** Providers send a text, a list, or an object whose names are the values. */
    private List<String> roleValuesIn(Map<String, Object> claims) {
        Object claim = find(claims, roleClaim);
        if (isUnverified(claims, roleClaim)) {
            return List.of();
        }
        Object values = claim instanceof Map<?, ?> object ? object.keySet() : claim;
        Stream<?> each = values instanceof Collection<?> several ? several.stream() : Stream.ofNullable(values);
        return each.map(String::valueOf).toList();
    }

    private static boolean isUnverified(Map<String, Object> claims, String claim) {
        return claim.equals("email") && !String.valueOf(verificationIn(claims)).equals("true");
    }

    /** Entra ID has its own claim: the owner of the address's domain is verified. */
    private static @Nullable Object verificationIn(Map<String, Object> claims) {
        return claims.containsKey("email_verified") ? claims.get("email_verified") : claims.get("xms_edov");
    }

    /** Entra ID sends only a link for more than 200 groups (OpenID Connect Core, section 5.6.2). */
    String whyNoRole(Map<String, Object> claims) {
        return find(claims, "_claim_names." + roleClaim) == null
                ? "the claim " + roleClaim + " has " + roleValuesIn(claims)
                        + " (expected: a value that oidcRoles lists)"
                : "the provider has left out the claim " + roleClaim + ", as Entra ID does above 200 groups (expected: "
                        + "only the groups assigned to the application, or app roles with oidcRoleClaim=roles)";
    }

    /** A name may contain dots itself, as a URL does. */
    private static @Nullable Object find(Map<?, ?> claims, String path) {
        Object found = claims.get(path);
        for (int dot = path.indexOf('.'); found == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
                found = find(inner, path.substring(dot + 1));
            }
        }
        return found;
    }
}
