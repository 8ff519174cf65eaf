// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Which masters this gateway reaches. Any thread; never blocks. */
public interface BrokerProbe {

    /** The names of the brokers with a master that has stopped answering this gateway, sorted. */
    List<String> unreached();

    /** The addresses of the other masters, by the names of their brokers. */
    Map<String, String> reached();

    /** Sends each master a request, so that a silent one becomes {@linkplain #unreached unreached} also while no client needs it. */
    void ping();

    /**
     * While this is set, messages do not wait for the return of a broker. They fail if no master answers, or if only a silent
     * master can tell whether it has stored them. Setting it closes the connections for sends to silent masters.
     */
    void giveUpMessages(boolean isWanted);

    /** Whether a server answers a request that is sent now. Completes within a few seconds, and never fails. */
    CompletionStage<Boolean> answers(String address);
}
