// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.ds.StoreSettings;
import org.apache.rocketmq.mqtt.ds.broker.topology.FirstTopicsKey;
import org.apache.rocketmq.mqtt.ds.capability.AccessRights;
import org.apache.rocketmq.mqtt.ds.check.Report.Row;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.internal.TopicAccess;

/** Tells which topics of a cluster devices reach. Only the metadata knows which of them gateways have created. */
final class TopicAdvice {

    private static final String OTHERS = "topics of other applications";

    private TopicAdvice() {}

    /** @param inKey the names in the {@link FirstTopicsKey} */
    static List<Row> rows(StoreSettings settings, Set<String> existing, Set<String> inKey) {
        List<Row> rows = new ArrayList<>();
        List<String> missing = settings.ownTopics().stream()
                .filter(topic -> !existing.contains(topic))
                .toList();
        if (!settings.autoCreateTopics() && !missing.isEmpty()) {
            rows.add(Row.failed(
                    "the gateway's topics",
                    "missing: " + String.join(", ", missing)
                            + " (expected: made by an administrator, since autoCreateTopics is false)"));
        }
        TopicAccess access = settings.namedTopics();
        rows.add(others(access));
        List<String> opened = inKey.stream()
                .filter(topic -> ParentTopics.isUsable(topic)
                        && !access.lists(topic)
                        && !access.closed().contains(topic))
                .sorted()
                .toList();
        if (!opened.isEmpty()) {
            rows.add(Row.passed("open, since " + FirstTopicsKey.KEY + " lists them", PlainText.listOf(opened)));
        }
        List<String> unlisted = existing.stream()
                .filter(topic -> ParentTopics.isUsable(topic)
                        && !access.lists(topic)
                        && !opened.contains(topic)
                        && !topic.startsWith(AccessRights.CHECK_TOPICS))
                .sorted()
                .toList();
        if (!unlisted.isEmpty()) {
            String names = PlainText.listOf(unlisted);
            rows.add(
                    access.others() == TopicAccess.Others.OPEN
                            ? Row.warning("open, although not listed", names)
                            : Row.passed("closed, unless a gateway created them", names));
        }
        return rows;
    }

    static Row others(TopicAccess access) {
        if (access.open().contains("*")) {
            return Row.warning(OTHERS, "openTopics=*: devices can read and write all of them, except closedTopics");
        }
        String opening = "openTopics in conf/service.conf opens one for devices";
        return switch (access.others()) {
            case OPEN ->
                Row.warning(
                        OTHERS,
                        "otherTopics=open: devices can read and write all of them, except closedTopics"
                                + " (expected: otherTopics=closed, and the topics of devices in openTopics)");
            case CLOSED -> Row.passed(OTHERS, "closed; " + opening);
            case CLOSED_IF_NEW ->
                Row.passed(
                        OTHERS,
                        (access.open().isEmpty()
                                        ? "closed, unless this installation began with open topics; "
                                        : "closed; ")
                                + opening);
        };
    }
}
