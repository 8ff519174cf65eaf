// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/** Carries the end of a lease through RocketMQ, to a gateway that the others do not reach. Any thread; never blocks. */
public interface LeaseNotices {

    /** Stores at each broker that a run of another gateway has ended. Fails if the caller should try again. */
    CompletionStage<Void> send(String node, long run);

    /** @param onEnded gets each run of this gateway that another one reports as ended, also a run of long ago */
    void listen(LongConsumer onEnded);

    /**
     * Looks for the notices for this gateway, which a gateway without subscribers does not read otherwise. To be repeated
     * while the lease is in doubt.
     */
    void startReading();

    /** Whether a broker answers. */
    boolean canArrive();
}
