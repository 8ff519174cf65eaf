// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.InnerBatches;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.send.Layout;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore.Form;
import org.jspecify.annotations.Nullable;

/**
 * Messages that one entry adds to light queues. The next step begins when this one is stored, so that the commit log of
 * each broker has the order of the messages. ADR 004 explains the choice of the form.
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

    private static final long MOST_BYTES = 256 << 10;

    /** Brokers delete a message that much before its reference, which shortens the time for which devices can get it. */
    private static final long OLDEST_MILLIS = 3_600_000;

    /** @param needed messages that queues lack, in their order */
    static List<DispatchStep> plan(List<Dispatch> needed, Broker broker, ReferenceStore references) {
        Layout layout = references.layout();
        List<Row> rows = new ArrayList<>();
        Map<Broker, Row> open = new HashMap<>(); // only messages for the same broker keep their order
        for (Dispatch each : needed) {
            Broker home = references.homeOf(each.message());
            Form form = formOf(each, home, broker, references);
            if (home == null || form == Form.COPY) {
                open.clear();
                rows.add(new Row(Form.COPY, each));
                continue;
            }
            Row row = open.get(home);
            if (row != null && row.form == form && row.hasRoomFor(each, broker, references)) {
                row.add(each);
            } else {
                row = new Row(form, each);
                rows.add(row);
                open.put(home, row);
            }
        }
        return layout.equals(references.layout()) // otherwise a device may be in the rows of two brokers
                ? rows.stream().flatMap(row -> row.steps(references).stream()).toList()
                : plan(needed, broker, references);
    }

    private static List<DispatchStep> planCopies(List<Dispatch> messages) {
        return messages.stream()
                .map(each -> new DispatchStep(List.of(each), Form.COPY))
                .toList();
    }

    /** The form in which a message can share a step. */
    private static Form formOf(Dispatch message, @Nullable Broker home, Broker broker, ReferenceStore references) {
        if (message.again() || !ReferenceStore.canName(message.queues())) {
            return Form.COPY;
        }
        MessageExt stored = message.stored();
        boolean canBeNamed = broker.equals(home)
                && !message.isChanged()
                && !InnerBatches.isPart(stored) // it has no log position of its own
                && references.showsLogOffsets(broker, stored.getTopic())
                && broker.host().millis() - stored.getStoreTimestamp() < OLDEST_MILLIS;
        return canBeNamed ? Form.REFERENCE : references.formats().spansQueues() ? Form.BURST : Form.COPY;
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

        boolean hasRoomFor(Dispatch next, Broker broker, ReferenceStore references) {
            Dispatch first = all.get(0);
            Set<QueueName> named = new HashSet<>(queues);
            // Without log offsets, the next reader may merge the consume queues differently.
            boolean canSpanQueues = references.formats().spansQueues()
                    && references.showsLogOffsets(broker, next.stored().getTopic());
            return all.size() < Reference.MOST
                    && bytes + next.message().weight() <= MOST_BYTES
                    && next.isInBlockOf(first)
                    && first.finder().covers(next.finder())
                    && (next.queueId() == first.queueId() || canSpanQueues)
                    && (!named.addAll(next.queues()) || ReferenceStore.canName(named));
        }

        void add(Dispatch next) {
            all.add(next);
            queues.addAll(next.queues());
            bytes += next.message().weight();
        }

        List<DispatchStep> steps(ReferenceStore references) {
            boolean pays = form == Form.REFERENCE
                    ? all.size() >= FEWEST_FOR_REFERENCE || isLarge(all.get(0), references)
                    : all.size() >= FEWEST_FOR_BURST;
            return pays ? List.of(new DispatchStep(all, form)) : planCopies(all);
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
