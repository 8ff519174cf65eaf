// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.jspecify.annotations.Nullable;

/**
 * Finds the connected clients and stored sessions of the whole cluster, for operators. Shared subscriptions also have
 * stored sessions, which are listed only for a prefix that begins with {@code $share/}. Safe for any thread; no method blocks.
 */
public interface ClientDirectory {

    /** Finds a client that is connected or has a stored session. */
    CompletionStage<Optional<Found>> find(ClientId client);

    /**
     * Lists clients in the order of the UTF-8 bytes of their ids.
     *
     * @param after null for the first page, then {@link Page#next} of the previous page
     * @param most maximum number of clients, at least 1
     */
    CompletionStage<Page> list(Selection selection, @Nullable String after, int most);

    /**
     * Which clients to list.
     *
     * @param prefix beginning of the client ids
     * @param state null: connected and absent clients
     * @param node only clients that are connected to this node; null: all
     */
    record Selection(
            String prefix, @Nullable State state, @Nullable String node) {}

    enum State {
        CONNECTED,
        /** The session is stored, and the client is not connected. */
        AWAY
    }

    /**
     * A client.
     *
     * @param epoch epoch of its latest claim, see {@link SessionStore.Claim}
     * @param node node to which it is connected; null if it is not connected
     * @param endedAtMillis when its last connection ended; 0 if it is connected
     * @param expiresAtMillis when its stored session ends; 0 if it is connected
     * @param expirySeconds how long its session is kept, see {@link SessionStore.ClaimRequest}
     */
    record Entry(
            ClientId client,
            long epoch,
            boolean isStored,
            @Nullable String node,
            long endedAtMillis,
            long expiresAtMillis,
            long expirySeconds) {}

    /** @param state stored state of the session; empty if it is not stored */
    record Found(Entry entry, SessionState state) {}

    /** @param next where the next page starts; null on the last page. A page before it may be empty */
    record Page(List<Entry> entries, @Nullable String next) {
        public Page {
            entries = List.copyOf(entries);
        }
    }
}
