// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.cs.access.AutoSubscriptions;
import org.apache.rocketmq.mqtt.ds.event.ReceiptDesk;
import org.apache.rocketmq.mqtt.ds.replay.ReplaySettings;

/** Settings of what the gateway offers beyond MQTT. */
public record DeviceSettings(
        AutoSubscriptions autoSubscriptions,
        ReplaySettings replays,
        Timetable.Quota delayed,
        ReceiptDesk.Settings receipts,
        BacklogLimits backlogs) {
    /** For the settings that a plug-in of an earlier release creates. */
    static DeviceSettings defaults() {
        Configuration nothingSet = new Configuration(Map.of(), Map.of(), List.of(), List.of(), List.of());
        return of(AutoSubscriptions.NONE, BacklogLimits.NONE, nothingSet);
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
        BacklogLimits backlogs = new BacklogLimits(
                limits(checked, DeviceKeys.BACKLOG_MAX_AGE, FilterLimits::ofAges),
                limits(checked, DeviceKeys.BACKLOG_MAX_MESSAGES, FilterLimits::ofCounts),
                limits(checked, DeviceKeys.BACKLOG_LATEST_ONLY, FilterLimits::ofFilters),
                limits(checked, DeviceKeys.RETAINED_MAX_AGE, FilterLimits::ofAges));
        return of(subscriptions, backlogs, checked.values());
    }

    private static FilterLimits limits(
            Validation checked, Key<List<String>> key, Function<List<String>, FilterLimits> parser) {
        try {
            return parser.apply(checked.get(key));
        } catch (IllegalArgumentException e) {
            checked.fault(key, String.valueOf(e.getMessage()));
            return FilterLimits.NONE;
        }
    }

    private static DeviceSettings of(AutoSubscriptions subscriptions, BacklogLimits backlogs, Configuration values) {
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
                        values.get(DeviceKeys.MAX_AWAITED_RECEIPTS)),
                backlogs);
    }
}
