// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.List;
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
        STOP,
        /** {@code kill -9} of a master in controller mode, which returns as the slave. */
        FAILOVER(0, 30_000),
        /** The name server takes the write permission of a broker away. */
        READ_ONLY(15_000, 0),
        /** The disk of a broker is filled until it refuses messages. */
        FULL_DISK(20_000, 10_000),
        /** A broker gets a small part of its processor time. */
        STARVE(20_000, 0),
        /** {@code kill -9} of a member, which returns without its data. */
        EMPTY_DISK(0, 15_000),
        /** One restart of a rolling upgrade. */
        UPGRADE,
        /** One restart on the way back to the former release. */
        GO_BACK,
        /** SIGTERM and a new start of gateways behind a front. */
        RESTART,
        /** A gateway behind a front is drained, and then accepts clients again. */
        DRAIN;

        /** Added to the time that it lasts, because brokers and gateways need some seconds to notice it. */
        final int extraMillis;

        /** What the schedule leaves for healing it. */
        private final int healMillis;

        Kind() {
            this(0, 0);
        }

        Kind(int extraMillis, int healMillis) {
            this.extraMillis = extraMillis;
            this.healMillis = healMillis;
        }

        /** Whether a process disappears for the others without notice. */
        boolean isLoss() {
            return switch (this) {
                case KILL, PAUSE, CUT, SILENCE, FAILOVER, EMPTY_DISK -> true;
                case SLOW, STOP, READ_ONLY, FULL_DISK, STARVE, UPGRADE, GO_BACK, RESTART, DRAIN -> false;
            };
        }

        /** Whether it is work of {@link Maintenance}. */
        boolean isMaintenance() {
            return this == RESTART || this == DRAIN;
        }

        boolean changesRelease() {
            return this == UPGRADE || this == GO_BACK;
        }

        private boolean isAlone() {
            return changesRelease() || isMaintenance();
        }

        boolean hitsLinks() {
            return this == CUT || this == SILENCE || this == SLOW;
        }

        /** For example "full-disk". */
        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    Fault numbered(int newNumber) {
        return new Fault(newNumber, atMillis, lastsMillis, kind, target, delayMillis, bytesPerSecond);
    }

    /** Whether MQTT clients must notice nothing but a pause. Behind a front, that includes a gateway's change of release. */
    boolean isPlanned(boolean behindFront) {
        return kind.isMaintenance() || (behindFront && kind.changesRelease() && family().equals("gateway"));
    }

    int endMillis() {
        return atMillis + lastsMillis + kind.healMillis;
    }

    /** Whether a broker may leave a request unanswered. One that only refuses messages answers all requests. */
    boolean failsBroker() {
        return family().equals("broker") && kind != Kind.READ_ONLY && kind != Kind.FULL_DISK;
    }

    /** The kind of process that suffers most, for example "meta". Two faults at a time are of two families. */
    String family() {
        return target.substring(target.indexOf('>') + 1).replaceAll("-.*", "");
    }

    /** It waits while two others, or one of its family, last. Upgrades and planned faults overlap with nothing. */
    boolean waitsFor(List<Fault> lasting) {
        return lasting.size() >= 2
                || lasting.stream()
                        .anyMatch(other -> other.family().equals(family()) || other.kind.isAlone() || kind.isAlone());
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
        return kind.word() + " " + general.replace(">", all ? " to all of " : " to ");
    }

    @Override
    public String toString() {
        String how = kind == Kind.SLOW ? " by " + delayMillis + " ms, " + bytesPerSecond + " B/s" : "";
        return kind.word() + " " + target + how;
    }
}
