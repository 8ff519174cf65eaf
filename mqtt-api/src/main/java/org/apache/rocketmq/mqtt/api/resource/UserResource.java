// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.api.report.AccessSource.Users;
import org.jspecify.annotations.Nullable;

/** The users of {@code auth=file}. A change is sent to all gateways, each of which has its own file. */
public final class UserResource {

    private static final int MAX_PASSWORD = 1_024;

    private final AccessSource source;
    private final Operation<Range, Names> list;
    private final Operation<Change, Done> change;

    record Range(String prefix, String after, int most) {}

    record Names(String gateway, List<String> names) {}

    /** @param hash null: deletes the user */
    record Change(String name, @Nullable String hash) {}

    record Done(boolean existed) {}

    record UserRequest(@Nullable String password, @Nullable Boolean scram) {}

    /** @param missingOn gateways that do not have this user */
    record User(String name, List<String> missingOn) {}

    record UserPage(List<User> items, @Nullable String next, List<Unreached> unreached) {}

    record ChangedUser(String name, boolean existed, List<Unreached> unreached) {}

    public UserResource(AccessSource source, GatewayCalls calls) {
        this.source = source;
        String self = calls.nodes().self();
        list = calls.define(
                "users.list",
                Range.class,
                Names.class,
                range -> CompletableFuture.completedStage(new Names(self, names(range))));
        change = calls.define(
                "users.change", Change.class, Done.class, wanted -> CompletableFuture.completedStage(apply(wanted)));
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/users", Role.ADMIN, this::list),
                Route.put("/users/{name}", Role.ADMIN, this::put),
                Route.delete("/users/{name}", Role.ADMIN, this::delete));
    }

    private Users users() {
        Users users = source.users();
        if (users == null) {
            throw new ApiException(
                    ApiException.Code.CONFLICT,
                    "auth: " + String.join(",", source.authentication())
                            + " (expected: with file, for a file of users)");
        }
        return users;
    }

    private List<String> names(Range range) {
        return users().names().stream()
                .filter(name -> name.startsWith(range.prefix) && name.compareTo(range.after) > 0)
                .sorted()
                .limit(range.most)
                .toList();
    }

    private CompletionStage<UserPage> list(Request request) {
        Users unused = users();
        int limit = request.limit();
        Range range = new Range(
                Objects.requireNonNullElse(request.query("prefix"), ""),
                Objects.requireNonNullElse(request.query("after"), ""),
                limit + 1);
        return list.askAll(range).thenApply(answers -> {
            List<String> all = answers.answers().stream()
                    .flatMap(part -> part.names.stream())
                    .distinct()
                    .sorted()
                    .toList();
            return new UserPage(
                    all.stream()
                            .limit(limit)
                            .map(name -> user(name, answers.answers()))
                            .toList(),
                    all.size() > limit ? all.get(limit - 1) : null,
                    answers.unreached());
        });
    }

    private static User user(String name, List<Names> parts) {
        return new User(
                name,
                parts.stream()
                        .filter(part -> Collections.binarySearch(part.names, name) < 0)
                        .map(Names::gateway)
                        .toList());
    }

    private CompletionStage<ChangedUser> put(Request request) {
        Users users = users();
        UserRequest wanted = request.body(UserRequest.class);
        String password = Objects.requireNonNullElse(wanted.password, "");
        if (password.isEmpty() || password.length() > MAX_PASSWORD) {
            throw ApiException.invalid("password", password.length() + " characters", "1 to " + MAX_PASSWORD);
        }
        String name = request.path("name");
        boolean isForScram = Boolean.TRUE.equals(wanted.scram);
        return everywhere(new Change(
                name, Request.parse("name", name, user -> users.hashOf(user, password, isForScram), "a user name")));
    }

    private CompletionStage<ChangedUser> delete(Request request) {
        return everywhere(new Change(request.path("name"), null)).thenApply(changed -> {
            if (!changed.existed && changed.unreached.isEmpty()) {
                throw new ApiException(
                        ApiException.Code.NOT_FOUND, "user: " + changed.name + " (expected: one of /users)");
            }
            return changed;
        });
    }

    /** Fails, and changes nothing, if this gateway cannot write its file. */
    private CompletionStage<ChangedUser> everywhere(Change wanted) {
        Done here = apply(wanted);
        return change.askOthers(wanted)
                .thenApply(answers -> new ChangedUser(
                        wanted.name,
                        here.existed
                                || (wanted.hash == null
                                        && answers.answers().stream().anyMatch(Done::existed)),
                        answers.unreached()));
    }

    private Done apply(Change wanted) {
        return new Done(wanted.hash == null ? users().delete(wanted.name) : users().put(wanted.name, wanted.hash));
    }
}
