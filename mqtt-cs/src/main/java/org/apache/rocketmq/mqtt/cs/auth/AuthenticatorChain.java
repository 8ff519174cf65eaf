// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.LoginAttempt;
import org.apache.rocketmq.mqtt.common.internal.access.LoginCheck;
import org.apache.rocketmq.mqtt.common.internal.access.QueuingAuthenticator;
import org.apache.rocketmq.mqtt.common.internal.access.UserNames;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks several authenticators in order; the first that does not abstain decides. If one fails, the client is refused. If
 * all abstain, the client is refused with {@code BAD_CREDENTIALS} if other credentials could have been accepted: if it sent
 * a user name or password, or if an authenticator reads them. Otherwise with {@code NOT_AUTHORIZED}.
 *
 * <p>For AUTH packets, the first authenticator that knows the method decides.
 *
 * <p>Owns its authenticators and closes them, last to first. Thread-safe; each authenticator is called on the thread that
 * completed the previous one.
 */
public final class AuthenticatorChain
        implements Authenticator, QueuingAuthenticator, LoginCheck, UserNames, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AuthenticatorChain.class);

    private final List<Link> links = new ArrayList<>();
    private final List<AutoCloseable> owned = new ArrayList<>();
    private final Host host;
    private final Meters meters;
    private final Supplier<CompletionStage<Void>> ready;
    private boolean readsPassword;

    /** One authenticator. Counts its verdicts, and logs its unexpected exceptions. */
    private static final class Link {

        private final String name;
        private final Authenticator authenticator;
        private final Map<String, Counter> counters;
        private final LogThrottle throttle;

        Link(Host host, String name, Authenticator authenticator, Meters meters) {
            this.throttle = LogThrottle.everyTenSeconds(host::nanos);
            this.name = name;
            this.authenticator = authenticator;
            this.counters = Stream.of("accepted", "bad_credentials", "not_authorized", "abstained", "failed")
                    .collect(Collectors.toMap(
                            result -> result,
                            result -> meters.counter("mqtt_auth", "authenticator", name, "result", result)));
        }

        /** Plug-ins may throw any exception or return null; both count as failures. */
        CompletionStage<Verdict> ask(Credentials credentials, LoginAttempt attempt) {
            return CompletableFuture.completedFuture(credentials)
                    .thenCompose(shown -> QueuingAuthenticator.authenticate(authenticator, shown, attempt))
                    .thenApply(verdict -> Objects.requireNonNull(verdict, "no verdict"))
                    .whenComplete(this::count);
        }

        /** Returns null if the authenticator does not know the method. */
        @Nullable
        Exchange begin(String method, Credentials credentials, LoginAttempt attempt) {
            Exchange exchange;
            try {
                exchange = QueuingAuthenticator.begin(authenticator, method, credentials, attempt);
            } catch (RuntimeException | LinkageError e) { // a plug-in may throw any exception
                exchange = data -> CompletableFuture.failedStage(e);
            }
            return exchange == null ? null : counted(exchange);
        }

        private Exchange counted(Exchange exchange) {
            return data -> CompletableFuture.completedFuture(exchange)
                    .thenCompose(begun -> begun.next(data))
                    .thenApply(step -> {
                        Objects.requireNonNull(step, "no step");
                        if (step instanceof Done done) {
                            Objects.requireNonNull(done.verdict(), "no verdict");
                        }
                        return step;
                    })
                    .whenComplete((step, fault) -> {
                        if (!(step instanceof Continue)) {
                            count(step instanceof Done done ? done.verdict() : null, fault);
                        }
                    });
        }

        /** @param verdict null if there is a fault */
        private void count(@Nullable Verdict verdict, @Nullable Throwable fault) {
            if (authenticator instanceof QueuingAuthenticator
                    && fault != null
                    && Stages.causeOf(fault) instanceof CancellationException) {
                return; // the client has left the queue
            }
            Objects.requireNonNull(counters.get(resultOf(verdict))).increment();
            // the authenticators of the gateway log their GatewayExceptions themselves
            if (fault != null && !(Stages.causeOf(fault) instanceof GatewayException) && throttle.isDue()) {
                LOG.error("authenticator={} failed: clients are refused", name, fault);
            }
        }

        private static String resultOf(@Nullable Verdict verdict) {
            if (verdict instanceof Refused refused) {
                return refused.cause() == Cause.BAD_CREDENTIALS ? "bad_credentials" : "not_authorized";
            }
            return verdict instanceof Accepted ? "accepted" : verdict instanceof Abstained ? "abstained" : "failed";
        }
    }

    /** @param ready each login waits for it, so that no client connects under rules that were replaced long ago */
    public AuthenticatorChain(Host host, Meters meters, Supplier<CompletionStage<Void>> ready) {
        this.host = host;
        this.ready = ready;
        this.meters = meters;
    }

    /**
     * Adds an authenticator, which is asked after the previous ones. Called before the first client connects.
     *
     * @param readsPassword whether it reads the user name and password
     */
    public AuthenticatorChain then(String name, Authenticator authenticator, boolean readsPassword) {
        links.add(new Link(host, name, authenticator, meters));
        if (authenticator instanceof AutoCloseable closeable) {
            owned.add(closeable);
        }
        this.readsPassword |= readsPassword;
        return this;
    }

    /** Adds an object that the authenticators need and that is closed after them. Called before they are added. */
    public <T extends AutoCloseable> T own(T part) {
        owned.add(part);
        return part;
    }

    @Override
    public CompletionStage<Verdict> authenticate(Credentials credentials, LoginAttempt attempt) {
        return ready.get().thenCompose(now -> ask(0, credentials, attempt));
    }

    private CompletionStage<Verdict> ask(int index, Credentials credentials, LoginAttempt attempt) {
        if (index == links.size()) {
            return CompletableFuture.completedStage(allAbstained(credentials));
        }
        return links.get(index)
                .ask(credentials, attempt)
                .thenCompose(verdict -> verdict instanceof Abstained
                        ? ask(index + 1, credentials, attempt)
                        : CompletableFuture.completedStage(verdict));
    }

    @Override
    public @Nullable Exchange begin(String method, Credentials credentials, LoginAttempt attempt) {
        for (Link link : links) {
            Exchange exchange = link.begin(method, credentials, attempt);
            if (exchange != null) {
                return data -> ready.get().thenCompose(now -> exchange.next(data));
            }
        }
        return null;
    }

    private Verdict allAbstained(Credentials credentials) {
        boolean hasCredentials = credentials.username() != null || credentials.password() != null;
        if (hasCredentials) {
            return RefusalReason.UNKNOWN_USER.verdict();
        }
        return (readsPassword ? RefusalReason.NO_CREDENTIALS : RefusalReason.NOT_AUTHORIZED).verdict();
    }

    private Optional<FileAuthenticator> passwords() {
        return links.stream()
                .map(link -> link.authenticator)
                .filter(FileAuthenticator.class::isInstance)
                .map(FileAuthenticator.class::cast)
                .findFirst();
    }

    /** The contents of the file of users that are in use. */
    public Optional<Users> usersOfFile() {
        return passwords().map(FileAuthenticator::usersOfFile);
    }

    @Override
    public CompletionStage<Standing> standingOf(Authorizer.Person person) {
        return passwords()
                .map(users -> users.standingOf(person))
                .orElse(CompletableFuture.completedStage(Standing.VALID));
    }

    @Override
    public CompletionStage<Optional<String>> findUser(Tenant tenant, String name) {
        return passwords().map(UserNames::of).orElse(UserNames.NONE).findUser(tenant, name);
    }

    @Override
    public void close() {
        for (int i = owned.size() - 1; i >= 0; i--) {
            close(owned.get(i));
        }
    }

    private static void close(AutoCloseable part) {
        try {
            part.close();
        } catch (Exception e) { // plug-ins may throw any exception; the others must still be closed
            LOG.warn("{} not closed", part, e);
        }
    }
}
