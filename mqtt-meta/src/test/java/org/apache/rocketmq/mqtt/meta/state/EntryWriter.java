// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;

/** Applies entries with one command each to a state. The test sets the clock. */
public final class EntryWriter {

    private final MetaState state;
    private long index;

    /** The time of the next entries. */
    public long now = 1_000;

    public EntryWriter(MetaState state) {
        this.state = state;
        index = state.appliedIndex();
    }

    public Result apply(String sender, Command command) {
        index++;
        return state.apply(1, index, new Entry(now, sender, index, List.of(command)))
                .results()
                .get(0);
    }

    void setClockLag(long millis) {
        index++;
        state.apply(1, index, new Entry(now, "leader", index, List.of(new Command.SetClockLag(millis))));
    }

    /** The sender has the name of the joined node. */
    public void join(String node, long incarnation) {
        expectDone(apply(node, new Command.JoinNode(node, incarnation, node + ":1", null)));
    }

    /** Joins like a gateway of this release. */
    void joinWithFeatures(String node, long incarnation) {
        expectDone(apply(
                node, new Command.JoinNode(node, incarnation, node + ":1", null, Set.of(Feature.SENT_AHEAD.name()))));
    }

    /** Claims a client like a gateway that does not know MQTT 5.0. */
    public SessionStore.Claimed claim(String node, String client, boolean clean, @Nullable Will will) {
        return claim(new Command.ClaimSession(new ClientId(client), node, clean, will, Map.of(), null));
    }

    /** @param expirySeconds as in {@link SessionStore.ClaimRequest} */
    public SessionStore.Claimed claim(
            String node, String client, boolean cleanStart, long expirySeconds, @Nullable Will will) {
        return claim(new Command.ClaimSession(new ClientId(client), node, cleanStart, will, Map.of(), expirySeconds));
    }

    private SessionStore.Claimed claim(Command.ClaimSession command) {
        Result result = apply(command.node(), command);
        if (result instanceof Result.Claimed claimed) {
            return claimed.outcome();
        }
        throw new AssertionError(command + ": " + result);
    }

    public void done(String sender, Command command) {
        expectDone(apply(sender, command));
    }

    private static void expectDone(Result result) {
        if (!result.equals(Result.DONE)) {
            throw new AssertionError(result.toString());
        }
    }
}
