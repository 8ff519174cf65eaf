// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.access;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Banned clients, users and addresses. The metadata stores them as bookmarks, and each gateway has a copy in memory,
 * because every CONNECT needs it. Safe for any thread.
 */
public final class Bans {

    private static final Logger LOG = LoggerFactory.getLogger(Bans.class);
    private static final String PREFIX = "ban/";

    /** The end of a ban without an end. */
    public static final long NEVER = Long.MAX_VALUE;

    private final Bookmarks bookmarks;
    private final LongSupplier clock;
    private volatile Map<Ban, Long> untilMillis = Map.of();
    private volatile Map<Network, Long> networks = Map.of();

    public enum Kind {
        CLIENT,
        USER,
        /** An IP address or a network. */
        ADDRESS;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Who is banned. */
    public record Ban(Kind kind, String who) {

        /** @throws IllegalArgumentException if {@code who} is not valid */
        public Ban {
            if (who.isEmpty()) {
                throw new IllegalArgumentException(kind.text() + ": empty (expected: at least one character)");
            }
            if (kind == Kind.ADDRESS) {
                who = Network.parse(who).toString(); // one spelling for each network
            }
        }

        public String key() {
            return PREFIX + kind.text() + "/" + who;
        }

        private static Ban of(String key) {
            int slash = key.indexOf('/', PREFIX.length());
            return new Ban(
                    Kind.valueOf(key.substring(PREFIX.length(), slash).toUpperCase(Locale.ROOT)),
                    key.substring(slash + 1));
        }
    }

    /** @param clock Unix milliseconds */
    public Bans(Bookmarks bookmarks, LongSupplier clock) {
        this.bookmarks = bookmarks;
        this.clock = clock;
    }

    /** Reads the bans from the metadata. After a failure, the earlier ones stay. Never fails. */
    public CompletionStage<Void> reload() {
        return read().exceptionally(fault -> {
            LOG.warn("bans were not read, earlier ones stay valid: {}", fault.toString());
            return null;
        });
    }

    /** Like {@link #reload}, but reports a failure. */
    public CompletionStage<Void> read() {
        return bookmarks.load(PREFIX).thenAccept(stored -> {
            Map<Ban, Long> read = new HashMap<>();
            stored.forEach((key, until) -> read.put(Ban.of(key), until));
            use(read);
        });
    }

    private void use(Map<Ban, Long> read) {
        Map<Network, Long> addresses = new HashMap<>();
        read.forEach((ban, until) -> {
            if (ban.kind() == Kind.ADDRESS) {
                addresses.put(Network.parse(ban.who()), until);
            }
        });
        networks = Map.copyOf(addresses);
        untilMillis = Map.copyOf(read);
    }

    /** The bans that have not ended, with their ends. */
    public Map<Ban, Long> current() {
        Map<Ban, Long> current = new HashMap<>(untilMillis);
        current.values().removeIf(until -> until <= clock.getAsLong());
        return current;
    }

    /** Adds a ban or changes its end, and deletes those that have ended. */
    public CompletionStage<Void> put(Ban ban, long until) {
        Map<String, Long> changes = new TreeMap<>();
        untilMillis.forEach((other, end) -> {
            if (end <= clock.getAsLong()) {
                changes.put(other.key(), -1L);
            }
        });
        changes.put(ban.key(), until);
        return bookmarks.saveIf(Map.of(), changes).thenCompose(done -> read());
    }

    public CompletionStage<Void> delete(Ban ban) {
        return bookmarks.saveIf(Map.of(), Map.of(ban.key(), -1L)).thenCompose(done -> read());
    }

    boolean isEmpty() {
        return untilMillis.isEmpty();
    }

    boolean hasClient(ClientId client) {
        return isBanned(new Ban(Kind.CLIENT, client.value()));
    }

    boolean hasUser(String user) {
        return !user.isEmpty() && isBanned(new Ban(Kind.USER, user));
    }

    boolean hasAddress(String address) {
        long now = clock.getAsLong();
        for (Map.Entry<Network, Long> each : networks.entrySet()) {
            if (each.getValue() > now && each.getKey().contains(address)) {
                return true;
            }
        }
        return false;
    }

    private boolean isBanned(Ban ban) {
        Long until = untilMillis.get(ban);
        return until != null && until > clock.getAsLong();
    }
}
