// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.Timetable;
import org.apache.rocketmq.mqtt.cs.access.AutoSubscriptions;
import org.apache.rocketmq.mqtt.ds.event.ReceiptDesk;
import org.apache.rocketmq.mqtt.ds.replay.ReplaySettings;

/** Settings of what the gateway offers beyond MQTT. */
public record DeviceSettings(
        AutoSubscriptions autoSubscriptions,
        ReplaySettings replays,
        Timetable.Quota delayed,
        ReceiptDesk.Settings receipts) {
    /** For the settings that a plug-in of an earlier release creates. */
    static DeviceSettings defaults() {
        return of(AutoSubscriptions.NONE, new Values() {
            @Override
            public <T> T get(Key<T> key) {
                return key.syntax().parse(key.fallback()).orElseThrow();
            }
        });
    }

    private interface Values {
        <T> T get(Key<T> key);
    }

    static DeviceSettings of(Validation checked) {
        List<String> filters = checked.get(DeviceKeys.AUTO_SUBSCRIBE);
        AutoSubscriptions subscriptions = AutoSubscriptions.NONE;
        try {
            subscriptions = AutoSubscriptions.parse(filters);
        } catch (IllegalArgumentException e) {
            checked.fault(
                    DeviceKeys.AUTO_SUBSCRIBE,
                    String.join(", ", filters) + ": " + e.getMessage(),
                    "filters such as cmd/%c:2");
        }
        return of(subscriptions, checked::get);
    }

    private static DeviceSettings of(AutoSubscriptions subscriptions, Values values) {
        return new DeviceSettings(
                subscriptions,
                new ReplaySettings(
                        values.get(DeviceKeys.MAX_REPLAYS),
                        values.get(DeviceKeys.REPLAY_RATE),
                        values.get(DeviceKeys.REPLAY_SHARE),
                        0),
                new Timetable.Quota(values.get(DeviceKeys.MAX_DELAYED), values.get(DeviceKeys.MAX_DELAYED_OF_CLIENT)),
                new ReceiptDesk.Settings(
                        values.get(EventKeys.CLIENT_EVENTS_TOPIC),
                        values.get(DeviceKeys.RECEIPT_TIMEOUT),
                        values.get(DeviceKeys.MAX_AWAITED_RECEIPTS)));
    }
}
