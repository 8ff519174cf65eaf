// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.capability;

import java.util.List;
import org.slf4j.event.Level;

/**
 * A difference between a broker and what the gateway requires.
 *
 * @param key the setting in {@code broker.conf}, or {@link #VERSION} or {@link #ACCESS}
 * @param expected the value to set, or a description if it is not a setting
 * @param meaning the effect on devices; ends the sentence in {@link #text}
 */
public record Finding(
        BrokerFacts.Server server, String key, String found, String expected, Severity severity, String meaning) {

    public static final String VERSION = "version";
    public static final String ACCESS = "access";

    /** The setting has a finding only if it names tiered storage. */
    public static final String TIERED_STORAGE = "messageStorePlugIn";

    /** The setting of the gateway, not of a broker. */
    private static final String WAIT_FOR_SLAVE = "waitForSlave";

    /** The setting for which {@link #text} adds a hint: it must not be changed without further steps. */
    static final String LIGHT_QUEUES = "enableLmq";

    /** Off by default. That only costs some work, while other advice is about messages that may not arrive. */
    static final String PROPERTY_FILTER = "enablePropertyFilter";

    /** Ordered from the most to the least severe. */
    public enum Severity {
        /** The broker cannot deliver messages to devices. */
        NO_LIGHT_QUEUES,
        /** The broker may lose or hold back messages of devices. */
        LOSES,
        /** The broker works, with a limit or at a cost. */
        ADVICE
    }

    /** The gateway waits for a slave of this master, and none stores its messages. */
    public static Finding noSlave(BrokerFacts.Server master) {
        return new Finding(
                master,
                WAIT_FOR_SLAVE,
                "true",
                "a slave that follows this master, or false in the gateway's settings",
                Severity.LOSES,
                "messages that this broker stores are not acknowledged");
    }

    public static boolean allowDelivery(List<Finding> findings) {
        return findings.stream().noneMatch(finding -> finding.severity() == Severity.NO_LIGHT_QUEUES);
    }

    /** Whether the broker runs a release that has light queues, but loses their messages. */
    public boolean isOfLosingRelease() {
        return VERSION.equals(key) && severity == Severity.LOSES;
    }

    /** How the log and the status page show this finding. */
    public Level level() {
        if (severity != Severity.ADVICE) {
            return Level.ERROR;
        }
        return PROPERTY_FILTER.equals(key) ? Level.INFO : Level.WARN;
    }

    /**
     * One line for the operator. If light queues are off, it names the command that prints how to enable them: a simple
     * restart would make the broker forget the offsets of its consumer groups.
     */
    public String text() {
        String steps = LIGHT_QUEUES.equals(key)
                ? "; bin/mqtt.sh check prints how to change it so that consumer groups keep their positions"
                : "";
        return "broker=" + server + " " + key + "=" + found + " (expected: " + expected + "): " + meaning + steps;
    }

    @Override
    public String toString() {
        return text();
    }
}
