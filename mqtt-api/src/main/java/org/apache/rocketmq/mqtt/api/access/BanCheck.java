// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.access;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.BanRules;
import org.apache.rocketmq.mqtt.common.internal.access.LoginAttempt;
import org.apache.rocketmq.mqtt.common.internal.access.LoginCheck;
import org.apache.rocketmq.mqtt.common.internal.access.QueuingAuthenticator;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.access.UserNames;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.jspecify.annotations.Nullable;

/**
 * Refuses banned clients before another authenticator decides, and again after it, because it can choose the user name,
 * the client id and the tenant. Safe for any thread.
 */
public record BanCheck(Bans bans, Authenticator next, Tenants tenants)
        implements QueuingAuthenticator, BanRules, LoginCheck, UserNames {

    private static final Verdict BANNED = RefusalReason.BANNED.verdict();

    @Override
    public CompletionStage<Verdict> authenticate(Credentials credentials, LoginAttempt attempt) {
        if (bans.isEmpty()) {
            return QueuingAuthenticator.authenticate(next, credentials, attempt);
        }
        return isBanned(credentials)
                ? CompletableFuture.completedStage(BANNED)
                : QueuingAuthenticator.authenticate(next, credentials, attempt)
                        .thenApply(verdict -> checkAccepted(verdict, credentials));
    }

    @Override
    public boolean isBanned(Authorizer.Person person) {
        return bans.hasClient(person.client()) || bans.hasUser(person.user()) || bans.hasAddress(person.address());
    }

    @Override
    public CompletionStage<Standing> standingOf(Authorizer.Person person) {
        return next instanceof LoginCheck check
                ? check.standingOf(person)
                : CompletableFuture.completedStage(Standing.VALID);
    }

    @Override
    public CompletionStage<Optional<String>> findUser(Tenant tenant, String name) {
        return UserNames.of(next).findUser(tenant, name);
    }

    private boolean isBanned(Credentials credentials) {
        boolean isTenantKnown =
                !credentials.tenant().isDefault() || tenants.all().isEmpty();
        return (isTenantKnown && hasClient(credentials.tenant(), credentials.client()))
                || bans.hasAddress(credentials.remoteAddress());
    }

    private boolean hasClient(Tenant tenant, ClientId local) {
        String id = tenant.qualify(local.value());
        return ClientId.fault(id) == null && bans.hasClient(new ClientId(id));
    }

    private Verdict checkAccepted(Verdict verdict, Credentials credentials) {
        return verdict instanceof Accepted accepted
                        && (bans.hasUser(accepted.tenant().qualify(accepted.user()))
                                || hasClient(accepted.tenant(), credentials.client())
                                || (accepted.client() != null && hasClient(accepted.tenant(), accepted.client())))
                ? BANNED
                : verdict;
    }

    @Override
    public @Nullable Exchange begin(String method, Credentials credentials, LoginAttempt attempt) {
        Exchange exchange = QueuingAuthenticator.begin(next, method, credentials, attempt);
        if (exchange == null) {
            return null;
        }
        return data -> isBanned(credentials)
                ? CompletableFuture.completedStage(new Done(BANNED, null))
                : exchange.next(data)
                        .thenApply(step -> step instanceof Done done
                                ? new Done(checkAccepted(done.verdict(), credentials), done.data())
                                : step);
    }
}
