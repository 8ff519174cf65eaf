// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.port.TopicDecisions;
import org.apache.rocketmq.mqtt.ds.format.Brought;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.simulation.checks.Finding;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.faults.FaultLog;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.rocketmq.StoredMessage;

/**
 * Performs an {@link OpenTopic}, and checks what the consumers of that topic get. The usual checks cover the MQTT subscribers,
 * for which a copy does not exist.
 */
final class OpeningScene {

    static final String COPIES = "brought messages";
    static final String INTERRUPTIONS = "interrupted copies";

    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration INTERRUPTION = Duration.ofSeconds(13);
    private static final long LATE_MILLIS = 1_000;
    private static final int QUEUES = 2;

    private final OpenTopic step;
    private final Cluster cluster;
    private final FaultLog faults;
    private final List<StoredMessage> diverted = new ArrayList<>();
    private final List<StoredMessage> copies = new ArrayList<>();

    /** Sends that a suspended gateway or a broken link has held. No search finds them: see docs/reference/failures.md. */
    private final List<StoredMessage> late = new ArrayList<>();

    private boolean isOpened;
    private long interruptions;

    /** To be created before the first message. */
    OpeningScene(OpenTopic step, Cluster cluster, FaultLog faults) {
        this.step = step;
        this.cluster = cluster;
        this.faults = faults;
        if (step.exists()) {
            cluster.rocketMq().createTopic(OpenTopic.NAME, QUEUES);
        }
        cluster.rocketMq().onStored(this::stored);
    }

    /** The operator repeats the command at one gateway after another, until one confirms it. */
    void open(int attempt) {
        if (isOpened) {
            return;
        }
        tell(attempt % cluster.gatewayCount(), topics -> {
            CompletionStage<Void> _ = (step.brings()
                            ? topics.openAndBring(OpenTopic.NAME)
                            : topics.open(OpenTopic.NAME))
                    .thenRun(() -> cluster.world().after(Duration.ZERO, this::opened));
        });
        cluster.world().after(RETRY, () -> open(attempt + 1));
    }

    private void opened() {
        isOpened = true;
        for (int i = 0; step.tellsOthers() && i < cluster.gatewayCount(); i++) {
            tell(i, TopicDecisions::reload);
        }
    }

    private void tell(int gateway, Consumer<TopicDecisions> command) {
        cluster.gateway(gateway).tell(parts -> parts.health().topics().ifPresent(command));
    }

    private void stored(StoredMessage message) {
        if (message.isBrought()) {
            copies.add(message);
            if (message.storedMillis() - message.sentMillis() > LATE_MILLIS) {
                late.add(message);
            }
            if (copies.size() == 1) {
                interrupt();
            }
        } else if (message.topic().equals(cluster.settings().store().defaultParentTopic())
                && message.properties()
                        .getOrDefault(MessageProperties.TOPIC, "")
                        .startsWith(OpenTopic.NAME + "/")) {
            diverted.add(message);
        }
    }

    private void interrupt() {
        ServerFault.How how = step.interruption();
        if (how != null) {
            IntStream.range(0, cluster.gatewayCount())
                    .filter(gateway -> problemsOf(gateway).stream().anyMatch(text -> text.contains("copied")))
                    .findFirst()
                    .ifPresent(gateway -> cluster.world().after(Duration.ZERO, () -> {
                        ServerFault fault = new ServerFault(
                                Duration.ofNanos(cluster.world().nanos()), Target.gateway(gateway), how, INTERRUPTION);
                        cluster.world().note("FAULT " + fault);
                        fault.inject(cluster, faults);
                        interruptions++;
                    }));
        }
    }

    private List<String> problemsOf(int gateway) {
        return cluster.gateway(gateway)
                .server()
                .map(parts -> parts.health().topicProblems())
                .orElse(List.of());
    }

    /** Whether the topic is open, the status names no problem with it, and its messages are copied. */
    boolean isSettled() {
        return isOpened && problems().isEmpty() && missing().isEmpty();
    }

    private List<String> problems() {
        return IntStream.range(0, cluster.gatewayCount())
                .boxed()
                .flatMap(gateway -> problemsOf(gateway).stream())
                .filter(text -> text.startsWith("topic " + OpenTopic.NAME))
                .toList();
    }

    /** A message that was stored twice in the default topic has two copies, so messages are counted by their key. */
    private List<String> missing() {
        Map<String, Long> made = count(copies, OpeningScene::keyOfOriginal);
        return count(kept(step.brings() ? diverted : List.of()), OpeningScene::key).entrySet().stream()
                .filter(each -> made.getOrDefault(each.getKey(), 0L) < each.getValue())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    Map<String, Long> counts() {
        return Map.of(COPIES, (long) copies.size(), INTERRUPTIONS, interruptions);
    }

    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        if (!isOpened || !problems().isEmpty()) {
            findings.add(new Finding("topic-not-opened", "The status says: " + problems() + "."));
        }
        missing().forEach(key -> findings.add(new Finding("not-brought", "Message " + key + " has no copy.")));
        List<StoredMessage> inTime =
                kept(copies).stream().filter(copy -> !late.contains(copy)).toList();
        Map<String, Long> allowed = count(step.brings() ? diverted : List.of(), OpeningScene::key);
        count(inTime, OpeningScene::keyOfOriginal).forEach((key, made) -> {
            if (made > allowed.getOrDefault(key, 0L)) {
                findings.add(new Finding("brought-twice", "Message " + key + " has " + made + " copies."));
            }
        });
        findings.addAll(reordered(inTime, allowed));
        return findings;
    }

    /** Messages that shared a queue of the default topic keep their order in each queue of their own. */
    private List<Finding> reordered(List<StoredMessage> inTime, Map<String, Long> originals) {
        List<String> keys = diverted.stream().map(OpeningScene::key).toList();
        Map<String, Integer> last = new HashMap<>();
        List<Finding> findings = new ArrayList<>();
        for (StoredMessage copy : inTime) {
            String key = keyOfOriginal(copy);
            if (originals.getOrDefault(key, 0L) == 1 && copies.stream().noneMatch(StoredMessage::isLost)) {
                int index = keys.indexOf(key);
                Integer before = last.put(queueOf(diverted.get(index)) + " " + queueOf(copy), index);
                if (before != null && before > index) {
                    findings.add(
                            new Finding("brought-reordered", "Message " + key + " follows " + keys.get(before) + "."));
                }
            }
        }
        return findings;
    }

    private static String queueOf(StoredMessage message) {
        return message.broker() + "/" + message.queueId();
    }

    private static List<StoredMessage> kept(List<StoredMessage> messages) {
        return messages.stream().filter(message -> !message.isLost()).toList();
    }

    private static Map<String, Long> count(List<StoredMessage> messages, Function<StoredMessage, String> key) {
        return messages.stream().collect(Collectors.groupingBy(key, Collectors.counting()));
    }

    private static String key(StoredMessage message) {
        return message.properties().getOrDefault(MessageProperties.UNIQUE_KEY, "");
    }

    private static String keyOfOriginal(StoredMessage copy) {
        return copy.properties().getOrDefault(Brought.KEY, "");
    }
}
