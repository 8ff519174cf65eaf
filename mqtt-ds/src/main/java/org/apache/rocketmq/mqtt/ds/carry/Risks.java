// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;

/** The backlogs that one check has found in danger. Owned by that check until it ends; then only read. */
final class Risks {
    private static final int MOST_NAMES = 5;

    private final Map<Reason, Long> counts = new EnumMap<>(Reason.class);
    private final Map<Reason, List<String>> names = new EnumMap<>(Reason.class);
    private String lastFailure = "";

    /** The names are the labels of {@code mqtt_backlogs_at_risk}. */
    enum Reason {
        TOO_LARGE(
                "absent clients with more than " + Selection.MOST_MESSAGES + " messages or "
                        + (Selection.MOST_BYTES >> 20) + " MB",
                "Raise the brokers' fileReservedTime, or limit the backlogs: see docs/guides/backlogs.md"),
        NO_CLIENT(
                "AMQP queues, shared groups or forwards",
                "Let their receivers catch up, or raise the brokers' fileReservedTime"),
        DISK_FULL(
                "absent clients, which get no copies while the disks are " + Destinations.FULLEST_PERCENT + " % full",
                "Free or add space"),
        DISK_FILLING(
                "any receiver, because the disks of these brokers are " + FullDisks.ALERT_PERCENT + " % full",
                "Free or add space: from 85 % on, a broker deletes messages of any age"),
        FAILED("absent clients, which could not be checked or copied", "The last failure: ");

        private final String receivers;
        private final String advice;

        Reason(String receivers, String advice) {
            this.receivers = receivers;
            this.advice = advice;
        }
    }

    void add(Reason reason, String name) {
        if (counts.merge(reason, 1L, Long::sum) <= MOST_NAMES) {
            names.computeIfAbsent(reason, first -> new ArrayList<>()).add(PlainText.of(name, ' '));
        }
    }

    void failed(String name, Throwable fault) {
        add(Reason.FAILED, name);
        lastFailure = GatewayException.plainText(fault);
    }

    long count(Reason reason) {
        return counts.getOrDefault(reason, 0L);
    }

    boolean isEmpty() {
        return counts.isEmpty();
    }

    /** A sentence for each reason. */
    List<String> texts() {
        List<String> texts = new ArrayList<>();
        names.forEach((reason, some) -> texts.add("brokers " + (reason == Reason.FAILED ? "may" : "will")
                + " soon delete messages that wait for " + reason.receivers + ": " + String.join(", ", some)
                + (count(reason) > some.size() ? " and " + (count(reason) - some.size()) + " more" : "")
                + ". " + reason.advice + (reason == Reason.FAILED ? lastFailure : "")));
        return texts;
    }
}
