// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.util.Locale;

/** What the devices of a fleet do. Times are the mean seconds between two events of one device. */
enum DeviceType {
    /** Has a slow link that breaks, and gets the firmware. */
    CAR(1, 120, 300, 900),
    /** Wakes, reports, takes its commands and sends DISCONNECT. */
    METER(1, 300, 600, 0),
    /** Has a fast link that breaks. */
    TERMINAL(2, 60, 60, 900),
    /** Has a clean session, and its serial number as the first level. */
    PLUG(1, 300, 150, 0),
    /** Has thousands of subscriptions. */
    HUB(1, 10, 0.2, 0);

    final int qos;
    final double reportSeconds;
    final double commandSeconds;

    /** 0: the link never breaks. */
    final double breakSeconds;

    DeviceType(int qos, double reportSeconds, double commandSeconds, double breakSeconds) {
        this.qos = qos;
        this.reportSeconds = reportSeconds;
        this.commandSeconds = commandSeconds;
        this.breakSeconds = breakSeconds;
    }

    /** Cars have the odd numbers. So their downloads have an event loop of their own, and add nothing to the times of others. */
    static DeviceType of(int number) {
        if (number == 0) {
            return HUB;
        }
        return switch (number % 20) {
            case 0, 2, 4, 6, 8, 10 -> METER;
            case 12, 14, 16 -> PLUG;
            case 18 -> TERMINAL;
            default -> CAR;
        };
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    String clientId(int number) {
        return this == PLUG ? "SN" + (10_000_000 + number) : label() + "-" + number;
    }

    String topic(String clientId, String rest) {
        return (this == PLUG ? "" : label() + "/") + clientId + "/" + rest;
    }
}
