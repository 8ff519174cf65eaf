// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import org.apache.rocketmq.mqtt.cs.group.dispatch.GroupDispatcher;

/** Creates the parts in which a named queue differs from a shared subscription, whenever this gateway begins to hold it. */
@FunctionalInterface
public interface QueueFactory {

    record Parts(GroupSession session, GroupRules rules) {}

    /** Called on the event loop of the queue. The holder starts the session. */
    Parts create(GroupName name, GroupServices loop, GroupSession.Listener listener, GroupDispatcher dispatcher);
}
