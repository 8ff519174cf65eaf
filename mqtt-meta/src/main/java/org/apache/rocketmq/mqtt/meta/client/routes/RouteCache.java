// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.routes;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.RouteRow.Kind;
import org.jspecify.annotations.Nullable;

/**
 * The owners of the summarized filters and clients that this node has asked for, also if there are none. A question
 * collects the changes of its key from before the query is sent. With them, the answer is exact as soon as the changes
 * have reached its revision, and later changes keep it so.
 *
 * <p>Safe for any thread; {@link #ownersOf} takes no lock.
 */
public final class RouteCache {

    /** For each question and each answer, a key counts once more for so many characters. */
    private static final int CHARACTERS_OF_ENTRY = 128;

    /** Further keys stay unknown. */
    private static final int MOST_QUESTIONS = 50_000;

    private final Map<String, Entry> filters = new ConcurrentHashMap<>();
    private final Map<String, Entry> clients = new ConcurrentHashMap<>();

    // guarded by this
    private final Set<Entry> questions = new LinkedHashSet<>();
    private final Queue<Entry> answered = new ArrayDeque<>();
    private long weightOfQuestions;
    private long weightOfAnswers;

    public static final class Entry {
        public final Kind kind;
        public final String key;

        /** Whether changes of the key were missed, so that the listeners must be told of its owners. */
        final boolean isRepeated;

        /** Immutable; null until the answer has come. */
        private volatile @Nullable List<String> owners;

        private volatile boolean isUsed;

        /** The last change of each owner since the question. Guarded by the cache. */
        private @Nullable Map<String, Boolean> changes;

        private Entry(Kind kind, String key, boolean isRepeated) {
            this.kind = kind;
            this.key = key;
            this.isRepeated = isRepeated;
        }

        private int weight() {
            return 1 + key.length() / CHARACTERS_OF_ENTRY;
        }
    }

    /** Null if they are not known. */
    @Nullable
    List<String> ownersOf(Kind kind, String key) {
        Entry entry = entries(kind).get(key);
        if (entry == null) {
            return null;
        }
        if (!entry.isUsed) {
            entry.isUsed = true;
        }
        return entry.owners;
    }

    /** Whether the owners are known. If not, the key becomes one of the {@link #questions}. */
    boolean knows(Kind kind, String key) {
        if (ownersOf(kind, key) != null) {
            return true;
        }
        synchronized (this) {
            if (weightOfQuestions < MOST_QUESTIONS) {
                ask(kind, key, false);
            }
        }
        return false;
    }

    private void ask(Kind kind, String key, boolean isRepeated) {
        Entry entry = new Entry(kind, key, isRepeated);
        if (entries(kind).putIfAbsent(key, entry) == null) {
            questions.add(entry);
            weightOfQuestions += entry.weight();
        }
    }

    synchronized List<Entry> questions() {
        return List.copyOf(questions);
    }

    synchronized void change(RouteRow row) {
        Entry entry = entries(row.kind()).get(row.key());
        if (entry == null) {
            return;
        }
        List<String> owners = entry.owners;
        if (owners != null) {
            entry.owners = with(owners, Map.of(row.owner(), row.isPresent()));
        } else {
            entry.changes = entry.changes == null ? new LinkedHashMap<>() : entry.changes;
            entry.changes.put(row.owner(), row.isPresent());
        }
    }

    /** To be called when the changes have reached the revision of the answer. Ignores a second answer. */
    synchronized void answer(Entry question, List<String> owners) {
        if (questions.remove(question)) {
            question.owners = with(owners, question.changes == null ? Map.of() : question.changes);
            question.changes = null;
            question.isUsed = true;
            answered.add(question);
            weightOfQuestions -= question.weight();
            weightOfAnswers += question.weight();
        }
    }

    private static List<String> with(List<String> owners, Map<String, Boolean> changes) {
        List<String> changed = new ArrayList<>(owners);
        changes.forEach((owner, isPresent) -> {
            changed.remove(owner);
            if (isPresent) {
                changed.add(owner);
            }
        });
        return List.copyOf(changed);
    }

    /**
     * Forgets the oldest answers. One that has come or was used since its last turn gets another, because its caller may wait
     * for the next query. Such answers may exceed the limit by {@link #MOST_QUESTIONS}.
     */
    synchronized void shrinkTo(long most) {
        for (int turns = answered.size(); weightOfAnswers > (turns > 0 ? most : most + MOST_QUESTIONS); turns--) {
            Entry oldest = answered.remove();
            if (oldest.isUsed && turns > 0) {
                oldest.isUsed = false;
                answered.add(oldest);
            } else {
                entries(oldest.kind).remove(oldest.key);
                weightOfAnswers -= oldest.weight();
            }
        }
    }

    /** After changes were missed, makes questions of all keys, and of further clients. */
    synchronized void askAgain(List<String> furtherClients) {
        List<Entry> former = new ArrayList<>(answered);
        former.addAll(questions);
        filters.clear();
        clients.clear();
        answered.clear();
        questions.clear();
        weightOfAnswers = 0;
        weightOfQuestions = 0;
        furtherClients.forEach(client -> ask(Kind.PEER, client, true));
        former.forEach(entry -> ask(entry.kind, entry.key, true));
    }

    private Map<String, Entry> entries(Kind kind) {
        return kind == Kind.FILTER ? filters : clients;
    }
}
