// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;

/**
 * A {@link SessionStore} that keeps a session, also a clean one, while its connection moves between gateways. Safe for
 * any thread; no method blocks.
 *
 * <p>A claim of a parked client waits a moment for {@link #unpark}, because the moving connection may hold a DISCONNECT
 * or acknowledgements. Then it takes the session over as if the client were connected.
 */
public interface SessionParking {
    /** False during an upgrade from a release without it. */
    boolean canPark();

    /**
     * Ends a claim, but keeps its session, its routes and its will. May be repeated after a failure with category RETRY.
     * Fails with REFUSED, and has no effect, if the claim is fenced.
     *
     * @param last changes to apply first; those of a clean claim apply to an empty state
     * @param seal the digest of the ticket that may continue the session
     * @param patience after this time the connection counts as broken
     */
    CompletionStage<Void> park(Claim claim, List<SessionChange> last, Payload seal, Duration patience);

    /**
     * Continues a parked claim on this node, with a new epoch, and with the will and the expiry that it had. The result
     * has the state of a clean session too, which is then deleted: the caller must have asked for the routes of its
     * filters. It need not wait for them.
     *
     * <p>Fails with REFUSED unless the claim is parked with this seal, so it succeeds once. After a failure with RETRY the
     * claim is still parked, or it ends like that of a broken connection.
     */
    CompletionStage<Claimed> unpark(Claim parked, Payload seal);
}
