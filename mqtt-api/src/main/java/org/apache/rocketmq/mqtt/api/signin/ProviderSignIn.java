// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.signin;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.source.RateLimitReachedException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.oauth2.sdk.GeneralException;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.BackChannelLogoutRequest;
import com.nimbusds.openid.connect.sdk.claims.LogoutTokenClaimsSet;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Operator;
import org.apache.rocketmq.mqtt.api.access.Operators;
import org.apache.rocketmq.mqtt.api.access.Operators.SignedIn;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Token;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.ApiException.Code;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs people in and out as a provider of OpenID Connect says. It first asks the provider when a person needs it, so a
 * gateway starts without it. Safe for any thread.
 */
public final class ProviderSignIn {

    private static final Logger LOG = LoggerFactory.getLogger(ProviderSignIn.class);

    private final SignInSettings.Provider settings;
    private final Operators operators;
    private final Executor threads;
    private final LogThrottle failures;
    private volatile @Nullable OpenIdClient known;

    /** @param attempt a secret that the browser keeps until it returns from the URL */
    public record Begun(String url, String attempt) {}

    @FunctionalInterface
    private interface Question<T> {
        T ask(OpenIdClient client) throws IOException, GeneralException, BadJOSEException, JOSEException;
    }

    ProviderSignIn(SignInSettings.Provider settings, Operators operators, Executor threads, Host host) {
        failures = LogThrottle.everyTenSeconds(host::nanos);
        this.settings = settings;
        this.operators = operators;
        this.threads = threads;
    }

    public URI consoleUrl() {
        return settings.consoleUrl();
    }

    public CompletionStage<Begun> begin(boolean asksAgain) {
        String attempt = Token.newSecret();
        return ask(
                client -> new Begun(client.authorizationUrl(attempt, asksAgain).toString(), attempt));
    }

    public CompletionStage<SignedIn> finish(String attempt, String answer) {
        return ask(client -> client.claims(attempt, answer))
                .thenCompose(claims -> operators.catchUp().thenCompose(current -> admit(claims)));
    }

    private CompletionStage<SignedIn> admit(Map<String, Object> claims) {
        ClaimMapping mapping = settings.claims();
        String identity = identity(String.valueOf(claims.get("sub")));
        // A person keeps the first name: another would escape the rules for it, or gain those of a colleague.
        Optional<String> former = operators
                .all()
                .filter(each -> each.getValue().credential().equals(identity))
                .map(Map.Entry::getKey)
                .findFirst();
        String local = former.map(Tenant::local).orElseGet(() -> mapping.nameIn(claims));
        Grant grant = mapping.grantIn(claims).orElse(null);
        if (grant == null) {
            return signOut(identity, null).thenApply(done -> {
                throw ApiException.forbidden(local + " has no role: " + mapping.whyNoRole(claims));
            });
        }
        String name = grant.tenant().qualify(local);
        // A person who has moved to another tenant loses the account in the former one.
        CompletionStage<?> moved = former.isPresent() && !former.get().equals(name)
                ? operators.change(former.get(), present -> null)
                : CompletableFuture.completedStage(null);
        return moved.thenCompose(done -> signIn(name, identity, grant.role(), claims));
    }

    private CompletionStage<SignedIn> signIn(String name, String identity, Role role, Map<String, Object> claims) {
        return operators.signIn(name, claims.get("sid") instanceof String session ? session : null, present -> {
            // Some providers let people choose their names, so a name belongs to its first subject.
            if (present != null && !present.credential().equals(identity)) {
                throw ApiException.conflict("name: " + Tenant.local(name)
                        + " belongs to another account (expected: an admin removes that operator)");
            }
            return present == null ? new Operator(role, Caller.Via.PROVIDER, identity) : present.withRole(role);
        });
    }

    private String identity(String subject) {
        return settings.issuer() + " " + subject;
    }

    /**
     * OpenID Connect Back-Channel Logout.
     *
     * @return the people who were signed in
     */
    public CompletionStage<List<Caller>> logout(String form) {
        return ask(client -> logoutIn(form, client))
                .thenCompose(claims -> signOut(
                        claims.getSubject() == null
                                ? null
                                : identity(claims.getSubject().getValue()),
                        claims.getSessionID() == null
                                ? null
                                : claims.getSessionID().getValue()));
    }

    private static LogoutTokenClaimsSet logoutIn(String form, OpenIdClient client) throws JOSEException {
        try {
            return client.logout(BackChannelLogoutRequest.parse(URLUtils.parseParameters(form))
                    .getLogoutToken());
        } catch (ParseException | BadJOSEException | IllegalArgumentException e) {
            throw new ApiException(Code.INVALID_REQUEST, "logout_token: " + e.getMessage(), e);
        }
    }

    /** One of the two may be null, which stands for any. */
    private CompletionStage<List<Caller>> signOut(@Nullable String identity, @Nullable String session) {
        Predicate<Operator.SignIn> ends = each -> each.providerSession() == null
                ? identity != null
                : session == null || session.equals(each.providerSession());
        Predicate<Operator> isMeant = account -> (identity == null || identity.equals(account.credential()))
                && account.signIns().stream().anyMatch(ends);
        return operators.catchUp().thenCompose(current -> {
            List<Caller> people = operators
                    .all()
                    .filter(each -> isMeant.test(each.getValue()))
                    .map(each -> new Caller(each.getKey(), each.getValue().role(), Caller.Via.PROVIDER))
                    .toList();
            CompletionStage<?> steps = CompletableFuture.completedStage(null);
            for (Caller person : people) {
                steps = steps.thenCompose(done -> operators.change(
                        person.name(),
                        present -> present != null && isMeant.test(present) ? present.without(ends) : present));
            }
            return steps.thenApply(done -> people);
        });
    }

    private <T> CompletionStage<T> ask(Question<T> question) {
        return CompletableFuture.supplyAsync(() -> askNow(question), threads);
    }

    private <T> T askNow(Question<T> question) {
        try {
            OpenIdClient client = known;
            if (client == null) {
                client = new OpenIdClient(settings);
                known = client;
            }
            return question.ask(client);
        } catch (BadJOSEException e) {
            throw new ApiException(Code.UNAUTHORIZED, "ID token: " + e.getMessage(), e);
        } catch (IOException | GeneralException | JOSEException e) {
            if (!(e instanceof RateLimitReachedException)) { // a new client would reset that limit on reading the keys
                known = null; // the endpoints may have moved
            }
            if (failures.isDue()) {
                LOG.warn("oidcIssuer={} cannot be used: {}", settings.issuer(), e.toString());
            }
            throw new ApiException(
                    Code.UNAVAILABLE, "the provider " + settings.issuer() + " cannot be used: " + e.getMessage(), e);
        }
    }
}
