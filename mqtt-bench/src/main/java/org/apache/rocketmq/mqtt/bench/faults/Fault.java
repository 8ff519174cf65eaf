// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.Locale;

/**
 * One fault of a schedule.
 *
 * @param number from 1
 * @param atMillis after the beginning of the schedule
 * @param lastsMillis until it is healed; a killed process is then started again
 * @param target a process ("gateway-1", "meta-leader") or links ("gateway-1>meta", "clients>gateway-2")
 * @param delayMillis of slow links, else 0
 * @param bytesPerSecond of slow links, else 0
 */
record Fault(int number, int atMillis, int lastsMillis, Kind kind, String target, int delayMillis, int bytesPerSecond) {

    enum Kind {
        /** {@code kill -9}. */
        KILL,
        /** SIGSTOP, then SIGCONT. */
        PAUSE,
        /** Connections are closed, and new ones, too. */
        CUT,
        /** Nothing passes, and no side is told. */
        SILENCE,
        SLOW,
        /** SIGTERM, as for a new version. */
        STOP;

        /** Whether a process disappears for the others without notice. */
        boolean isLoss() {
            return this != SLOW && this != STOP;
        }

        boolean hitsProcess() {
            return this == KILL || this == PAUSE || this == STOP;
        }
    }

    int endMillis() {
        return atMillis + lastsMillis;
    }

    /** The kind of process that suffers most, for example "meta". Two faults at a time are of two families. */
    String family() {
        return target.substring(target.indexOf('>') + 1).replaceAll("-.*", "");
    }

    /** Whether a topic may change its broker because of it. */
    boolean movesTopics() {
        return family().equals("broker") || family().equals("names");
    }

    /**
     * Whether a gateway continues later. Then it stores what it had received, perhaps after messages that its clients
     * have published elsewhere meanwhile. At QoS 1 and 2, the clients repeat these too.
     */
    boolean suspendsGateway() {
        return kind == Kind.PAUSE && family().equals("gateway");
    }

    /** Whether a gateway may be unable to tell the others of a new subscription in time. */
    boolean hindersSubscriptions() {
        return family().equals("meta") || family().equals("gateway");
    }

    /** For example "kill gateway" or "cut gateway to all of meta". */
    String type() {
        String general = target.replaceAll("-\\d+", "");
        boolean all =
                target.contains(">") && !target.substring(target.indexOf('>')).contains("-");
        return word() + " " + general.replace(">", all ? " to all of " : " to ");
    }

    private String word() {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String toString() {
        String how = kind == Kind.SLOW ? " by " + delayMillis + " ms, " + bytesPerSecond + " B/s" : "";
        return word() + " " + target + how;
    }
}
