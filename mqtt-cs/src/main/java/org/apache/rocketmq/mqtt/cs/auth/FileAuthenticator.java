// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.file.WatchedFiles;
import org.apache.rocketmq.mqtt.common.internal.access.FileLogins;
import org.apache.rocketmq.mqtt.common.internal.access.LoginAttempt;
import org.apache.rocketmq.mqtt.common.internal.access.LoginCheck;
import org.apache.rocketmq.mqtt.common.internal.access.QueuingAuthenticator;
import org.apache.rocketmq.mqtt.common.internal.access.UserNames;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.cs.Hmac;
import org.apache.rocketmq.mqtt.cs.auth.UserLookup.Found;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates the users that {@link UserLookup} finds by their passwords, and abstains for other users. Reloads the file when it changes.
 * Other threads hash the passwords. Correct passwords are cached, so that many clients can reconnect at once. Equal
 * passwords of one user that arrive at the same time are hashed once. Supports SCRAM-SHA-256. Thread-safe.
 */
public final class FileAuthenticator implements QueuingAuthenticator, LoginCheck, UserNames, AutoCloseable {

    private static final Duration CACHED_FOR = Duration.ofMinutes(10);
    private static final int MAX_CACHED = 100_000;
    private static final int NONCE_BYTES = 18;

    private final boolean last;
    private final WatchedFiles<Users> users;
    private final StoredUsers stored;
    private final UserLookup lookup;
    private final Scheduler.RepeatingTask checks;
    private final VerifierPool<Boolean> pool;
    private final Fingerprints fingerprints;
    private final Cache<String, Boolean> correctPasswords;
    private final Counter hits;
    private final RandomGenerator random;
    /** Unknown users always get the same salt, like known ones. */
    private final Hmac scramDecoys;

    /**
     * @param file in the format of {@link Users}
     * @param clusterSecret makes all gateways answer in the same way to unknown users; empty if there is only one
     */
    public record Settings(Path file, int threads, String clusterSecret) {
        /** Omits the secret. */
        @Override
        public String toString() {
            return "Settings[file=" + file + ", threads=" + threads + "]";
        }
    }

    /**
     * @param last whether no other authenticator follows. Then an unknown user takes as long as a wrong password, so that
     *     a client cannot find out which users exist.
     * @throws org.apache.rocketmq.mqtt.common.runtime.GatewayException FATAL if the file cannot be read or is not valid
     */
    public FileAuthenticator(
            Host host, Settings settings, StoredUsers stored, boolean last, Scheduler scheduler, Meters meters) {
        this.fingerprints = new Fingerprints(host);
        this.random = host.secrets();
        this.stored = stored;
        this.last = last;
        this.users = WatchedFiles.open(
                settings.file(),
                content -> Users.of(settings.file(), content, new FileLogins(stored.tenants()::exists)),
                meters.counter("mqtt_auth_file_reloads", "file", "users", "result", "good"),
                meters.counter("mqtt_auth_file_reloads", "file", "users", "result", "bad"));
        this.lookup = new UserLookup(host, users::current, stored);
        this.checks = scheduler.every(WatchedFiles.CHECK_INTERVAL.toMillis(), this::check);
        this.pool = new VerifierPool<>(
                host, "password", VerifierPool.Order.NEWEST_FIRST, VerifierPool.Limits.of(settings.threads()), meters);
        this.correctPasswords = Caffeine.newBuilder()
                .expireAfterWrite(CACHED_FOR)
                .maximumSize(MAX_CACHED)
                .ticker(host::nanos)
                .executor(Runnable::run)
                .build();
        this.hits = meters.counter("mqtt_auth_password_cache_hits");
        byte[] secret = settings.clusterSecret().isEmpty()
                ? randomBytes(32)
                : settings.clusterSecret().getBytes(StandardCharsets.UTF_8);
        byte[] purpose = "SCRAM for unknown users".getBytes(StandardCharsets.UTF_8);
        this.scramDecoys = new Hmac("HmacSHA256", new Hmac("HmacSHA256", secret).of(purpose));
    }

    private synchronized void check() {
        Users before = users.current();
        if (users.reloadIfChanged()) {
            lookup.fileChanged(before);
        }
    }

    Users usersOfFile() {
        return users.current();
    }

    /** A later authenticator may know the name in the entrance's tenant. Without one, operators learn of the wrong tenant. */
    private CompletionStage<Optional<Found>> find(Credentials credentials, String name) {
        return lookup.find(credentials.tenant(), name)
                .thenApply(user -> last || UserLookup.fits(user, credentials.tenant()) ? user : Optional.empty());
    }

    @Override
    public CompletionStage<Standing> standingOf(Authorizer.Person person) {
        return lookup.standingOf(person);
    }

    @Override
    public CompletionStage<Optional<String>> findUser(Tenant tenant, String name) {
        return lookup.find(tenant, name)
                .thenApply(found -> found.map(Found::login)
                        .filter(login -> login.tenant().equals(tenant))
                        .map(Accepted::user));
    }

    @Override
    public CompletionStage<Verdict> authenticate(Credentials credentials, LoginAttempt attempt) {
        String name = credentials.username();
        if (name == null) {
            return CompletableFuture.completedStage(new Abstained());
        }
        return find(credentials, name)
                .thenCompose(entry -> decide(name, credentials.password(), entry.orElse(null), attempt));
    }

    private CompletionStage<Verdict> decide(
            String name, @Nullable Payload password, @Nullable Found entry, LoginAttempt attempt) {
        if (password == null || password.isEmpty()) {
            return CompletableFuture.completedStage(
                    entry == null ? new Abstained() : RefusalReason.WRONG_PASSWORD.verdict());
        } else if (entry != null) {
            return verify(name, password, entry.hash(), attempt)
                    .thenApply(correct -> correct ? entry.login() : RefusalReason.WRONG_PASSWORD.verdict());
        } else if (last) { // the result is not cached, because a fast answer would show that the decoy matched
            String key = fingerprints.of(password, name);
            PasswordHash decoy =
                    stored.sample().stream().findFirst().orElse(users.current().decoy());
            return pool.submit(attempt, key, decoy.memoryBytes(), () -> decoy.matches(password.bytes()))
                    .thenApply(_ -> new Abstained());
        } else {
            return CompletableFuture.completedStage(new Abstained());
        }
    }

    private CompletionStage<Boolean> verify(String name, Payload password, PasswordHash hash, LoginAttempt attempt) {
        String key = fingerprints.of(password, name, hash.text());
        if (correctPasswords.getIfPresent(key) != null) {
            hits.increment();
            return CompletableFuture.completedStage(true);
        }
        return pool.submit(attempt, key, hash.memoryBytes(), () -> {
            boolean correct = hash.matches(password.bytes());
            if (correct) {
                correctPasswords.put(key, true);
            }
            return correct;
        });
    }

    /** Supports SCRAM-SHA-256 even if no user has a hash for it, so that clients cannot find out. */
    @Override
    public @Nullable Exchange begin(String method, Credentials credentials, LoginAttempt attempt) {
        return method.equals(ScramExchange.METHOD)
                ? new ScramExchange(
                        user -> find(credentials, user)
                                .thenApply(entry -> scramUser(lookup.qualify(credentials.tenant(), user), entry)),
                        Base64.getEncoder().encodeToString(randomBytes(NONCE_BYTES)),
                        credentials)
                : null;
    }

    private ScramExchange.User scramUser(String name, Optional<Found> entry) {
        ScramKeys decoy = stored.sample().stream()
                .flatMap(hash -> Stream.ofNullable(hash.scram()))
                .findFirst()
                .orElse(users.current().scramDecoy())
                .decoy(scramDecoys, name); // also for known users: takes the same time
        return new ScramExchange.User(
                entry.map(known -> known.hash().scram()).orElse(decoy),
                entry.map(Found::login).orElse(new Accepted("")));
    }

    private byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Override
    public void close() {
        checks.stop();
        pool.close();
    }
}
