// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.Collection;
import java.util.Comparator;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/**
 * Refuses the login {@code acme:anna} in the files of users and of rules, which apply only outside tenants. Such a user
 * would hide {@code anna} of the tenant {@code acme}, and such a rule would not concern her. The methods throw an
 * {@link IllegalArgumentException} that begins with the place.
 */
public record FileLogins(Predicate<Tenant> isTenant) {

    public static final FileLogins WITHOUT_TENANTS = new FileLogins(tenant -> false);

    public void refuseInUsers(String file, Collection<String> users) {
        users.stream().filter(this::isLogin).min(Comparator.naturalOrder()).ifPresent(login -> {
            throw refusal(file, login, "users add");
        });
    }

    public void refuseInRule(String file, int line, String rule) {
        RuleText.userIn(rule).filter(this::isLogin).ifPresent(login -> {
            throw refusal(file + ":" + line, login, "rules set");
        });
    }

    private boolean isLogin(String user) {
        return Tenants.isTypedLogin(user, Tenant.DEFAULT, isTenant);
    }

    private static IllegalArgumentException refusal(String place, String login, String command) {
        Tenant tenant = Tenants.prefixOf(login);
        return new IllegalArgumentException(place + ": " + PlainText.of(login, '?')
                + " is the login of a user of the tenant " + tenant + ", where this file does not apply (expected: the"
                + " name after the colon, in mqttctl --tenant " + tenant + " " + command + ")");
    }
}
