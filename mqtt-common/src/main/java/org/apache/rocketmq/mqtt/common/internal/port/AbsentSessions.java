// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;

/** Changes stored sessions without a claim, so that their clients, wills and times of expiry are not affected. Any thread. */
@FunctionalInterface
public interface AbsentSessions {
    /**
     * Applies all changes or none. Needs format 7. After a failure with category RETRY, they may have been applied.
     *
     * @param seen the session from which the changes were derived
     * @param guard a field that each such change alters
     * @return false if the client has had a claim since it was seen, or the field is no longer the same
     */
    CompletionStage<Boolean> change(ClientDirectory.Found seen, SessionField guard, List<SessionChange> changes);
}
