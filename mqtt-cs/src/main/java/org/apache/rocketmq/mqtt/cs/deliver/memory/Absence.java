// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.memory;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time between two connections of a session. It ends where the logs of the brokers ended when the client connected
 * again. The last gateway may have delivered messages from before that end without storing its position, so messages of
 * QoS 0 from there are skipped. Event loop only.
 */
public final class Absence {

    private static final Logger LOG = LoggerFactory.getLogger(Absence.class);

    private final Host host;
    private final LightQueues queues;
    private final SessionOwner owner;
    private final long sinceNanos;
    private StartPoint end = StartPoint.EARLIEST;
    /** Like {@link #end}, with the answers that came after the CONNACK. These may be behind the real end. */
    private StartPoint latestEnd = StartPoint.EARLIEST;

    private long endMillis;
    private boolean asking;

    /** To be created after the last connection of the session was closed. */
    public Absence(Host host, LightQueues queues, SessionOwner owner) {
        this.host = host;
        this.sinceNanos = host.nanos();
        this.queues = queues;
        this.owner = owner;
    }

    /** The absence before a connection that has moved to this gateway. It has ended already. */
    public Absence(Host host, LightQueues queues, SessionOwner owner, DeliveryMemory.AbsenceEnd memory) {
        this(host, queues, owner);
        this.end = memory.end();
        this.latestEnd = memory.latestEnd();
        this.endMillis = memory.millis();
    }

    public DeliveryMemory.AbsenceEnd memory() {
        return new DeliveryMemory.AbsenceEnd(end, latestEnd, endMillis);
    }

    /** To be called once, before the client gets its CONNACK. One of the callbacks runs on the event loop. */
    public void end(Runnable onEnd, Consumer<Throwable> onFailure) {
        PortCall.call(
                owner,
                () -> queues.currentPoint(sinceNanos),
                now -> {
                    end = now;
                    latestEnd = now;
                    endMillis = host.millis();
                    onEnd.run();
                },
                onFailure);
    }

    /**
     * To be called for a message of a broker, before {@link #mayInclude}. If the CONNACK has not waited for the broker,
     * its answer may have come since. See {@code SilentBrokerTest#aLateAnswerEndsTheAbsenceWithoutAFurtherRequest}. If
     * not, the message shows that the broker works again, so it is asked once more.
     * See {@code SilentBrokerTest#itsMessagesCauseOneFurtherRequest}.
     */
    public void learnEnd(String broker) {
        if (end.at(broker) == StartPoint.UNKNOWN && latestEnd.at(broker) == StartPoint.UNKNOWN) {
            complete(queues.pointSince(sinceNanos));
            if (latestEnd.at(broker) == StartPoint.UNKNOWN) {
                askAgain();
            }
        }
    }

    /** Whether a message may have been stored before the client connected again, by the answers that are known. */
    public boolean mayInclude(StoredMessage message, String broker) {
        if (end.at(broker) != StartPoint.UNKNOWN) {
            return message.commitLogOffset() < end.at(broker);
        }
        // The late answer also covers messages from after the CONNACK, which the client must get. So the time of the
        // message decides (AbsenceTest#deliversQos0AfterTheConnackAlthoughTheBrokerHasNotToldItsEnd). If the clock of
        // the broker is behind, new messages look old; the late answer ends that
        // (SilentBrokerTest#aLateAnswerEndsTheAbsenceWithoutAFurtherRequest).
        return message.storedAtMillis() <= endMillis && message.commitLogOffset() < latestEnd.at(broker);
    }

    /**
     * False only if a log position is certainly that of a message from after the absence. No clock decides that,
     * because a wrong answer would repeat a message of QoS 2. The end is 0 at a broker that the gateway did not know,
     * which proves nothing. See {@code SilentBrokerTest#nothingIsCertainlyNewAtABrokerWithoutAnEnd}.
     */
    public boolean mayEndBehind(long position, String broker) {
        return latestEnd.at(broker) == 0 || position < latestEnd.at(broker);
    }

    /** Where the log of a broker ended; {@link StartPoint#UNKNOWN} if the broker has not told it in time. */
    public long end(String broker) {
        return end.at(broker);
    }

    /**
     * The absence {@linkplain #mayInclude may include} the messages before this log position, up to
     * {@link #latestMillis}.
     */
    public long latestEnd(String broker) {
        return latestEnd.at(broker);
    }

    public long latestMillis(String broker) {
        return end.at(broker) == StartPoint.UNKNOWN ? endMillis : Long.MAX_VALUE;
    }

    private void complete(StartPoint now) {
        Map<String, Long> positions = new HashMap<>(latestEnd.marks());
        positions.replaceAll((broker, position) -> position == StartPoint.UNKNOWN ? now.at(broker) : position);
        latestEnd = new StartPoint(positions);
    }

    private void askAgain() {
        if (asking) {
            return;
        }
        asking = true;
        PortCall.call(
                owner,
                () -> queues.currentPoint(sinceNanos),
                now -> {
                    asking = false;
                    complete(now);
                },
                fault -> {
                    asking = false;
                    LOG.debug("the ends of the logs are not known yet", fault);
                });
    }
}
