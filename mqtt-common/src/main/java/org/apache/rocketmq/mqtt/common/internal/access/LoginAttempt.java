// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/** A client that waits for the check of its password or token, as the queue of these checks sees it. Thread-safe. */
public interface LoginAttempt {

    /** For callers that know only the public interface, such as plug-ins. */
    LoginAttempt UNKNOWN = new LoginAttempt() {};

    /** A connected client renews its credentials. A refusal would end its connection. */
    LoginAttempt RENEWAL = new LoginAttempt() {};

    /** The session that the connection will take over; null if connections with one id can exist together. */
    default @Nullable ClientId session() {
        return null;
    }

    /** The tenant that the client names before its login. Tenants share the checks equally. */
    default Tenant tenant() {
        return Tenant.DEFAULT;
    }

    /** The approximate memory that the client's request holds, in bytes. */
    default int weight() {
        return 1_024;
    }

    /** Whether too many logins from the client's address have failed by now. */
    default boolean isBanned() {
        return false;
    }

    /** @param withdraw to be run if the client leaves or is refused before {@link #stopWaiting} */
    default void startWaiting(Runnable withdraw) {}

    default void stopWaiting() {}
}
