// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.util.ArrayList;
import java.util.List;

/** The values of one figure over the time of a run. Belongs to the thread of the scenario. */
record Series(String name, List<Point> points) {
    record Point(double seconds, double value) {}

    Series(String name) {
        this(name, new ArrayList<>());
    }

    void add(double seconds, double value) {
        points.add(new Point(seconds, value));
    }

    List<Double> between(double fromSeconds, double toSeconds) {
        return points.stream()
                .filter(point -> point.seconds >= fromSeconds && point.seconds <= toSeconds)
                .map(Point::value)
                .toList();
    }
}
