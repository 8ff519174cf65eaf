// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.jspecify.annotations.Nullable;

/** The {@link CommitLogState} of a broker as bookmarks. Release d44a9946 has stored only the first four. */
public record CommitLogBookmarks(String broker) {

    public static final String PREFIX = "broker/";

    /** The expected value of a bookmark that does not exist. As a new value, it removes the bookmark. */
    public static final long ABSENT = -1;

    private static final String GENERATION = "/era";
    private static final String START = "/start";
    private static final String MARK = "/mark";
    private static final String FIRST_MARK = "/first";

    /** Followed by the number of an earlier generation. */
    private static final String START_OF = "/start/";

    private static final String BOOT = "/boot";
    private static final String EPOCH = "/epoch";
    private static final String MARKED = "/marked";

    /** The mark that the three before belong to. It differs in stored data whose last mark is from an earlier release. */
    private static final String TERM_MARK = "/term-mark";

    /** The mark at the orderly end of a gateway. */
    private static final String LAST_MARK = "/last-mark";

    /** Exists while a broker is removed for good. */
    private static final String REMOVED = "/removed";

    /** The {@link Bookmarks#RESTORE} at the last write. With another one, the state is from a backup. */
    private static final String RESTORE = "/restore";

    /** The names of the brokers that have a state among the bookmarks. */
    public static List<String> brokersIn(Map<String, Long> found) {
        return found.keySet().stream()
                .filter(key -> key.endsWith(GENERATION))
                .map(key -> key.substring(PREFIX.length(), key.length() - GENERATION.length()))
                .toList();
    }

    /** The bookmarks that must be unchanged for a write: the generation, and the master if it is known. */
    public Map<String, Long> expected(@Nullable CommitLogState stored) {
        if (stored == null || !stored.term().isKnown()) {
            return new TreeMap<>(Map.of(key(GENERATION), stored == null ? ABSENT : stored.generation()));
        }
        return new TreeMap<>(Map.of(
                key(GENERATION),
                stored.generation(),
                key(BOOT),
                stored.term().bootMillis(),
                key(EPOCH),
                stored.term().epoch()));
    }

    public String generationKey() {
        return key(GENERATION);
    }

    public String lastMarkKey() {
        return key(LAST_MARK);
    }

    public String restoreKey() {
        return key(RESTORE);
    }

    public String removedKey() {
        return key(REMOVED);
    }

    private String key(String suffix) {
        return PREFIX + broker + suffix;
    }

    public @Nullable CommitLogState read(Map<String, Long> found) {
        Long generation = found.get(key(GENERATION));
        Long start = found.get(key(START));
        Long mark = found.get(key(MARK));
        Long first = found.get(key(FIRST_MARK));
        if (generation == null || start == null || mark == null || first == null) {
            return null;
        }
        List<Long> starts = new ArrayList<>(List.of(start));
        while (starts.size() < CommitLogState.MAX_STARTS) {
            Long earlier = found.get(key(START_OF + (generation - starts.size())));
            if (earlier == null) {
                break;
            }
            starts.add(earlier);
        }
        MasterTerm term = mark.equals(found.get(key(TERM_MARK)))
                ? new MasterTerm(found.getOrDefault(key(BOOT), 0L), found.getOrDefault(key(EPOCH), 0L))
                : MasterTerm.UNKNOWN;
        return new CommitLogState(
                generation, List.copyOf(starts), mark, first, term, found.getOrDefault(key(MARKED), 0L));
    }

    /** @param withEarlierStarts false if the generation is stored already */
    public Map<String, Long> write(CommitLogState state, boolean withEarlierStarts) {
        Map<String, Long> all = new TreeMap<>(Map.of(
                key(GENERATION), state.generation(),
                key(START), state.starts().get(0),
                key(MARK), state.mark(),
                key(FIRST_MARK), state.firstMark(),
                key(BOOT), state.term().bootMillis(),
                key(EPOCH), state.term().epoch(),
                key(MARKED), state.markedMillis(),
                key(TERM_MARK), state.mark()));
        if (withEarlierStarts) {
            for (int i = 1; i < state.starts().size(); i++) {
                all.put(key(START_OF + (state.generation() - i)), state.starts().get(i));
            }
            if (state.generation() >= CommitLogState.MAX_STARTS) {
                all.put(key(START_OF + (state.generation() - CommitLogState.MAX_STARTS)), ABSENT);
            }
        }
        return all;
    }
}
