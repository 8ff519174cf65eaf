// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** What a {@code MqttOutlet} needs from access control. Event loop only. */
public interface ClientRights {

    /** For an outlet without a session. */
    ClientRights ALL = new ClientRights() {
        @Override
        public boolean mayRepeat(TopicName topic, Qos qos, boolean isReplayed) {
            return true;
        }

        @Override
        public Message withRightToReply(Message message) {
            return message;
        }
    };

    boolean mayRepeat(TopicName topic, Qos qos, boolean isReplayed);

    Message withRightToReply(Message message);
}
