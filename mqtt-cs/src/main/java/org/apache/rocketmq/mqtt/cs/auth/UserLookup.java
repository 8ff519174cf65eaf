// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.LoginCheck.Standing;
import org.apache.rocketmq.mqtt.common.internal.access.StoredUser;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the user that a name means at an entrance: one of a tenant, or one of the common list. That list consists of the
 * file and the metadata; a name that the metadata knows, also as revoked, has no effect in the file. Thread-safe.
 */
final class UserLookup {
    private static final Logger LOG = LoggerFactory.getLogger(FileAuthenticator.class);

    private final Supplier<Users> file;
    private final StoredUsers stored;
    private final LogThrottle overridden;

    /** The stamps of the hashes that the file had before, for as long as the check of connections can take. */
    private final Cache<Long, Boolean> replaced;

    /** A user with the verdict for its password. */
    record Found(PasswordHash hash, Accepted login) {
        Found(Tenant tenant, String name, UserEntry entry) {
            this(entry.hash(), new Accepted(name).withStamp(entry.stamp()).in(tenant));
        }
    }

    UserLookup(Host host, Supplier<Users> file, StoredUsers stored) {
        this.file = file;
        this.stored = stored;
        this.overridden = new LogThrottle(host::nanos);
        this.replaced = Caffeine.newBuilder()
                .expireAfterWrite(Duration.ofHours(1))
                .ticker(host::nanos)
                .executor(Runnable::run)
                .build();
    }

    /** Starts a check of a user's connections if the file has lost that user, or has a new hash. */
    void fileChanged(Users before) {
        Set<String> changed = new HashSet<>();
        for (String name : before.names()) {
            PasswordHash former = Objects.requireNonNull(before.find(name));
            PasswordHash present = file.get().find(name);
            if (present == null || !present.text().equals(former.text())) {
                replaced.put(new UserEntry(former, false, 0).stamp(), true);
                changed.add(name);
            }
        }
        if (!changed.isEmpty()) {
            stored.changedInFile(changed);
        }
    }

    /**
     * Tries the users of the entrance's tenant, then the common list, and then the name as {@code TENANT:USER}. One of
     * another tenant than the entrance's is returned only if no other fits.
     */
    CompletionStage<Optional<Found>> find(Tenant entrance, String name) {
        if (Tenant.faultOfLocal(name) != null) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        BinaryOperator<Optional<Found>> better = (first, second) ->
                first.isPresent() && (fits(first, entrance) || !fits(second, entrance)) ? first : second;
        CompletionStage<Optional<Found>> found = ofCommonList(name);
        if (!entrance.isDefault()) {
            found = ofTenant(entrance, name).thenCombine(found, better);
        }
        Tenant prefix = stored.tenants().ofPrefix(name);
        return prefix == null ? found : found.thenCombine(ofTenant(prefix, afterPrefix(name)), better);
    }

    static boolean fits(Optional<Found> user, Tenant entrance) {
        return user.isPresent()
                && (entrance.isDefault() || user.get().login.tenant().equals(entrance));
    }

    /** The same for both ways to name a user of a tenant, whether it exists or not. */
    String qualify(Tenant entrance, String name) {
        Tenant prefix = stored.tenants().ofPrefix(name);
        return prefix == null ? entrance.qualify(name) : prefix.qualify(afterPrefix(name));
    }

    private static String afterPrefix(String name) {
        return name.substring(name.indexOf(':') + 1);
    }

    private CompletionStage<Optional<Found>> ofTenant(Tenant tenant, String name) {
        return row(tenant.qualify(name))
                .thenApply(row -> row.flatMap(UserLookup::entryOf).map(entry -> new Found(tenant, name, entry)));
    }

    private CompletionStage<Optional<Found>> ofCommonList(String name) {
        return row(name).thenApply(row -> {
            Tenant tenant = stored.tenants().assignments().tenantOfUser(name);
            return tenant == null ? Optional.empty() : common(name, row).map(entry -> new Found(tenant, name, entry));
        });
    }

    private CompletionStage<Optional<String>> row(String name) {
        return stored.isEmpty() ? CompletableFuture.completedStage(Optional.empty()) : stored.find(name);
    }

    private Optional<UserEntry> common(String name, Optional<String> row) {
        PasswordHash inFile = file.get().find(name);
        if (row.isEmpty()) {
            return Optional.ofNullable(inFile).map(hash -> new UserEntry(hash, false, 0));
        }
        if (inFile != null && !inFile.text().equals(StoredUser.parse(row.get()).hash()) && overridden.isDue()) {
            LOG.warn(
                    "user={} was changed or removed through the API, so its line in usersFile has no effect (expected: delete the line, or mqttctl users remove NAME --useFile)",
                    name);
        }
        return entryOf(row.get());
    }

    private static Optional<UserEntry> entryOf(String value) {
        StoredUser user = StoredUser.parse(value);
        return value.equals(AccessStore.REVOKED)
                ? Optional.empty()
                : Optional.of(new UserEntry(PasswordHash.parse(user.hash()), true, user.generation()));
    }

    /** A tenant's own user and one that is assigned to it can have the same name. The stamp tells them apart. */
    CompletionStage<Standing> standingOf(Person person) {
        Tenant tenant = person.tenant();
        String name = person.local().user();
        CompletionStage<Standing> inCommonList = stored.find(name).thenApply(row -> {
            if (!tenant.equals(stored.tenants().assignments().tenantOfUser(name))) {
                return Standing.REMOVED;
            }
            if (row.isPresent() || !UserEntry.isFromFile(person.stamp())) {
                return standingOf(person, common(name, row));
            }
            // The gateway that accepted the client may have the password with another salt, so only a hash that this
            // file has replaced ends a connection. A line may be missing by mistake, so it drops no data.
            Standing standing = standingOf(person, common(name, row));
            boolean isOver = standing == Standing.REMOVED
                    || (standing == Standing.CHANGED && replaced.getIfPresent(person.stamp()) != null);
            return isOver ? Standing.CHANGED : Standing.VALID;
        });
        return tenant.isDefault()
                ? inCommonList
                : stored.find(person.user())
                        .thenApply(row -> standingOf(person, row.flatMap(UserLookup::entryOf)))
                        .thenCombine(inCommonList, BinaryOperator.minBy(Comparator.<Standing>naturalOrder()));
    }

    private static Standing standingOf(Person person, Optional<UserEntry> entry) {
        return entry.map(known -> known.standingOf(person.stamp())).orElse(Standing.REMOVED);
    }
}
