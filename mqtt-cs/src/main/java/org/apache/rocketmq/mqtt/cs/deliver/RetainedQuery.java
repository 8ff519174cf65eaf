// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.state.RetainedPosition;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.cs.deliver.memory.DeliveryMemory;
import org.apache.rocketmq.mqtt.cs.deliver.memory.RetainedDeduplicator;
import org.apache.rocketmq.mqtt.cs.memory.CachedMessage;
import org.jspecify.annotations.Nullable;

/**
 * Reads the retained messages for one filter of a SUBSCRIBE page by page and records how far they were sent. Live
 * messages of the subscription wait until the last page is sent, or a read fails. Event loop only.
 */
final class RetainedQuery {

    final QueueSubscription subscription;
    final RetainedStore store;
    TopicFilter filter;
    /** Filters to be read after the first. */
    private final Queue<TopicFilter> otherFilters = new ArrayDeque<>(0);

    /** Revision up to which the first page was complete: later messages come live. 0 if that is not known. */
    private long revision;

    private @Nullable RetainedPage page;
    private int nextInPage;
    /** Where the next page begins. */
    @Nullable
    TopicName after;

    /** Whether the first page was read before the SUBACK, or could not be. */
    boolean firstPageDone;

    /** Whether an earlier connection may have got some of the live messages. */
    boolean isResumed;

    /** {@link SubscriptionTerms#passedWithRetain} when the last read began. */
    private int passedBeforeRead;

    /** Whether a live message has overtaken a read. Then they wait for the further reads, until one fails. */
    private boolean wasOvertaken;

    private final Pause pause;
    private boolean pausing;
    /** Whether no live message has passed since the first page. */
    private boolean isUnbroken;

    private @Nullable RetainedDeduplicator deduplicator;

    /**
     * The filters of one SUBSCRIBE go live together, because a client may take the first live message for the end of
     * all lists. See {@code RetainedPrefetchTest#sendsTheListsOfAllFiltersBeforeALiveMessageOfOne}.
     */
    static final class Pause {
        private final Queue<QueueSubscription> finished = new ArrayDeque<>(0);
        private int running;

        private void end(QueueSubscription subscription) {
            finished.add(subscription);
            running--;
            while (running == 0 && !finished.isEmpty()) {
                finished.remove().resume();
            }
        }
    }

    RetainedQuery(QueueSubscription subscription, TopicFilter filter, RetainedStore store) {
        this(subscription, filter, store, new Pause());
    }

    RetainedQuery(QueueSubscription subscription, TopicFilter filter, RetainedStore store, Pause pause) {
        this.pause = pause;
        this.subscription = subscription;
        this.filter = filter;
        this.store = store;
    }

    /** Continues a query of the connection's last gateway. */
    RetainedQuery(QueueSubscription subscription, DeliveryMemory.RestOfList rest, RetainedStore store) {
        this(subscription, rest.filters().get(0), store);
        otherFilters.addAll(rest.filters().subList(1, rest.filters().size()));
        after = rest.after();
        revision = rest.revision();
        deduplicator = revision > 0 ? subscription.deduplicate() : null;
        if (rest.pausesLive()) {
            pauseLive();
        }
    }

    /** Continues a query of a stored session. */
    RetainedQuery(QueueSubscription subscription, RetainedPosition from, RetainedStore store) {
        this(subscription, Objects.requireNonNull(subscription.filter), store);
        after = from.after();
        revision = from.revision();
        deduplicator = subscription.deduplicate();
    }

    RetainedPosition position() {
        return new RetainedPosition(rest().after(), revision);
    }

    /**
     * Whether the rest must follow a reconnect: a message may be sent with QoS 1 or 2, or has to wait.
     *
     * @param canSend false while the socket is full, and after a drain has ended the deliveries
     */
    boolean isWorthStoring(boolean canSend) {
        // A drain still lets the SUBACK out, so even messages of QoS 0 must follow on the next connection
        // (RetainedPrefetchTest#sendsTheRetainedMessagesOfASubscribeThatMeetsADrainAfterTheReconnect_MQTT_3_3_1_6).
        return subscription.granted != Qos.AT_MOST_ONCE
                && (page == null
                        || page.next() != null
                        || page.messages().stream()
                                .anyMatch(message -> !canSend || message.head().qos() != Qos.AT_MOST_ONCE));
    }

    DeliveryMemory.RestOfList rest() {
        TopicName passed = page == null || nextInPage == 0
                ? after
                : page.messages().get(nextInPage - 1).head().topic();
        return new DeliveryMemory.RestOfList(
                Stream.concat(Stream.of(filter), otherFilters.stream()).toList(), passed, revision, pausing);
    }

    /** A query for the retained messages of some topics, for the same subscription. */
    RetainedQuery forTopics(List<TopicName> topics) {
        RetainedQuery query = new RetainedQuery(subscription, filter, store);
        topics.forEach(topic -> query.otherFilters.add(new TopicFilter(topic.value())));
        query.filter = query.otherFilters.remove();
        return query;
    }

    /** The revision whose values the next page may have, because all later ones follow live; otherwise 0. */
    long asOf() {
        return isUnbroken && deduplicator != null && deduplicator.knowsAllLive() ? revision : 0;
    }

    void beginRead() {
        passedBeforeRead = subscription.passedWithRetain;
        // A busy topic could outdate each read. So after the first time, live messages wait for the read
        // (RetainedPrefetchTest#liveMessagesOvertakeOnlyOneRead).
        if (wasOvertaken) {
            pauseLive();
        }
    }

    /**
     * A page has come, so live messages wait from now on. They have waited neither for the first read nor after a
     * failed one, because the store may not answer. If a live message with RETAIN has passed during this read, the page
     * may have the older value of its topic, which would follow the newer value.
     * See {@code RetainedPrefetchTest#deliversLiveMessagesDuringTheFirstReadAndNoOlderOneAfterThem}.
     *
     * @return false if the page is released and must be read again
     */
    boolean accepts(RetainedPage found) {
        if (!pausing && passedBeforeRead != subscription.passedWithRetain) {
            wasOvertaken = true;
            found.release();
            return false;
        }
        pauseLive();
        return true;
    }

    void readFailed() {
        wasOvertaken = false;
        resumeLive();
    }

    /** @param keep false if there is no memory for the page: it is read again later */
    void firstPageRead(RetainedPage first, boolean keep) {
        firstPageDone = true;
        revision = first.revision();
        isUnbroken = true;
        subscription.prefetched(revision);
        if (keep) {
            page = first;
        } else {
            first.release();
        }
        // A page that is read later can have messages that also come live. The deduplicator lets the client get each
        // only once (RetainedOnceTest#deliversChangesDuringALongListOnceWithoutRetain).
        if (revision > 0 && (!keep || first.next() != null || hasLaterMessages(first))) {
            deduplicator = subscription.deduplicate();
        }
    }

    /** A page that is joined from several reads can have messages that come live too. */
    private static boolean hasLaterMessages(RetainedPage page) {
        return page.messages().stream().anyMatch(message -> message.head().revision() > page.revision());
    }

    /** The first page could not be read before the SUBACK. */
    void firstPageFailed() {
        firstPageDone = true;
        subscription.prefetched(0);
        readFailed();
    }

    void pauseLive() {
        if (!pausing) {
            pausing = true;
            pause.running++;
            subscription.pause();
        }
    }

    private void resumeLive() {
        isUnbroken = false;
        if (pausing) {
            pausing = false;
            pause.end(subscription);
        }
    }

    void pageRead(RetainedPage next) {
        page = next;
        nextInPage = 0;
    }

    boolean hasPage() {
        return page != null;
    }

    /** Whether the query found no message at all. */
    boolean isEmpty() {
        return page != null && page.messages().isEmpty() && page.next() == null;
    }

    int pageBytes() {
        return page == null ? 0 : page.bytes();
    }

    /** The next message to be sent with the RETAIN flag; null at the end of the page. */
    @Nullable
    CachedMessage next() {
        while (page != null && nextInPage < page.messages().size()) {
            CachedMessage next = page.messages().get(nextInPage);
            if (!comesLive(next.head())) {
                return next;
            }
            nextInPage++;
        }
        return null;
    }

    private boolean comesLive(Message message) {
        if (deduplicator != null && deduplicator.isOutdated(message)) {
            return true; // an overlapping filter has delivered a later one
        }
        // A message up to the revision of the first page is skipped live, so the list must send it. A withheld message
        // never comes live, and must not be awaited (RetainedSenderTest#doesNotAwaitTheLiveMessagesOfForbiddenTopics).
        if (deduplicator == null || message.revision() <= revision || subscription.withholds(message)) {
            return false;
        } else if (revision == 0) {
            // The first read has failed, so no revision tells which messages are new. Only those that have come count.
            return deduplicator.cameLive(message);
        }
        // A newer message of QoS 1 or 2 was in the queue of the stored session. An earlier connection may have got it,
        // of which this deduplicator knows nothing.
        boolean isKeptBySession = message.qos().min(subscription.granted) != Qos.AT_MOST_ONCE;
        return (isResumed && isKeptBySession) || deduplicator.comesLive(message);
    }

    /** The message of the last {@link #next} was sent. */
    void sent() {
        Objects.requireNonNull(page).messages().get(nextInPage++).release();
    }

    /** Frees the page. @return whether another one must be read */
    boolean endPage() {
        after = page == null ? after : page.next();
        dropPage();
        if (after == null && !otherFilters.isEmpty()) {
            filter = otherFilters.remove();
            return true;
        }
        return after != null;
    }

    void dropPage() {
        if (page != null) {
            page.release();
        }
        page = null;
    }

    void end() {
        dropPage();
        resumeLive();
        if (deduplicator != null) {
            deduplicator.release();
            deduplicator = null;
        }
    }
}
