// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.util.List;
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
        return new DeviceSettings(
                subscriptions,
                new ReplaySettings(
                        checked.get(DeviceKeys.MAX_REPLAYS),
                        checked.get(DeviceKeys.REPLAY_RATE),
                        checked.get(DeviceKeys.REPLAY_SHARE),
                        0),
                new Timetable.Quota(checked.get(DeviceKeys.MAX_DELAYED), checked.get(DeviceKeys.MAX_DELAYED_OF_CLIENT)),
                new ReceiptDesk.Settings(
                        checked.get(EventKeys.CLIENT_EVENTS_TOPIC),
                        checked.get(DeviceKeys.RECEIPT_TIMEOUT),
                        checked.get(DeviceKeys.MAX_AWAITED_RECEIPTS)),
                backlogs);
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
}
