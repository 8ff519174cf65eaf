// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.access;

import com.google.gson.Gson;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessCopy;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.jspecify.annotations.Nullable;

/** The accounts of people in the metadata, and this gateway's copy of them. Safe for any thread. */
public final class Operators {

    private static final String KIND = "operator";
    private static final Gson GSON = new Gson();

    private final AccessFeed feed;
    private final AccessCopy copy;
    private final InstantSource clock;
    private final Duration signInTime;

    /** @param token the secret, which is not kept */
    public record SignedIn(Caller caller, String token, Instant expiresAt) {}

    /** Makes the next state of an account from the present one; null is no account. May be called several times. */
    @FunctionalInterface
    public interface Change {
        @Nullable
        Operator of(@Nullable Operator present);
    }

    public Operators(AccessFeed feed, InstantSource clock, Duration signInTime) {
        this.feed = feed;
        this.copy = AccessCopy.of(feed, KIND, rows -> {});
        this.clock = clock;
        this.signInTime = signInTime;
    }

    /** Whether the text has the form of a sign-in, valid or not. */
    public static boolean isSignIn(String secret) {
        return SignInSecret.parse(secret) != null;
    }

    /** Returns null unless the secret belongs to a valid sign-in. Does not block. */
    public @Nullable Caller find(String secret) {
        SignInSecret parts = SignInSecret.parse(secret);
        if (parts == null || !feed.isCurrent()) {
            return null;
        }
        Operator account = get(parts.name());
        return account != null && account.signIns().stream().anyMatch(parts.signIn())
                ? new Caller(parts.name(), account.role(), account.via())
                : null;
    }

    /** Whether another gateway may just have made this sign-in, so that only {@link #catchUp} can tell. */
    public boolean isAhead(String secret) {
        SignInSecret parts = SignInSecret.parse(secret);
        return parts != null && feed.isCurrent() && parts.revision() > feed.revision();
    }

    /** Completes when the copy has all changes that were made before this call. */
    public CompletionStage<Void> catchUp() {
        return feed.catchUp();
    }

    public @Nullable Operator get(String name) {
        Row row = copy.rows().get(name);
        return row == null ? null : read(row);
    }

    /** In the order of their names. */
    public Stream<Map.Entry<String, Operator>> all() {
        return copy.rows().values().stream().map(row -> Map.entry(row.name(), read(row)));
    }

    private Operator read(Row row) {
        long now = clock.millis();
        return GSON.fromJson(row.value(), Operator.class).without(each -> each.untilMillis() <= now);
    }

    /** Repeats the change if another one came between, so that a sign-in never brings back a removed account. */
    public CompletionStage<Optional<Operator>> change(String name, Change change) {
        return feed.store().find(KIND, List.of(name)).thenCompose(rows -> {
            Operator next = change.of(rows.isEmpty() ? null : read(rows.get(0)));
            Edit edit = new Edit(
                    name,
                    next == null ? null : GSON.toJson(next),
                    rows.isEmpty() ? Edit.ABSENT : rows.get(0).revision());
            return copy.write(List.of(edit))
                    .thenCompose(isDone -> isDone
                            ? CompletableFuture.completedStage(Optional.ofNullable(next))
                            : change(name, change));
        });
    }

    /** @param admission returns the account to sign in to, or throws */
    public CompletionStage<SignedIn> signIn(String name, @Nullable String providerSession, Change admission) {
        String random = Token.newSecret();
        long now = clock.millis();
        Operator.SignIn added = new Operator.SignIn(Token.hashOf(random), now + signInTime.toMillis(), providerSession);
        return change(
                        name,
                        present -> Objects.requireNonNull(admission.of(present))
                                .without(added::equals)
                                .with(added, now))
                .thenApply(Optional::orElseThrow)
                .thenApply(account -> new SignedIn(
                        new Caller(name, account.role(), account.via()),
                        new SignInSecret(name, feed.revision(), random).text(),
                        Instant.ofEpochMilli(added.untilMillis())));
    }

    /** Does nothing for a token. */
    public CompletionStage<?> signOut(String secret) {
        SignInSecret parts = SignInSecret.parse(secret);
        return parts == null
                ? CompletableFuture.completedStage(null)
                : change(parts.name(), present -> present == null ? null : present.without(parts.signIn()));
    }
}
