// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Carried;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.send.CarriedWriter;

/**
 * Chooses the messages of an absent client that get copies: its whole backlog if that fits. Otherwise the messages in flight go
 * first, then the queues of the client itself, then those that no other session waits for, and the shorter ones before the longer
 * ones. The rest stays in its queues. Owned by the scheduler's thread; used once.
 */
final class Selection {
    static final int MOST_MESSAGES = 1_000;
    static final long MOST_BYTES = 8 << 20;

    /** Moves the session past the chosen messages, in the queues that have them now. */
    final List<SessionChange> moves = new ArrayList<>();

    /** The chosen messages in flight. Their copies come first. */
    final List<Delivery> inflight = new ArrayList<>();

    final Map<Discard, Long> discards = new EnumMap<>(Discard.class);

    private final QueueWalk.Reading reading;
    private final AbsentClient client;
    private final Map<Broker, Long> cuts;
    private final Predicate<QueueName> isBroadcast;
    private final List<Chosen> chosenInFlight = new ArrayList<>();
    private final Map<Waiting.Place, Chosen> chosen = new LinkedHashMap<>();
    private final List<Lane> lanes = new ArrayList<>();
    private final Set<Waiting.Place> leftCopies = new HashSet<>();
    private final Map<QueueWalk, Left> firstLeft = new HashMap<>();
    private List<Waiting> earlierCopies = List.of();
    private long bytes;
    private boolean isFull;
    private boolean leavesOld;

    private record Chosen(Waiting waiting, Set<QueueName> origins) {
        CarriedWriter.Copy copy() {
            return new CarriedWriter.Copy(waiting.stored(), List.copyOf(origins));
        }
    }

    /** The first message that was read from a queue, and stays there. */
    private record Left(long position, long offset) {}

    /** One source at all brokers. */
    private record Lane(AbsentClient.Source source, List<QueueWalk> walks) {
        long entries() {
            return walks.stream().mapToLong(QueueWalk::entries).sum();
        }
    }

    /**
     * @param cuts log positions up to which the brokers have filled all light queues. The queues are read one after the other,
     *     so a later message could be chosen without its predecessor in another queue
     */
    Selection(QueueWalk.Reading reading, Map<Broker, Long> cuts, Predicate<QueueName> isBroadcast) {
        this.reading = reading;
        this.client = reading.client();
        this.cuts = cuts;
        this.isBroadcast = isBroadcast;
    }

    CompletionStage<Void> choose() {
        CarryContext context = reading.context();
        return context.inTurn(client.repeated(), this::chooseInFlight)
                .thenCompose(done -> readEarlierCopies())
                .thenCompose(done -> context.inTurn(client.sources.values(), this::locate))
                .thenCompose(done -> {
                    lanes.sort(Comparator.comparing((Lane lane) -> lane.source.filter() != null)
                            .thenComparing(lane -> isBroadcast.test(lane.source.queue()))
                            .thenComparingLong(Lane::entries));
                    return context.inTurn(
                            lanes,
                            lane -> context.inTurn(lane.walks, this::read).thenRun(() -> chooseFrom(lane)));
                })
                .thenRun(this::finish);
    }

    /** False if copies would save no message that is old. */
    boolean isDue() {
        return Stream.concat(chosenInFlight.stream(), chosen.values().stream())
                .anyMatch(each -> client.mayLose(each.waiting));
    }

    /** Whether a message that is old has found no room. */
    boolean leavesOld() {
        return leavesOld;
    }

    /** In the order of their delivery. */
    List<CarriedWriter.Copy> copies() {
        Stream<Waiting> originals = chosen.values().stream()
                .map(Chosen::waiting)
                .filter(each -> each.stored().carried() == null);
        Stream<Chosen> unsent = Stream.concat(earlierCopies.stream(), Waiting.inOrder(originals).stream())
                .flatMap(each -> Stream.ofNullable(chosen.get(each.place())));
        return Stream.concat(chosenInFlight.stream(), unsent).map(Chosen::copy).toList();
    }

    private CompletionStage<Void> chooseInFlight(Delivery delivery) {
        return reading.read(delivery, List.copyOf(cuts.keySet()))
                .thenAccept(read -> read.ifPresent(waiting -> {
                    Carried carried = waiting.stored().carried();
                    if (takeRoomFor(waiting)) {
                        List<QueueName> origins = carried == null
                                ? List.of(((Delivery.Queued) delivery.source()).queue())
                                : carried.origins();
                        chosenInFlight.add(new Chosen(waiting, new LinkedHashSet<>(origins)));
                        inflight.add(delivery);
                    }
                }));
    }

    private CompletionStage<Void> readEarlierCopies() {
        QueueWalk walk = reading.ofCopies();
        return walk == null
                ? CompletableFuture.completedStage(null)
                : walk.locate()
                        .thenCompose(located -> walk.readWhile(() -> true))
                        .thenRun(() -> {
                            if (!walk.isAtEnd()) {
                                throw new GatewayException(
                                        GatewayException.Category.RETRY,
                                        walk.queue + " has too many entries of others");
                            }
                            earlierCopies = walk.found;
                            walk.discards.forEach(this::discard);
                        });
    }

    private CompletionStage<Void> locate(AbsentClient.Source source) {
        List<QueueWalk> walks = new ArrayList<>();
        cuts.forEach((broker, cut) -> walks.add(reading.of(source, broker, cut)));
        lanes.add(new Lane(source, walks));
        return reading.context().inTurn(walks, QueueWalk::locate);
    }

    /** Reads until there is a message that does not fit. */
    private CompletionStage<Void> read(QueueWalk walk) {
        return walk.readWhile(() -> {
            trim(walk.queue, walk.found, why -> walk.discard(why, 1));
            List<Waiting> further = walk.found.stream()
                    .filter(each -> !chosen.containsKey(each.place()))
                    .toList();
            return further.isEmpty()
                    || (!isFull
                            && fits(
                                    further.size(),
                                    further.stream()
                                            .mapToLong(each -> each.stored().weight())
                                            .sum()));
        });
    }

    private void trim(QueueName queue, List<Waiting> messages, Consumer<Discard> onRemoved) {
        if (!LmqNames.isRetry(queue.value())) {
            Discard.trim(messages, client.limits, onRemoved);
        }
    }

    private void chooseFrom(Lane lane) {
        QueueName queue = lane.source.queue();
        List<Waiting> all = new ArrayList<>(earlierCopies);
        all.removeIf(each ->
                !Objects.requireNonNull(each.stored().carried()).origins().contains(queue));
        all.addAll(Waiting.inOrder(lane.walks.stream().flatMap(walk -> walk.found.stream())));
        trim(queue, all, why -> discard(why, 1));
        List<Waiting> left = new ArrayList<>();
        for (Waiting each : all) {
            if (chosen.containsKey(each.place())
                    || takeRoomFor(each)) { // overlapping filters share one copy [MQTT-3.3.5-1]
                chosen.computeIfAbsent(each.place(), first -> new Chosen(each, new LinkedHashSet<>()))
                        .origins
                        .add(queue);
            } else if (each.stored().carried() != null) {
                leftCopies.add(each.place());
            } else {
                left.add(each);
            }
        }
        for (QueueWalk walk : lane.walks) {
            leavesOld |= walk.isAmongOld();
            left.stream()
                    .filter(each -> each.broker().equals(walk.broker))
                    .findFirst()
                    .ifPresent(first -> firstLeft.put(walk, new Left(first.position(), first.entryOffset())));
            walk.found.clear();
        }
    }

    private boolean fits(int messages, long weight) {
        return chosenInFlight.size() + chosen.size() + messages <= MOST_MESSAGES && bytes + weight <= MOST_BYTES;
    }

    /** No message is chosen after one that does not fit, so that each queue keeps its order. */
    private boolean takeRoomFor(Waiting waiting) {
        isFull |= !fits(1, waiting.stored().weight());
        if (isFull) {
            leavesOld |= client.mayLose(waiting);
        } else {
            bytes += waiting.stored().weight();
        }
        return !isFull;
    }

    private void move(AbsentClient.Source source, QueueWalk walk) {
        Left left = firstLeft.get(walk);
        String broker = walk.broker.name();
        long next = left == null ? walk.next() : left.position;
        if (next > client.positionIn(walk.queue, walk.broker)) {
            moves.add(new SessionChange.Moved(walk.queue, broker, next));
            if (walk.countsOffsets()) {
                moves.add(new SessionChange.ReachedOffset(
                        walk.queue, broker, left == null ? walk.offset() : left.offset));
            }
            walk.discards.forEach(this::discard);
        }
        // The messages in flight will name their copies, so they no longer show what was sent from this queue.
        SortedSet<Long> ahead = new TreeSet<>(client.sentAheadIn(walk.queue, walk.broker));
        if (left != null || !walk.isAtEnd()) {
            for (Chosen each : chosen.values()) {
                if (each.waiting.broker().equals(walk.broker)
                        && each.waiting.position() >= next
                        && isTwin(each, source)) {
                    each.origins.add(walk.queue);
                    ahead.add(each.waiting.position());
                }
            }
        }
        if (!ahead.tailSet(next).isEmpty()) {
            moves.add(new SessionChange.SentAhead(walk.queue, broker, List.copyOf(ahead.tailSet(next))));
        }
    }

    /** Whether a queue that keeps some of its messages has a chosen one among them. */
    private static boolean isTwin(Chosen message, AbsentClient.Source source) {
        StoredMessage stored = message.waiting.stored();
        TopicFilter filter = source.filter();
        return stored.carried() == null
                && (message.origins.contains(source.queue())
                        || (filter != null
                                && filter.matches(stored.message().topic())
                                && message.origins.stream().anyMatch(queue -> !LmqNames.isOfClient(queue.value()))));
    }

    private void finish() {
        lanes.forEach(lane -> lane.walks.forEach(walk -> move(lane.source, walk)));
        if (!leftCopies.isEmpty()) {
            discard(Discard.CARRIED_DISPLACED, leftCopies.size());
        }
    }

    private void discard(Discard why, long messages) {
        discards.merge(why, messages, Long::sum);
    }
}
