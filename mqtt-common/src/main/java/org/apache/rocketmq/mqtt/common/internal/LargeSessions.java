// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.Collection;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/** A {@link org.apache.rocketmq.mqtt.common.port.SessionStore} that reads and writes large sessions in parts. */
public interface LargeSessions {

    /** False during an upgrade from a release that stores each session as a whole. */
    boolean storesParts();

    /** Whether a clean session with these filters keeps their routes after {@link SessionParking#unpark}. */
    boolean keepsRoutes(Collection<TopicFilter> filters);
}
