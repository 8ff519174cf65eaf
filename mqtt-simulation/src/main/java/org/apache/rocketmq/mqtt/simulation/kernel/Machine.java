// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Owns an address, two clocks and the processes that read them. All wall clocks agree at the start. */
public final class Machine {
    /** What a correct wall clock shows when a world starts, unless the world is old. */
    public static final long START_MILLIS =
            Instant.parse("2030-01-01T12:00:00Z").toEpochMilli();

    private final World world;
    private final String name;
    private final InetAddress ip;
    private final List<SimProcess> processes = new ArrayList<>();
    private double rate = 1;
    private long rateSince;
    private long nanosAtRateChange;
    private long wallOffset;
    private boolean on = true;

    Machine(World world, String name, InetAddress ip) {
        this.world = world;
        this.name = name;
        this.ip = ip;
        this.nanosAtRateChange = world.drawUptimeNanos(name);
        this.wallOffset = world.startMillis() * 1_000_000 - nanosAtRateChange;
    }

    public World world() {
        return world;
    }

    /** Saturates the processors: see {@link SimProcess#slowDown}. */
    public void slowDown(Duration maxLag, Duration time) {
        processes.forEach(process -> process.slowDown(maxLag, time));
    }

    public String name() {
        return name;
    }

    public InetAddress ip() {
        return ip;
    }

    public InetSocketAddress address(int port) {
        return new InetSocketAddress(ip, port);
    }

    /** The monotonic clock, which has a random origin. */
    public long nanos() {
        return nanosAtRateChange + (long) ((world.nanos() - rateSince) * rate);
    }

    public long millis() {
        return (nanos() + wallOffset) / 1_000_000;
    }

    public void jumpWallClock(Duration distance) {
        wallOffset += distance.toNanos();
    }

    /** With 1.01, both clocks and all timers are one percent fast. */
    public void setClockRate(double newRate) {
        if (!(newRate >= 0.1 && newRate <= 10)) {
            throw new IllegalArgumentException("rate: " + newRate + " (expected: 0.1 to 10)");
        }
        nanosAtRateChange = nanos();
        rateSince = world.nanos();
        rate = newRate;
        processes.forEach(SimProcess::clockChanged);
    }

    /** Also switches the machine on. */
    public SimProcess newProcess(String processName) {
        SimProcess process = new SimProcess(this, processName, name + "/" + processes.size());
        processes.add(process);
        on = true;
        return process;
    }

    /** A machine that is off does not even refuse connections. */
    public boolean isOn() {
        return on;
    }

    void switchOffIfUnused() {
        on = processes.stream().anyMatch(SimProcess::isAlive);
    }

    long worldTimeOf(long nanos) {
        return rateSince + (long) Math.ceil((nanos - nanosAtRateChange) / rate);
    }

    void dispose() {
        processes.forEach(SimProcess::dispose);
    }

    @Override
    public String toString() {
        return name;
    }
}
