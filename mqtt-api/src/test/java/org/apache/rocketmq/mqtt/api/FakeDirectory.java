// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.jspecify.annotations.Nullable;

/** The clients of a cluster in memory. */
final class FakeDirectory implements ClientDirectory {

    /** To be replaced before a gateway is created. */
    BacklogLimits backlogs = BacklogLimits.NONE;
    /** Another part of the metadata that the gateways of a test share. */
    final MemoryAccessStore access = new MemoryAccessStore();

    final FakeQuotas quotas = new FakeQuotas();

    private final TreeMap<String, Found> clients = new TreeMap<>();
    private long epoch;

    synchronized long connect(String client, String gateway, boolean isStored) {
        add(new Entry(new ClientId(client), ++epoch, isStored, gateway, 0, 0, 60), SessionState.EMPTY);
        return epoch;
    }

    /** A stored session that a gateway has, such as that of a group. */
    synchronized void connect(String client, String gateway, SessionState state) {
        add(new Entry(new ClientId(client), ++epoch, true, gateway, 0, 0, 60), state);
    }

    synchronized void store(String client, SessionState state) {
        add(new Entry(new ClientId(client), ++epoch, true, null, 1_000, 61_000, 60), state);
    }

    private void add(Entry entry, SessionState state) {
        clients.put(entry.client().value(), new Found(entry, state));
    }

    synchronized void forget(ClientId client) {
        clients.remove(client.value());
    }

    @Override
    public synchronized CompletionStage<Optional<Found>> find(ClientId client) {
        return CompletableFuture.completedStage(Optional.ofNullable(clients.get(client.value())));
    }

    @Override
    public synchronized CompletionStage<Page> list(Selection selection, @Nullable String after, int most) {
        List<Entry> found = new ArrayList<>();
        for (Found each : clients.tailMap(after == null ? "" : after, false).values()) {
            Entry entry = each.entry();
            boolean isWanted = entry.client().value().startsWith(selection.prefix())
                    && (selection.node() == null || selection.node().equals(entry.node()))
                    && (selection.state() == null || (selection.state() == State.CONNECTED) == (entry.node() != null));
            if (isWanted && found.size() == most) {
                return CompletableFuture.completedStage(
                        new Page(found, found.get(most - 1).client().value()));
            } else if (isWanted) {
                found.add(entry);
            }
        }
        return CompletableFuture.completedStage(new Page(found, null));
    }
}
