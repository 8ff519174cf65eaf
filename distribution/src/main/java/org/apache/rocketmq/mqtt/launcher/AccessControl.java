// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.file.WatchedFiles;
import org.apache.rocketmq.mqtt.common.internal.access.AccessCopy;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.FileLogins;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.cs.access.RuleAuthorizer;
import org.apache.rocketmq.mqtt.cs.auth.AnonymousAuthenticator;
import org.apache.rocketmq.mqtt.cs.auth.AuthenticatorChain;
import org.apache.rocketmq.mqtt.cs.auth.FileAuthenticator;
import org.apache.rocketmq.mqtt.cs.auth.HmacAuthenticator;
import org.apache.rocketmq.mqtt.cs.auth.HttpAuthenticator;
import org.apache.rocketmq.mqtt.cs.auth.JwtAuthenticator;
import org.apache.rocketmq.mqtt.cs.auth.StoredUsers;
import org.apache.rocketmq.mqtt.cs.auth.X509Authenticator;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings.Method;
import org.apache.rocketmq.mqtt.launcher.config.AclChoice;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.StartException;

/** Creates the configured authenticators and the configured authorizer. */
final class AccessControl {

    private AccessControl() {}

    /** Returns when all followers of the feed have their rows. @throws StartException if the metadata does not answer */
    static void load(AccessFeed feed, Settings settings, Host host) {
        RemovalsAtStart.ofGateway(settings.metadata(), feed.store(), host);
        Launch.step("users, rules and tokens");
        long deadline = host.nanos() + settings.metadata().patience().toNanos();
        while (true) {
            try {
                host.join(feed.catchUp());
                return;
            } catch (CompletionException e) {
                if (host.nanos() - deadline > 0) {
                    throw StartException.unreachable("users, rules and tokens cannot be read: " + e.getCause(), e);
                }
                Launch.pause(host, Duration.ofMillis(AccessFeed.CHECK_MILLIS));
            }
        }
    }

    /** An absolute path; empty without {@code auth=file}. */
    static String usersFile(AccessSettings access) {
        for (Method method : access.methods()) {
            if (method instanceof AccessSettings.Users users) {
                return users.settings().file().toAbsolutePath().toString();
            }
        }
        return "";
    }

    /** The caller closes the chain. @throws ConfigurationException if a class of the user cannot be used */
    static AuthenticatorChain authenticators(
            AccessSettings access,
            AccessFeed feed,
            Tenants tenants,
            Consumer<Predicate<String>> onUsersChanged,
            Meters meters,
            Host host) {
        StoredUsers stored = StoredUsers.of(feed, tenants, onUsersChanged);
        AuthenticatorChain chain = new AuthenticatorChain(host, meters, feed::whenCurrent);
        // reads changed files of the authenticators, which may block
        ThreadScheduler scheduler = chain.own(host.newScheduler("mqtt-auth-files"));
        try {
            for (int i = 0; i < access.methods().size(); i++) {
                add(access.methods(), i, stored, chain, scheduler, meters, host);
            }
            return chain;
        } catch (RuntimeException e) {
            chain.close();
            throw e;
        }
    }

    private static void add(
            List<Method> methods,
            int index,
            StoredUsers stored,
            AuthenticatorChain chain,
            Scheduler scheduler,
            Meters meters,
            Host host) {
        Method method = methods.get(index);
        boolean isLast = index == methods.size() - 1;
        switch (method) {
            case AccessSettings.Hmac hmac ->
                chain.then("hmac", new HmacAuthenticator(hmac.username(), hmac.secretKey()), true);
            case AccessSettings.Users users ->
                chain.then(
                        "file", new FileAuthenticator(host, users.settings(), stored, isLast, scheduler, meters), true);
            case AccessSettings.Jwt jwt ->
                chain.then("jwt", new JwtAuthenticator(host, jwt.settings(), scheduler, meters), true);
            case AccessSettings.Certificate certificate ->
                chain.then(
                        "x509",
                        new X509Authenticator(certificate.name(), certificate.as(), certificate.tenantPart(), host),
                        false);
            case AccessSettings.Http http ->
                chain.then("http", new HttpAuthenticator(host, http.settings(), meters), true);
            case AccessSettings.Own own -> chain.then("plugin", Plugin.load(own, Authenticator.class), false);
            case AccessSettings.Anonymous _ ->
                chain.then("anonymous", forGuests(new AnonymousAuthenticator(), methods), false);
            case AccessSettings.LocalAnonymous _ ->
                chain.then("anonymous", forGuests(AccessControl::acceptLocal, methods), false);
        }
    }

    /** Where others must log in, guests stay in the default tenant: the rules that limit them apply only there. */
    private static Authenticator forGuests(Authenticator anonymous, List<Method> methods) {
        return methods.size() == 1
                ? anonymous
                : client -> anonymous.authenticate(new Authenticator.Credentials(
                        client.client(),
                        client.username(),
                        client.password(),
                        client.remoteAddress(),
                        client.certificate()));
    }

    private static CompletionStage<Authenticator.Verdict> acceptLocal(Authenticator.Credentials client) {
        InetAddress address = Network.addressOf(client.remoteAddress());
        return CompletableFuture.completedStage(
                address != null && address.isLoopbackAddress()
                        ? new Authenticator.Accepted("").in(client.tenant())
                        : new Authenticator.Abstained());
    }

    /**
     * The caller closes the authorizer, if it can be closed.
     *
     * @param skipsSlash whether {@code /a} and {@code a} share a RocketMQ topic
     * @param scheduler checks regularly whether the file of rules has changed
     * @throws ConfigurationException if a class of the user cannot be used
     * @throws GatewayException FATAL, if the rules have a fault
     */
    static Authorizer authorizer(
            AclChoice acl,
            boolean skipsSlash,
            AccessFeed feed,
            Tenants tenants,
            Scheduler scheduler,
            Meters meters,
            Host host) {
        if (acl.own().isPresent()) {
            return Plugin.load(acl.own().get(), Authorizer.class);
        }

        RuleAuthorizer rules = RuleAuthorizer.open(
                acl.file().orElse(null),
                acl.otherwise(),
                new FileLogins(tenants::exists),
                skipsSlash,
                host::millis,
                meters);
        Scheduler.RepeatingTask _ = scheduler.every(
                WatchedFiles.CHECK_INTERVAL.toMillis(), rules::reloadIfChanged); // ends with the scheduler
        AccessCopy unusedCopy = AccessCopy.of(feed, AccessStore.RULES, rows -> rules.useRows(rows.values()));
        return rules;
    }
}
