// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;

/** The live gateway nodes, including this one, as this node last heard. Safe for any thread; no method blocks. */
public interface Nodes {

    String self();

    /** All nodes with a valid lease, sorted by name. */
    List<Node> living();

    default Optional<Node> find(String name) {
        return living().stream().filter(node -> node.name().equals(name)).findFirst();
    }

    /** Whether all live nodes, including this one, are known to support a feature. Cheap. */
    boolean allSupport(Feature feature);

    /** Whether no other node can consider this one dead. Work that only one node may do requires this. */
    boolean isLeaseSure();

    /**
     * Tells when the lease of this node may have become sure again.
     *
     * @param listener runs on any thread after a renewal, and must not block
     */
    void onRenewal(Runnable listener);

    /**
     * Whether the lease may have ended while this process was suspended, and no renewal has made it sure since. The
     * listeners of {@link #onRenewal} run when this turns false. Cheap.
     */
    boolean isLeaseUnchecked();

    /** Whether this node has stepped back, and closed all clients by ending their lease. Their requests may still be running. */
    boolean isEmptyRun();

    /**
     * Calls back once at the start and after each change of the live nodes, on one thread at a time. Must not block.
     */
    void listen(Runnable changed);

    /** Ends this node's lease at once, after all claims are released. The wills of other claims are due immediately. */
    CompletionStage<Void> leave();

    /**
     * A gateway node.
     *
     * @param name unique name, which stays the same after a restart
     * @param peerAddress address for connections from other nodes, {@code host:port}; empty if there are none
     * @param incarnation identifies one run of the node
     */
    record Node(String name, String peerAddress, long incarnation) {}
}
