// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A message of an AMQP service that passes dead-letter exchanges. Consumers of {@link #WORK} reject it a number of times,
 * and it returns through {@link #RETRY} each time. Or it expires in {@link #UNREAD}, and ends in {@link #EXPIRED}.
 */
public final class Job {
    public static final String WORK = "jobs.work";
    public static final String RETRY = "jobs.retry";
    public static final String UNREAD = "jobs.unread";
    public static final String EXPIRED = "jobs.expired";

    /** How long it stays in a queue without consumers. */
    public static final int WAIT_MILLIS = 2_500;

    /** Instead of a number of rejections. */
    public static final int EXPIRES = -1;

    public final int number;
    public final int rejections;
    public final long sent;
    public final List<Arrival> arrivals = new ArrayList<>();
    public long confirmed = NEVER;

    /** Whether a broker has lost it, one of its dead letters, or an entry of a light queue. */
    public boolean destroyed;

    /** Whether a queue has kept it as its own dead letter. */
    public boolean buried;

    public static final class Arrival {
        public final String queue;

        /** The counts of {@code x-death}, by queue and reason. */
        public final Map<String, Long> deaths;

        public final boolean isRedelivered;
        public final Connection connection;
        public final long at;
        public long answered = NEVER;

        public Arrival(String queue, Map<String, Long> deaths, boolean isRedelivered, Connection connection, long at) {
            this.queue = queue;
            this.deaths = deaths;
            this.isRedelivered = isRedelivered;
            this.connection = connection;
            this.at = at;
        }

        /** How often the job has been rejected. */
        public int round() {
            return deaths.getOrDefault(WORK + " rejected", 0L).intValue();
        }

        @Override
        public String toString() {
            return "reached " + connection + " from " + queue + " at " + Times.text(at) + " with the deaths " + deaths;
        }
    }

    Job(int number, int rejections, long sent) {
        this.number = number;
        this.rejections = rejections;
        this.sent = sent;
    }

    public byte[] payload() {
        return ("j" + number + ";").getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public String toString() {
        return "j" + number + " (" + (rejections == EXPIRES ? "expires" : rejections + " rejections") + ", sent at "
                + Times.text(sent) + ")";
    }
}
