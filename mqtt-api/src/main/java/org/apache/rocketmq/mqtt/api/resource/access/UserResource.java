// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.AccessBarrier;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.api.report.AccessSource.Users;
import org.apache.rocketmq.mqtt.api.resource.access.UserBatch.RefusedUser;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.access.StoredUser;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/** The users of {@code auth=file}. Changes go to the metadata. Owns the threads {@code mqtt-api-users}. */
public final class UserResource {
    private static final int MAX_PASSWORD = 1_024;

    /** In one import. Hashing them takes seconds. */
    private static final int MAX_PASSWORDS = 100;

    private static final int MAX_WAITING = 1_000;

    private final AccessSource source;
    private final AccessStore store;
    private final AccessBarrier barrier;
    private final Tenants tenants;
    private final UserList list;

    /** They hash passwords and read the file, and end when they are idle. */
    private final Executor threads;

    record UserRequest(@Nullable String password, @Nullable Boolean scram) {}

    record ChangedUser(String name, boolean existed, List<Unreached> unreached) {}

    record NewUser(
            @Nullable String name,
            @Nullable String hash,
            @Nullable String password) {}

    /** @param revision rows that were written after it are not overwritten; null: that at the begin of the request */
    record UserImport(
            @Nullable List<NewUser> users,
            @Nullable Boolean overwrite,
            @Nullable Boolean dryRun,
            @Nullable Long revision) {}

    record ImportedUsers(
            long added,
            long changed,
            long unchanged,
            List<RefusedUser> refused,
            List<RefusedUser> skipped,
            long revision,
            List<Unreached> unreached) {}

    public UserResource(
            AccessSource source, AccessStore store, AccessBarrier barrier, Tenants tenants, GatewayCalls calls) {
        threads = calls.host().newPool("mqtt-api-users", 2, MAX_WAITING);
        this.source = source;
        this.store = store;
        this.barrier = barrier;
        this.tenants = tenants;
        list = new UserList(store, () -> users().names(), calls);
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/users", Role.ADMIN, this::list),
                Route.post("/users/import", Role.ADMIN, this::importAll),
                Route.put("/users/{name}", Role.ADMIN, this::put),
                Route.delete("/users/{name}", Role.ADMIN, this::delete));
    }

    private Users users() {
        Users users = source.users();
        if (users == null) {
            throw ApiException.conflict("this gateway has no users with passwords, because auth="
                    + String.join(",", source.authentication())
                    + ". In conf/service.conf, set auth=file or add file to that list, and set usersFile=none"
                    + " unless you have a file of users. Then restart the gateway");
        }
        return users;
    }

    private CompletionStage<UserList.UserPage> list(Request request) {
        var _ = users();
        return list.page(request.query("prefix", ""), request.query("after", ""), request.limit());
    }

    private static String checked(String field, @Nullable String text, int longest) {
        if (text == null || text.isEmpty() || text.length() > longest) {
            throw ApiException.invalid(field, (text == null ? 0 : text.length()) + " characters", "1 to " + longest);
        }
        return text;
    }

    /** @param next gets the stored rows by name */
    private <T> CompletionStage<T> withStored(List<String> names, Function<Map<String, Row>, CompletionStage<T>> next) {
        return store.find(AccessStore.USERS, names)
                .thenApply(
                        rows -> rows.stream().collect(Collectors.toMap(Row::name, row -> row, (first, same) -> first)))
                .thenComposeAsync(next, threads);
    }

    private static boolean isUser(@Nullable Row stored) {
        return stored != null && !stored.value().equals(AccessStore.REVOKED);
    }

    private static @Nullable String hashIn(@Nullable Row stored) {
        return stored == null ? null : StoredUser.parse(stored.value()).hash();
    }

    /** @param again starts over, if another request has changed one of the users meanwhile */
    private <T> CompletionStage<T> setHashes(
            List<Edit> edits, Function<List<Unreached>, T> answer, Supplier<CompletionStage<T>> again) {
        CompletionStage<Boolean> written = store.write(AccessStore.USERS, edits);
        return written.thenCompose(isDone -> isDone ? barrier.after(written).thenApply(answer) : again.get());
    }

    private boolean exists(String name, @Nullable Row stored) {
        return stored == null ? users().names().contains(name) : isUser(stored);
    }

    /** A login finds the common list first, so a user {@code TENANT:USER} there would hide that of the tenant. So would one in the tenant itself. */
    private void refuseIfHiding(String name, @Nullable Row stored) {
        Tenant tenant = tenants.ofTypedLogin(name);
        if (tenant != null && !exists(name, stored)) {
            throw ApiException.conflict("the name " + name + " is the login of a user of the tenant " + tenant
                    + ". Add that user with: mqttctl --tenant " + tenant + " users add "
                    + Tenant.local(name).substring(tenant.name().length() + 1) + " -");
        }
    }

    private CompletionStage<ChangedUser> write(String name, @Nullable String value, boolean existed) {
        return barrier.after(store.write(AccessStore.USERS, List.of(new Edit(name, value))))
                .thenApply(unreached -> new ChangedUser(name, existed, unreached));
    }

    private CompletionStage<ChangedUser> put(Request request) {
        var _ = users();
        UserRequest wanted = request.body(UserRequest.class);
        String password = checked("password", wanted.password, MAX_PASSWORD);
        String name = checked("name", request.path("name"), AccessStore.MAX_NAME_LENGTH);
        return put(name, password, Boolean.TRUE.equals(wanted.scram));
    }

    private CompletionStage<ChangedUser> put(String name, String password, boolean isForScram) {
        return withStored(List.of(name), stored -> {
            Row row = stored.get(name);
            refuseIfHiding(name, row);
            String hash = Request.parse(
                    "name",
                    name,
                    user -> users().hashOf(Tenant.local(user), password, isForScram, hashIn(row)),
                    "a user name");
            boolean existed = exists(name, row);
            return setHashes(
                    List.of(StoredUser.edit(name, hash, row)),
                    unreached -> new ChangedUser(name, existed, unreached),
                    () -> put(name, password, isForScram));
        });
    }

    private CompletionStage<ChangedUser> delete(Request request) {
        var _ = users();
        String name = checked("name", request.path("name"), AccessStore.MAX_NAME_LENGTH);
        boolean usesFile = request.flag("useFile", false);
        return withStored(List.of(name), stored -> {
            if (usesFile) {
                AccessResource.require(
                        !stored.isEmpty(), "user: " + name, "one that was added or removed through the API");
                return write(name, null, true);
            }
            if (exists(name, stored.get(name))) {
                return write(name, AccessStore.REVOKED, true);
            }
            AccessResource.require(stored.isEmpty(), "user: " + name, "one of /users");
            return list.isInOtherFile(name).thenCompose(isFound -> {
                AccessResource.require(isFound.orElse(true), "user: " + name, "one of /users");
                return write(name, AccessStore.REVOKED, isFound.isPresent());
            });
        });
    }

    private CompletionStage<ImportedUsers> importAll(Request request) {
        var _ = users();
        UserImport wanted = request.body(UserImport.class);
        List<NewUser> all = wanted.users;
        if (all == null || all.size() > AccessStore.MAX_NAMES || all.contains(null)) {
            throw ApiException.invalid(
                    "users",
                    all == null ? "missing" : all.size() + " entries",
                    "at most " + AccessStore.MAX_NAMES + " objects");
        }
        long passwords = all.stream().filter(user -> user.password != null).count();
        if (passwords > MAX_PASSWORDS) {
            throw ApiException.invalid(
                    "users", passwords + " with a password", "at most " + MAX_PASSWORDS + ", or hashes");
        }

        List<String> names = all.stream()
                .flatMap(user -> Stream.ofNullable(user.name))
                .filter(name -> name.length() <= AccessStore.MAX_NAME_LENGTH)
                .toList();
        CompletionStage<Long> begin = wanted.revision == null
                ? store.logAfter(-1).thenApply(AccessStore.Log::latest)
                : CompletableFuture.completedStage(wanted.revision);
        return begin.thenCompose(revision -> withStored(
                names,
                stored -> importAll(
                        all,
                        stored,
                        new UserBatch(
                                store,
                                users()::hashInFile,
                                Boolean.TRUE.equals(wanted.overwrite),
                                Boolean.TRUE.equals(wanted.dryRun),
                                revision))));
    }

    private CompletionStage<ImportedUsers> importAll(List<NewUser> all, Map<String, Row> stored, UserBatch batch) {
        List<RefusedUser> refused = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            NewUser user = all.get(i);
            String existing = user.name != null && batch.exists(user.name, stored.get(user.name)) ? user.name : null;
            try {
                String name = checked("name", user.name, AccessStore.MAX_NAME_LENGTH);
                refuseIfHiding(name, stored.get(name));
                // Hashing is slow, and a dry run needs the hash only to compare it.
                boolean skipsHashing = batch.isDryRun && existing == null && user.hash == null;
                if (!batch.add(i, name, skipsHashing ? "" : hashOf(name, user, stored.get(name)))) {
                    refused.add(new RefusedUser(i, "duplicate user", existing));
                }
            } catch (IllegalArgumentException | ApiException e) {
                refused.add(new RefusedUser(i, String.valueOf(e.getMessage()), existing));
            }
        }
        CompletionStage<UserBatch.Outcome> written = batch.write();
        return barrier.after(written)
                .thenCombine(
                        written,
                        (unreached, done) -> new ImportedUsers(
                                done.added(),
                                done.changed(),
                                done.unchanged(),
                                refused,
                                done.skipped(),
                                batch.revision,
                                unreached));
    }

    private String hashOf(String name, NewUser user, @Nullable Row stored) {
        if (user.hash == null) {
            return users().hashOf(
                            Tenant.local(name),
                            checked("password", user.password, MAX_PASSWORD),
                            false,
                            hashIn(stored));
        }
        if (user.password != null) {
            throw ApiException.invalid("password", "set beside hash", "one of them");
        }
        users().check(Tenant.local(name), user.hash);
        return user.hash;
    }
}
