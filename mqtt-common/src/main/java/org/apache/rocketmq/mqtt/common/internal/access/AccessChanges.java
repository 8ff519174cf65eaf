// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/** Ends what a change forbids, once it is in force on this gateway. Safe for any thread; does not block. */
public interface AccessChanges {

    void rulesChanged(Tenant tenant);

    /** @param names the users that may have been changed or removed, see {@link LoginCheck} */
    void usersChanged(Predicate<String> names);
}
