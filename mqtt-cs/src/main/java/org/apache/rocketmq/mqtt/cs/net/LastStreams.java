// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import io.netty.channel.group.ChannelGroup;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deals with the connections of fronts that a stopping gateway still has after its close time-out. */
final class LastStreams {

    private static final Logger LOG = LoggerFactory.getLogger(LastStreams.class);

    private static final long ROUND_MILLIS = 2_000;
    private static final int MAX_ROUNDS = 8;

    /** For the delay of a will and the last acknowledgements. */
    private static final long CLOSE_MILLIS = 3_000;

    private LastStreams() {}

    /**
     * Blocks while they keep leaving, first at the pace of the other gateways and then in a hurry. Closes the rest as a
     * gateway without a front does.
     */
    static void finish(ChannelGroup streams, Runnable hurry) {
        if (haveLeft(streams)) {
            return;
        }
        hurry.run();
        if (haveLeft(streams)) {
            return;
        }
        LOG.warn("{} connections of fronts have not moved within closeTimeoutMs, closing them", streams.size());
        streams.forEach(stream -> stream.pipeline().fireUserEventTriggered(EndRequest.STOP));
        streams.newCloseFuture().awaitUninterruptibly(CLOSE_MILLIS);
        streams.close().awaitUninterruptibly();
    }

    private static boolean haveLeft(ChannelGroup streams) {
        int before = Integer.MAX_VALUE;
        for (int round = 0; round < MAX_ROUNDS && streams.size() < before; round++) {
            before = streams.size();
            if (streams.newCloseFuture().awaitUninterruptibly(ROUND_MILLIS)) {
                return true;
            }
        }
        return false;
    }
}
