// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.history.Denials.Denial;
import org.apache.rocketmq.mqtt.api.resource.Contract;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientResource.ClientDetails;
import org.apache.rocketmq.mqtt.api.resource.clients.Groups.GroupView;
import org.apache.rocketmq.mqtt.api.resource.clients.HistoryResource.Event;
import org.apache.rocketmq.mqtt.api.resource.clients.HistoryResource.EventPage;
import org.apache.rocketmq.mqtt.api.resource.clients.InflightReader.InflightMessage;
import org.apache.rocketmq.mqtt.api.resource.clients.Texts.Language;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.LeadingSlash;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Says in words what is wrong with a client.
 *
 * @param details null if it is not connected and has no stored session
 * @param groups in which it is a member
 */
record ClientFindings(
        @Nullable ClientDetails details,
        EventPage history,
        List<InflightMessage> inflight,
        List<GroupView> groups,
        MessageSearch search,
        Language texts) {

    private static final String CONNECTED = "connected";
    private static final String DISCONNECTED = "disconnected";
    private static final String QUOTA = "quota ";

    /** The most important first; never empty. */
    List<Finding> all() {
        Finding sharedId = sharedId();
        List<Finding> found = new ArrayList<>();
        Stream.of(
                        refused(),
                        sharedId == null ? reconnects() : sharedId,
                        denied(),
                        slow(),
                        slowed(),
                        notSubscribed(),
                        expired(),
                        discarded(),
                        closedTopic())
                .filter(Objects::nonNull)
                .forEach(found::add);
        groups.stream()
                .filter(group -> GroupFindings.isBehind(group, texts.clock()))
                .forEach(group -> found.add(GroupFindings.of(group, texts)));
        if (details != null && details.deadLetters() != null && details.deadLetters() > 0) {
            String text = texts.text("diagnosis.deadLetters", Map.of("n", details.deadLetters()));
            found.add(new Finding(Finding.WARNING, "deadLetters", text, null));
        }
        if (details != null && !details.isComplete()) {
            found.add(new Finding(Finding.UNKNOWN, "incomplete", texts.text("diagnosis.incomplete"), null));
        }
        boolean hasCause = !found.isEmpty() && found.get(0).severity().equals(Finding.ERROR);
        boolean isConnecting =
                details != null && isConnected() && details.client().connection() == null;
        if (found.isEmpty() || isConnecting || (!isConnected() && (!hasCause || behind() > 0))) {
            found.add(hasCause ? found.size() : 0, state());
        }
        return found;
    }

    private boolean isConnected() {
        return details != null && details.client().gateway() != null;
    }

    private long behind() {
        return details == null ? 0 : details.behind();
    }

    private Stream<Event> events(String kind) {
        return history.items().stream().filter(event -> event.kind().equals(kind));
    }

    private Stream<Event> recent(String kind) {
        Instant since = texts.clock().instant().minusSeconds(Contract.attention("recentSeconds"));
        return events(kind).filter(event -> event.at().isAfter(since));
    }

    private Finding state() {
        if (details != null && isConnected()) {
            Client.Connection connection = details.client().connection();
            return connection == null
                    ? new Finding(Finding.UNKNOWN, "connecting", texts.text("diagnosis.connecting"), null)
                    : new Finding(
                            Finding.OK,
                            CONNECTED,
                            texts.text("diagnosis.connected", Map.of("time", texts.since(connection.connectedAt()))),
                            null);
        }
        Instant since = details == null
                ? events(DISCONNECTED).map(Event::at).findFirst().orElse(null)
                : details.client().disconnectedAt();
        return new Finding(
                Finding.WARNING,
                "away",
                since == null
                        ? texts.text("diagnosis.awayUnknown")
                        : texts.text("diagnosis.away", Map.of("time", texts.since(since))),
                behind() > 0
                        ? texts.counted(
                                "diagnosis.away.waiting",
                                Map.of("n", behind()),
                                details == null ? null : details.behindBound())
                        : withoutMessages());
    }

    private @Nullable String withoutMessages() {
        return details != null && !details.isComplete()
                ? null
                : texts.text(hasReplay() ? "diagnosis.away.replay" : "diagnosis.away.nothing");
    }

    private boolean hasReplay() {
        return details != null && details.subscriptions().stream().anyMatch(each -> ReplayFilter.isOne(each.filter()));
    }

    /** A refusal before the last connection is solved. One during it comes from another device with this id. */
    private @Nullable Finding refused() {
        Event last = (isConnected() ? recent("refused") : events("refused"))
                .findFirst()
                .orElse(null);
        Client.Connection connection = details == null ? null : details.client().connection();
        if (last == null
                || events(CONNECTED).anyMatch(event -> event.at().isAfter(last.at()))
                || (connection != null && connection.connectedAt().isAfter(last.at()))) {
            return null;
        }
        String reason = String.valueOf(last.reason());
        String text = texts.text(
                isConnected() ? "diagnosis.refused.other" : "diagnosis.refused",
                Map.of(
                        "n", Objects.requireNonNullElse(last.count(), 1L),
                        "reason",
                                texts.word("refusal", reason)
                                        + (last.detail() == null ? "" : " (" + last.detail() + ")"),
                        "address", String.valueOf(last.address()),
                        "time", texts.since(last.at())));
        return new Finding(
                isConnected() ? Finding.WARNING : Finding.ERROR,
                "refused",
                text,
                texts.find("refusalAdvice." + reason));
    }

    /** Two devices with one client id take the connection from each other. */
    private @Nullable Finding sharedId() {
        List<Event> takeovers = recent(DISCONNECTED)
                .filter(event -> event.otherAddress() != null)
                .toList();
        if (takeovers.size() < Contract.attention("takeovers")) {
            return null;
        }
        List<String> addresses = takeovers.stream()
                .flatMap(event -> Stream.of(String.valueOf(event.address()), String.valueOf(event.otherAddress())))
                .distinct()
                .toList();
        String kind = addresses.size() < 2 ? "takeovers" : "sharedId";
        return new Finding(
                Finding.ERROR,
                kind,
                texts.text(
                        "diagnosis." + kind, Map.of("n", takeovers.size(), "addresses", String.join(", ", addresses))),
                texts.text("diagnosis." + kind + ".advice"));
    }

    /** A device that wakes for each message closes its connections with a normal DISCONNECT. */
    private @Nullable Finding reconnects() {
        long connects = recent(CONNECTED).count();
        Map<String, Long> ends = recent(DISCONNECTED)
                .collect(Collectors.groupingBy(
                        event -> String.valueOf(event.reason()), HashMap::new, Collectors.counting()));
        long normal = Objects.requireNonNullElse(ends.remove("disconnect"), 0L);
        String reason = ends.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse("");
        boolean isExplained =
                reason.equals("not_authorized") && !history.denials().isEmpty();
        if (connects - normal < Contract.attention("reconnects") || isExplained) {
            return null;
        }
        return new Finding(
                Finding.ERROR,
                "reconnects",
                texts.text("diagnosis.reconnects", Map.of("n", connects, "reason", texts.word("reason", reason))),
                texts.find("advice." + reason));
    }

    private @Nullable Finding denied() {
        if (history.denials().isEmpty()) {
            return null;
        }
        Denial last = history.denials().get(0);
        return new Finding(
                Finding.ERROR,
                "denied",
                texts.text(
                        "diagnosis.denied",
                        Map.of("action", texts.word("action", last.action()), "topic", last.topic())),
                last.rule().isEmpty() ? null : texts.text("diagnosis.rule", Map.of("rule", last.rule())));
    }

    /** A client that acknowledges in time has only young messages in flight. */
    private @Nullable Finding slow() {
        Client.Connection connection = details == null ? null : details.client().connection();
        if (connection == null) {
            return null;
        }
        Instant oldest = inflight.stream()
                .flatMap(message -> Stream.ofNullable(connection.behind() > 0 ? message.storedAt() : message.sentAt()))
                .min(Comparator.naturalOrder())
                .orElse(null);
        boolean isLate = oldest != null
                && oldest.isBefore(texts.clock().instant().minusSeconds(Contract.attention("slowSeconds")));
        if (!isLate && connection.behind() < Contract.attention("behind")) {
            return null;
        }
        String unacknowledged = oldest == null
                ? ""
                : texts.text("diagnosis.slow.advice", Map.of("n", connection.inflight(), "time", texts.since(oldest)));
        return connection.behind() == 0
                ? new Finding(Finding.WARNING, "slow", unacknowledged, null)
                : new Finding(
                        Finding.WARNING,
                        "slow",
                        texts.counted("diagnosis.slow", Map.of("n", connection.behind()), connection.behindBound()),
                        (unacknowledged + " " + texts.text("diagnosis.slow.remedy")).strip());
    }

    private @Nullable Finding slowed() {
        Event last = recent("slowed").max(Comparator.comparing(Event::at)).orElse(null);
        if (last == null) {
            return null;
        }
        String limit = String.valueOf(last.detail());
        String key = limit.startsWith(QUOTA) ? "diagnosis.slowed.tenant" : "diagnosis.slowed";
        return new Finding(
                Finding.WARNING,
                "slowed",
                texts.text(key, Map.of("limit", limit.replace(QUOTA, ""), "time", texts.since(last.at()))),
                texts.text(key + ".advice"));
    }

    private @Nullable Finding closedTopic() {
        return Stream.ofNullable(details)
                .flatMap(known -> known.subscriptions().stream())
                .flatMap(each -> Stream.ofNullable(ReplayFilter.topicsOf(new TopicFilter(each.filter()))))
                .filter(filter -> Tenant.of(filter).isDefault())
                .map(filter -> LeadingSlash.firstLevel(filter.value()))
                .flatMap(topic -> search.keyThatOpens(topic).stream()
                        .map(key -> new Finding(
                                Finding.WARNING,
                                "closedTopic",
                                texts.text("diagnosis.closedTopic", Map.of("topic", topic)),
                                texts.text("diagnosis.closedTopic." + key))))
                .findFirst()
                .orElse(null);
    }

    private long lastEpoch() {
        return events(CONNECTED).mapToLong(Event::epoch).max().orElse(0);
    }

    /** Counts the filters that are still missing, from the last connection on: devices subscribe when they connect. */
    private @Nullable Finding notSubscribed() {
        long epoch = lastEpoch();
        Set<String> missing = recent("notSubscribed")
                .filter(event -> event.epoch() >= epoch)
                .map(event -> String.valueOf(event.detail()))
                .collect(Collectors.toCollection(HashSet::new));
        if (details != null) {
            details.subscriptions().forEach(each -> missing.remove(each.filter()));
        }
        return counted(Finding.ERROR, "notSubscribed", missing.size());
    }

    /** Counts for the last connection only, however long it lasts. */
    private @Nullable Finding expired() {
        long epoch = lastEpoch();
        long messages = events("messagesExpired")
                .filter(event -> event.epoch() >= epoch)
                .mapToLong(event -> Objects.requireNonNullElse(event.count(), 0L))
                .sum();
        return counted(Finding.WARNING, "expired", messages);
    }

    /** Counts for the last connection, which may have moved between gateways. */
    private @Nullable Finding discarded() {
        Instant since = events(CONNECTED).map(Event::at).findFirst().orElse(Instant.MIN);
        Map<String, Long> byLimit = events("messagesDiscarded")
                .filter(event -> !event.at().isBefore(since))
                .collect(Collectors.groupingBy(
                        event -> String.valueOf(event.detail()),
                        TreeMap::new,
                        Collectors.summingLong(event -> Objects.requireNonNullElse(event.count(), 0L))));
        long messages = byLimit.values().stream().mapToLong(Long::longValue).sum();
        return messages == 0
                ? null
                : new Finding(
                        Finding.WARNING,
                        "discarded",
                        texts.text("diagnosis.discarded", Map.of("n", messages)),
                        texts.text("diagnosis.discarded.advice", Map.of("keys", String.join(", ", byLimit.keySet()))));
    }

    private @Nullable Finding counted(String severity, String kind, long count) {
        return count == 0
                ? null
                : new Finding(
                        severity,
                        kind,
                        texts.text("diagnosis." + kind, Map.of("n", count)),
                        texts.text("diagnosis." + kind + ".advice"));
    }
}
