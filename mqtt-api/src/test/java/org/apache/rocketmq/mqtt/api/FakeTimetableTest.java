// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.port.TimetableContract;

final class FakeTimetableTest extends TimetableContract {
    @Override
    protected Timetable timetable() {
        return new FakeTimetable();
    }
}
