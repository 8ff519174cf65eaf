// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import org.apache.rocketmq.mqtt.api.resource.Contract;
import org.apache.rocketmq.mqtt.api.resource.clients.Groups.GroupView;
import org.apache.rocketmq.mqtt.api.resource.clients.Texts.Language;

/** Says in words whether a shared group keeps up. */
public final class GroupFindings {

    private GroupFindings() {}

    static Finding of(GroupView group, Language texts) {
        if (group.gateway() != null && group.members() == 0) {
            String text = texts.text("diagnosis.group.unreached", Map.of("gateway", group.gateway()));
            return new Finding(Finding.UNKNOWN, "incomplete", text, null, group.id());
        }
        if (group.behind() == null) {
            return new Finding(Finding.UNKNOWN, "incomplete", texts.text("diagnosis.incomplete"), null, group.id());
        }
        Map<String, ?> values = Map.of("n", group.waiting(), "group", group.id());
        if (group.members() == 0) {
            String advice = texts.text("diagnosis.group.empty.advice");
            return new Finding(
                    Finding.WARNING,
                    "groupEmpty",
                    texts.counted("diagnosis.group.empty", values, group.behindBound()),
                    advice,
                    group.id());
        }
        return isBehind(group, texts.clock())
                ? new Finding(
                        Finding.WARNING,
                        "groupBehind",
                        texts.counted("diagnosis.group.behind", values, group.behindBound()),
                        advice(group, texts),
                        group.id())
                : new Finding(
                        Finding.OK,
                        "ok",
                        texts.text("diagnosis.group.ok", Map.of("n", group.members())),
                        null,
                        group.id());
    }

    /** A busy group always has many unfinished messages, but they are young. */
    public static boolean isBehind(GroupView group, InstantSource clock) {
        Instant oldest = group.oldestAt();
        return group.waiting() - group.unfinished() >= Contract.attention("behind")
                || (oldest != null && oldest.isBefore(clock.instant().minusSeconds(Contract.attention("slowSeconds"))));
    }

    private static String advice(GroupView group, Language texts) {
        Instant oldest = group.oldestAt();
        String rates = texts.text(
                "diagnosis.group.rates",
                Map.of(
                        "arriving", Math.round(group.arrivingPerSecond() * 10) / 10.0,
                        "finished", Math.round(group.finishedPerSecond() * 10) / 10.0));
        return (oldest == null ? "" : texts.text("diagnosis.group.oldest", Map.of("time", texts.since(oldest))) + " ")
                + rates + " " + texts.text("diagnosis.group.remedy");
    }
}
