// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.InnerBatches;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore.Form;

/**
 * Messages that one entry adds to light queues. The next step for the same broker begins when this one is stored, so that
 * the commit log of each broker has the order of the messages. ADR 004 explains the choice of the form.
 */
record DispatchStep(List<Dispatch> messages, Form form) {

    /** A reader without the messages in memory needs a second request. So many messages make up for it. */
    private static final int FEWEST_FOR_REFERENCE = 2;

    /** A burst takes two requests after each other. */
    private static final int FEWEST_FOR_BURST = 3;

    /** Bytes of a payload that gets a reference of its own. */
    private static final int LARGE = 4 << 10;

    /** The same if its subscribers get it from the memory of this gateway. A smaller one takes less than a reference. */
    private static final int LARGE_IN_MEMORY = 128;

    /** The same if another gateway reads it. Storing so many bytes again takes about as long as its second request. */
    private static final int LARGE_FOR_PEER = 32 << 10;

    /** A producer rotates over the queues, so this many messages show each of the usual four or eight. */
    private static final int MOST_LEFT_TO_NEXT = 8;

    private static final long MOST_BYTES = 256 << 10;

    /** Brokers delete a message that much before its reference, which shortens the time for which devices can get it. */
    private static final long OLDEST_MILLIS = 3_600_000;

    /**
     * Returns the steps for each broker. Messages at different brokers have no order, so these lists may run in parallel.
     *
     * @param needed messages that queues lack, in their order
     */
    static List<List<DispatchStep>> plan(List<Dispatch> needed, Broker broker, ReferenceStore references) {
        List<Broker> homes = stableHomes(needed, references);
        if (homes.size() < needed.size()) { // a copy may go to any broker
            return List.of(planCopies(needed));
        }
        Map<Broker, List<Dispatch>> byHome = new LinkedHashMap<>();
        for (int i = 0; i < needed.size(); i++) {
            byHome.computeIfAbsent(homes.get(i), first -> new ArrayList<>()).add(needed.get(i));
        }
        List<List<DispatchStep>> plan = new ArrayList<>();
        byHome.forEach((home, messages) -> plan.add(planAt(home, messages, broker, references)));
        return Collections.unmodifiableList(plan);
    }

    private static List<DispatchStep> planAt(
            Broker home, List<Dispatch> messages, Broker broker, ReferenceStore references) {
        List<DispatchStep> steps = new ArrayList<>();
        for (int first = 0; first < messages.size(); ) {
            Row row = new Row(formOf(messages.get(first), home, broker, references), messages.get(first));
            for (Dispatch next : messages.subList(first + 1, messages.size())) {
                if (row.form == Form.COPY
                        || formOf(next, home, broker, references) != row.form
                        || !row.hasRoomFor(next, broker, references)) {
                    break;
                }
                row.add(next);
            }
            int end = first + row.all.size();
            end = row.all.size() == Reference.MOST ? bestStartNear(end, messages) : end;
            steps.addAll(row.steps(end - first, references));
            first = end;
        }
        return steps;
    }

    /**
     * A step ends with the {@linkplain Dispatch#block block} of its first message. So if the message at the end of a full
     * step is late in its block, the next step rather begins with an earlier message of another queue.
     * See {@code QueueDispatcherTest#aBacklogInFourUnevenQueuesFillsItsReferences}.
     */
    private static int bestStartNear(int end, List<Dispatch> messages) {
        for (int start = end; start < messages.size() && start > end - MOST_LEFT_TO_NEXT; start--) {
            if (messages.get(start).messagesLeftInBlock() >= Reference.MOST) {
                return start;
            }
        }
        return end;
    }

    /**
     * The brokers of the messages, without the unknown ones. Other threads change them when a broker joins, fails or
     * returns. If that happened between two messages of one device, these would be in two lists, and the second could be
     * stored first. So the answers count only when they come twice. See
     * {@code QueueDispatcherTest#aTopicWhoseBrokerChangesDuringThePlanIsNotAddedAtBothAtOnce_MQTT_4_6_0_5}.
     */
    private static List<Broker> stableHomes(List<Dispatch> messages, ReferenceStore references) {
        Supplier<List<Broker>> ask = () -> messages.stream()
                .map(each -> references.homeOf(each.message()))
                .filter(Objects::nonNull)
                .toList();
        List<Broker> homes = ask.get();
        for (List<Broker> again = ask.get(); !again.equals(homes); again = ask.get()) {
            homes = again;
        }
        return homes;
    }

    private static List<DispatchStep> planCopies(List<Dispatch> messages) {
        return messages.stream()
                .map(each -> new DispatchStep(List.of(each), Form.COPY))
                .toList();
    }

    /**
     * The form in which a message can share a step. A reference shows subscribers the stored message itself. So it
     * cannot name a message at another broker, or a part of a batch
     * ({@code QueueDispatcherTest#copiesMessagesThatAReferenceCannotName}), or a message that has got a revision or an
     * expiry ({@code QueueDispatcherTest#copiesRetainedMessagesBecauseOnlyACopyHasTheirRevision}).
     */
    private static Form formOf(Dispatch message, Broker home, Broker broker, ReferenceStore references) {
        if (message.again() || !ReferenceStore.canName(message.queues())) {
            return Form.COPY;
        }
        MessageExt stored = message.stored();
        boolean canBeNamed = broker.equals(home)
                && !message.isChanged()
                && !InnerBatches.isPart(stored) // it has no log position of its own
                && references.showsLogOffsets(broker, stored.getTopic())
                && broker.host().millis() - stored.getStoreTimestamp() < OLDEST_MILLIS;
        return canBeNamed ? Form.REFERENCE : Form.BURST;
    }

    /** Consecutive messages for one broker that one entry can add. */
    private static final class Row {
        private final Form form;
        private final List<Dispatch> all = new ArrayList<>();
        private final Set<QueueName> queues = new HashSet<>();
        private long bytes;

        Row(Form form, Dispatch first) {
            this.form = form;
            add(first);
        }

        /**
         * Whether one entry can also add the next message. After a crash, the next reader must find the entry by the
         * key of its first message, before it adds any of the other messages.
         *
         * <p>That reader searches only the latest block of each queue, so the entry ends with the block of its first
         * message. See {@code QueueDispatcherTest#endsAReferenceWithTheBlockOfItsFirstMessage}. A handler that goes on
         * alone searches only its own keys. See {@code QueueDispatcherTest#directAndSubscribedMessagesHaveOneOrder}.
         */
        boolean hasRoomFor(Dispatch next, Broker broker, ReferenceStore references) {
            Dispatch first = all.get(0);
            // Without log offsets, the next reader may merge the consume queues differently.
            // (QueueDispatcherTest#keepsTheOrderAcrossQueuesIfPullsMayShowOtherLogOffsets)
            boolean canSpanQueues =
                    references.showsLogOffsets(broker, next.stored().getTopic());
            return all.size() < Reference.MOST
                    && bytes + next.message().weight() <= MOST_BYTES
                    && next.isInBlockOf(first)
                    && first.finder().covers(next.finder())
                    && (next.queueId() == first.queueId() || canSpanQueues)
                    && (queues.containsAll(next.queues()) || canAlsoName(next.queues()));
        }

        private boolean canAlsoName(Set<QueueName> further) {
            Set<QueueName> named = new HashSet<>(queues);
            named.addAll(further);
            return ReferenceStore.canName(named);
        }

        void add(Dispatch next) {
            all.add(next);
            queues.addAll(next.queues());
            bytes += next.message().weight();
        }

        /** For so many of its messages. */
        List<DispatchStep> steps(int count, ReferenceStore references) {
            List<Dispatch> taken = all.subList(0, count);
            boolean pays = form == Form.REFERENCE
                    ? count >= FEWEST_FOR_REFERENCE || isLarge(all.get(0), references)
                    : count >= FEWEST_FOR_BURST;
            return pays ? List.of(new DispatchStep(taken, form)) : planCopies(taken);
        }

        private static boolean isLarge(Dispatch message, ReferenceStore references) {
            int size = message.message().payload().size();
            if (message.queues().stream().anyMatch(references::isReadByPeer)) {
                return size >= LARGE_FOR_PEER;
            }
            return size >= (message.queues().stream().allMatch(references::isReadHere) ? LARGE_IN_MEMORY : LARGE);
        }
    }
}
