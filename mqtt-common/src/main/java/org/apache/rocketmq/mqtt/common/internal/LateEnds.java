// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;

/** A session store in which a client's new node finds the changes that its former node wrote too late. Any thread. */
public interface LateEnds {

    boolean keepsLateEnds();

    /** Empty if the end has not come, or was long ago. Fails with RETRY. */
    CompletionStage<Optional<List<SessionChange>>> findLateEnd(Claim fenced);
}
