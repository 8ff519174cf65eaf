// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.RuleText;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/**
 * Refuses the login {@code acme:anna} where a request needs a user. The user of that login is {@code anna} in the tenant
 * {@code acme}, so a ban, a quota or a rule for the whole login would succeed and concern no client. Does not block.
 */
public record TypedLogins(Tenants tenants) {

    /** @param user qualified */
    public boolean isLogin(String user) {
        return tenants.ofTypedLogin(user) != null;
    }

    /** @throws ApiException if this qualified name is a login */
    public void refuse(String field, String user) {
        Tenant tenant = tenants.ofTypedLogin(user);
        if (tenant != null) {
            String login = PlainText.of(Tenant.local(user), '?');
            throw ApiException.invalid(field + ": " + login + " is the login of a user of the tenant " + tenant
                    + " (expected: " + login.substring(tenant.name().length() + 1)
                    + " within that tenant, as with mqttctl --tenant " + tenant + ")");
        }
    }

    /** Checks the parameter {@code user}. A route that deletes checks it itself, because such a name may be stored. */
    void refuseIn(Route route, Request request) {
        String user = request.path().containsKey("user") ? request.path("user") : request.query("user");
        if (user != null && !route.method().equals("DELETE")) {
            refuse("user", user);
        }
    }

    /** @throws ApiException if a rule for this tenant names a login with {@code user=} */
    public void refuseInRules(Tenant tenant, String text) {
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String place = "stored rules:" + (i + 1);
            RuleText.userIn(lines.get(i)).ifPresent(user -> refuse(place, tenant.qualify(user)));
        }
    }
}
