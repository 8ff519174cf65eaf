// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.Blocking;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FrontConnection;
import org.apache.rocketmq.mqtt.cs.OpenChannels;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the connections of fronts more time to leave a stopping gateway than its close time-out. */
final class LastStreams {

    private static final Logger LOG = LoggerFactory.getLogger(LastStreams.class);

    private static final long ROUND_MILLIS = 2_000;
    private static final int ROUNDS = 18;
    /** Only in these last rounds can a slow pace cause a hurry. */
    private static final int LATE_ROUNDS = 8;
    /** Kept for a hurry, in case the pace drops. */
    private static final int SPARE_ROUNDS = 3;

    /** Fronts that finish within this time after the close time-out need not hurry. */
    private static final Duration UNHURRIED = Duration.ofMillis((ROUNDS - LATE_ROUNDS - SPARE_ROUNDS) * ROUND_MILLIS);

    /** For the delay of a will and the last acknowledgements. */
    private static final long CLOSE_MILLIS = 3_000;

    /** For all rounds, and for what a stop does after them. */
    private static final Duration END_OF_STOP = Duration.ofSeconds(50);

    private static final Duration LONGEST_EXTENSION = Duration.ofDays(1);

    /** An extension ends after so many rounds in a row in which no stream has left. */
    private static final int IDLE_ROUNDS = 10;

    private LastStreams() {}

    /** Moves that are faster than the other gateways can take them make all clients wait, so they get the time that is left. */
    static Duration extension(Duration stopTimeout, Duration closeTimeout) {
        long seconds = stopTimeout.minus(closeTimeout).minus(END_OF_STOP).toSeconds();
        return Duration.ofSeconds(Math.max(0, Math.min(seconds, LONGEST_EXTENSION.toSeconds())));
    }

    private static Duration extension(ConnectSettings settings) {
        return extension(settings.restarts().stopTimeout(), settings.closeTimeout());
    }

    /** From the start of a stop until fronts have to hurry. */
    static Duration timeToMove(ConnectSettings settings) {
        return settings.closeTimeout().plus(extension(settings)).plus(UNHURRIED);
    }

    /** Comes before the close time-out, so that forwards and direct clients go on meanwhile. */
    static void extendStop(Host host, ConnectSettings settings, OpenChannels connections) {
        IntSupplier streams = () -> (int) connections.all().stream()
                .filter(FrontConnection.class::isInstance)
                .count();
        awaitWhileLeaving(
                streams.getAsInt(),
                () -> remainingAfterRound(host, connections) == 0 ? 0 : streams.getAsInt(),
                extension(settings));
    }

    /** @param round as in {@link #haveLeft} */
    static void awaitWhileLeaving(int streams, IntSupplier round, Duration longest) {
        int remaining = streams;
        int idle = 0;
        for (long left = longest.toMillis() / ROUND_MILLIS; left > 0 && remaining > 0 && idle < IDLE_ROUNDS; left--) {
            int before = remaining;
            remaining = round.getAsInt();
            idle = remaining < before ? 0 : idle + 1;
        }
    }

    /**
     * Blocks while they keep leaving, at the pace of the other gateways, or in a hurry if that is too slow. Closes the
     * rest as a gateway without a front does.
     *
     * @param isParking whether large sessions are on their way to the metadata, which takes several rounds
     */
    static void finish(Host host, OpenChannels streams, Runnable hurry, BooleanSupplier isParking) {

        if (haveLeft(streams.size(), () -> remainingAfterRound(host, streams), hurry, isParking)) {
            return;
        }
        LOG.warn("{} connections of fronts have not moved within closeTimeoutMs, closing them", streams.size());
        streams.all().forEach(stream -> stream.pipeline().fireUserEventTriggered(EndRequest.STOP));
        Blocking.await(host, streams.closed(), Duration.ofMillis(CLOSE_MILLIS));
        host.join(streams.close(any -> true));
    }

    /** @param round waits for the streams, and returns how many remain */
    static boolean haveLeft(int streams, IntSupplier round, Runnable hurry, BooleanSupplier isParking) {
        int remaining = streams;
        boolean isHurried = false;
        for (int roundsLeft = ROUNDS - 1; roundsLeft >= 0 && remaining > 0; roundsLeft--) {
            int before = remaining;
            remaining = round.getAsInt();
            int left = before - remaining;
            if (isHurried && left <= 0 && !isParking.getAsBoolean()) {
                return false;
            }
            // a single round says little: a stall of the broker or the metadata can take most of it
            double pace = (double) (streams - remaining) / (ROUNDS - roundsLeft);
            boolean isLate = roundsLeft <= LATE_ROUNDS && remaining > pace * (roundsLeft - SPARE_ROUNDS);
            if (!isHurried && remaining > 0 && (left <= 0 || isLate)) {
                isHurried = true;
                hurry.run();
            }
        }
        return remaining == 0;
    }

    private static int remainingAfterRound(Host host, OpenChannels streams) {
        return Blocking.await(host, streams.closed(), Duration.ofMillis(ROUND_MILLIS)) ? 0 : streams.size();
    }
}
