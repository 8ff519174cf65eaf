// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.cs.Gauge;

/** Metrics of the delivery to clients, created once for the gateway. */
public final class DeliveryMeters {

    final Counter early;
    final Counter beforeStored;
    final Counter replayed;
    final Counter replayWaits;
    final Counter expiredAtBroker;
    final Counter retainedReplaced;
    public final Counter expired;
    final Counter withheld;
    final Counter redelivered;
    final Counter movedToRetryQueue;
    public final Counter deadLetters;
    public final Counter deadLettersPublished;
    public final Counter deadLetterCycles;
    public final Counter overMaxLength;
    final Counter overdueQos2;
    final Counter releasesGivenUp;
    final Counter lateAcks;
    final Counter acknowledgedCopies;
    final Counter windowsFull;
    final Counter cursorResets;
    final Counter orderGivenUp;
    final LogThrottle orderGivenUpLog;
    final Counter readRetries;
    final Counter unexpectedAcks;
    final Counter retainedDelivered;
    final Counter retainedReadRetries;
    final Counter retainedNotRepeated;
    final Gauge retainedQueries;
    final Gauge cursorsBehind;
    final Gauge inflight;
    private final List<Counter> delivered;
    private final Map<Omission, Counter> omitted = new EnumMap<>(Omission.class);

    public DeliveryMeters(Host host, Meters meters) {
        this.orderGivenUpLog = LogThrottle.everyTenSeconds(host::nanos);
        replayed = meters.counter("mqtt_replayed");
        replayWaits = meters.counter("mqtt_replay_waits");
        early = meters.counter("mqtt_deliver_from_memory");
        beforeStored = meters.counter("mqtt_deliver_before_entry");
        expiredAtBroker = meters.discard("expired_at_broker");
        retainedReplaced = meters.discard("retained_replaced");
        expired = meters.discard("message_expired");
        withheld = meters.counter("mqtt_withheld");
        redelivered = meters.counter("mqtt_redeliver");
        movedToRetryQueue = meters.counter("mqtt_set_aside");
        deadLetters = meters.discard("dead_letter");
        deadLettersPublished = meters.counter("mqtt_amqp_dead_lettered");
        deadLetterCycles = meters.discard("dead_letter_cycle");
        overMaxLength = meters.discard("queue_max_length");
        overdueQos2 = meters.counter("mqtt_overdue", "qos", "2");
        releasesGivenUp = meters.discard("pubrel_given_up");
        acknowledgedCopies = meters.counter("mqtt_set_aside_not_wanted");
        windowsFull = meters.counter("mqtt_windows_full");
        lateAcks = meters.counter("mqtt_acks_late");
        orderGivenUp = meters.counter("mqtt_order_given_up");
        cursorResets = meters.counter("mqtt_cursor_resets");
        readRetries = meters.counter("mqtt_cursor_read_retries");
        unexpectedAcks = meters.counter("mqtt_acks_unexpected");
        retainedDelivered = meters.counter("mqtt_deliver_retained");
        retainedReadRetries = meters.counter("mqtt_retained_read_retries");
        retainedNotRepeated = meters.discard("retained_not_repeated");
        retainedQueries = new Gauge(meters, "mqtt_retained_due");
        cursorsBehind = new Gauge(meters, "mqtt_cursors_behind");
        inflight = new Gauge(meters, "mqtt_inflight");
        delivered = Arrays.stream(Qos.values())
                .map(qos -> meters.counter("mqtt_deliver", "qos", Integer.toString(qos.level())))
                .toList();
        for (Omission why : Omission.values()) {
            Counter counter = switch (why) {
                case EXPIRED -> expired;
                case STORED_WHILE_AWAY, AWAY_AT_QOS_0 -> meters.discard("qos0_while_away");
                case LARGER_THAN_ACCEPTED -> meters.discard("larger_than_client_accepts");
                case TOO_OLD -> meters.discard("backlog_max_age");
                case TOO_MANY -> meters.discard("backlog_max_messages");
                case SUPERSEDED -> meters.discard("backlog_latest_only");
                case DISALLOWED_TOPIC -> meters.discard("disallowed_topic");
                case DENIED -> meters.discard("no_longer_allowed");
                case NOT_REPEATED, RETAINED_INSTEAD, OWN, REFUSED -> null;
            };
            if (counter != null) {
                omitted.put(why, counter);
            }
        }
    }

    public Counter delivered(Qos qos) {
        return delivered.get(qos.level());
    }

    /** Counts omitted messages, unless the receiver does not miss them, or they are counted elsewhere. */
    void count(Omission why, long messages) {
        Counter counter = omitted.get(why);
        if (counter != null) {
            counter.add(messages);
        }
    }

    /** Counts a message that its store does not have any more. */
    Counter gone(Delivery.Source source) {
        return source instanceof Delivery.Held ? retainedReplaced : expiredAtBroker;
    }
}
