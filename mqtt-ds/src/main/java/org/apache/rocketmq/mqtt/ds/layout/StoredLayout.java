// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.layout;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.ds.broker.queue.DistinctNames;
import org.apache.rocketmq.mqtt.ds.send.BrokerChoice;
import org.apache.rocketmq.mqtt.ds.send.Layout;

/**
 * The bookmarks of the layout, as they were loaded together, and the writes that lead from there to the next step. Each
 * write is a comparison with {@code layout/step}.
 *
 * <table>
 *   <caption>Names below {@code layout/}</caption>
 *   <tr><td>{@code step}<td>counts three {@linkplain Phase phases} for each attempt to change the layout
 *   <tr><td>{@code now/by/CHOICE}, {@code now/on/BROKER}, {@code now/skips-slash}<td>the layout; {@code next/} has that of the attempt
 *   <tr><td>{@code cut/STEP/BROKER}<td>a log position
 *   <tr><td>{@code gateway/NAME/run}, {@code step}, {@code by}, {@code on}, {@code progress}<td>a {@link Member}
 * </table>
 */
record StoredLayout(NavigableMap<String, Long> all) {

    static final String PREFIX = "layout/";

    /** A session that was away for more changes gets the messages from before them in any order. */
    static final int MOST_CUTS = 64;

    private static final String STEP = PREFIX + "step";
    private static final String NOW = PREFIX + "now/";
    private static final String NEXT = PREFIX + "next/";
    private static final String CUT = PREFIX + "cut/";
    private static final String GATEWAY = PREFIX + "gateway/";
    private static final String SKIPS_SLASH = "skips-slash";
    private static final long ABSENT = -1;

    enum Phase {
        STEADY,
        /** Gateways hold new messages, and finish the others. */
        HOLD,
        /** The cut is stored, and gateways read their feeds up to it. */
        CUT
    }

    /**
     * What a gateway has stored about itself.
     *
     * @param step the last step that it has finished
     * @param choice hash of the choice that it wants, and of whether it wants to skip a leading slash
     * @param brokers hash of the brokers that it wants
     * @param progress rises during a hold while it is storing a backlog
     */
    record Member(long run, long step, long choice, long brokers, long progress) {

        static Member of(long run, long step, Layout wanted) {
            String choice = wanted.choice().text() + (wanted.skipsSlash() ? ' ' + SKIPS_SLASH : "");
            return new Member(run, step, hash(choice), hash(String.join("/", wanted.brokers())), 0);
        }

        Member withProgress(long now) {
            return new Member(run, step, choice, brokers, now);
        }

        private static long hash(String text) {
            return DistinctNames.hash(text, 0, text.length()) >>> 1;
        }
    }

    /** The arguments of {@code Bookmarks.saveIf}. */
    record Write(Map<String, Long> expected, Map<String, Long> changes) {}

    boolean exists() {
        return all.containsKey(STEP);
    }

    long step() {
        return all.getOrDefault(STEP, ABSENT);
    }

    Phase phase() {
        return Phase.values()[Math.floorMod(step(), Phase.values().length)];
    }

    /** The last step that was {@link Phase#STEADY}. */
    long attempt() {
        return step() - step() % Phase.values().length;
    }

    Layout now() {
        return new Layout(
                BrokerChoice.ofText(below(NOW + "by/").firstKey()),
                below(NOW + "on/").keySet(),
                all.containsKey(NOW + SKIPS_SLASH));
    }

    /** Those of the finished changes, the oldest first. */
    List<StartPoint> cuts() {
        return cutsByStep().headMap(attempt()).values().stream()
                .map(StartPoint::new)
                .toList();
    }

    /** That of the attempt, in {@link Phase#CUT}. */
    StartPoint nextCut() {
        return new StartPoint(below(CUT + attempt() + '/'));
    }

    private NavigableMap<Long, Map<String, Long>> cutsByStep() {
        NavigableMap<Long, Map<String, Long>> cuts = new TreeMap<>();
        below(CUT).forEach((name, mark) -> {
            int slash = name.indexOf('/');
            cuts.computeIfAbsent(Long.valueOf(name.substring(0, slash)), first -> new TreeMap<>())
                    .put(name.substring(slash + 1), mark);
        });
        return cuts;
    }

    NavigableMap<String, Member> members() {
        NavigableMap<String, Member> members = new TreeMap<>();
        below(GATEWAY).forEach((name, run) -> {
            if (name.endsWith("/run")) {
                String node = name.substring(0, name.lastIndexOf('/'));
                ToLongFunction<String> field = own -> all.getOrDefault(GATEWAY + node + '/' + own, ABSENT);
                members.put(
                        node,
                        new Member(
                                run,
                                field.applyAsLong("step"),
                                field.applyAsLong("by"),
                                field.applyAsLong("on"),
                                field.applyAsLong("progress")));
            }
        });
        return members;
    }

    /** The layout with those parts of a wanted one that all gateways want. */
    Layout agreed(Layout wanted) {
        Member own = Member.of(0, 0, wanted);
        Collection<Member> members = members().values();
        Layout chosen = members.stream().allMatch(each -> each.choice == own.choice) ? wanted : now();
        return new Layout(
                chosen.choice(),
                (members.stream().allMatch(each -> each.brokers == own.brokers) ? wanted : now()).brokers(),
                chosen.skipsSlash());
    }

    Write create(Layout first) {
        return toStep(0, entriesOf(NOW, first));
    }

    Write put(String node, Member member) {
        Map<String, Long> changes = new TreeMap<>();
        changes.put(GATEWAY + node + "/run", member.run);
        changes.put(GATEWAY + node + "/step", member.step);
        changes.put(GATEWAY + node + "/by", member.choice);
        changes.put(GATEWAY + node + "/on", member.brokers);
        changes.put(GATEWAY + node + "/progress", member.progress);
        return new Write(Map.of(STEP, step()), changes);
    }

    /** For a run that has ended. Has no effect if the next one has taken its name. */
    Write remove(String node, Member member) {
        return new Write(Map.of(GATEWAY + node + "/run", member.run), removalOf(GATEWAY + node + '/'));
    }

    /** Has no effect if a gateway wants something else by now: it would not look for the attempt. */
    Write begin(Layout next) {
        Write write = toStep(step() + 1, entriesOf(NEXT, next));
        Map<String, Long> expected = new TreeMap<>(write.expected);
        below(GATEWAY).forEach((name, value) -> expected.put(GATEWAY + name, value));
        return new Write(expected, write.changes);
    }

    /** No cut is before an earlier one, or the brokers of a session could wait for each other. */
    Write cutAt(StartPoint ends) {
        List<StartPoint> earlier = cuts();
        Map<String, Long> changes = new TreeMap<>();
        ends.marks()
                .forEach((broker, end) -> changes.put(
                        CUT + attempt() + '/' + broker,
                        earlier.stream().mapToLong(cut -> cut.at(broker)).reduce(end, Math::max)));
        return toStep(step() + 1, changes);
    }

    Write commit() {
        Map<String, Long> changes = removalOf(NOW);
        changes.putAll(removalOf(NEXT));
        below(NEXT).forEach((name, value) -> changes.put(NOW + name, value));
        NavigableMap<Long, Map<String, Long>> cuts = cutsByStep();
        if (cuts.size() > MOST_CUTS) {
            changes.putAll(removalOf(CUT + cuts.firstKey() + '/'));
        }
        return toStep(step() + 1, changes);
    }

    Write abort() {
        Map<String, Long> changes = removalOf(NEXT);
        changes.putAll(removalOf(CUT + attempt() + '/'));
        return toStep(attempt() + Phase.values().length, changes);
    }

    private Write toStep(long next, Map<String, Long> changes) {
        changes.put(STEP, next);
        return new Write(Map.of(STEP, step()), changes);
    }

    private static Map<String, Long> entriesOf(String prefix, Layout layout) {
        Map<String, Long> entries = new TreeMap<>();
        entries.put(prefix + "by/" + layout.choice().text(), 1L);
        layout.brokers().forEach(broker -> entries.put(prefix + "on/" + broker, 1L));
        if (layout.skipsSlash()) {
            entries.put(prefix + SKIPS_SLASH, 1L);
        }
        return entries;
    }

    private Map<String, Long> removalOf(String prefix) {
        Map<String, Long> changes = new TreeMap<>();
        below(prefix).keySet().forEach(name -> changes.put(prefix + name, ABSENT));
        return changes;
    }

    /** By the rest of their names. */
    private NavigableMap<String, Long> below(String prefix) {
        NavigableMap<String, Long> found = new TreeMap<>();
        all.subMap(prefix, prefix + Character.MAX_VALUE)
                .forEach((name, value) -> found.put(name.substring(prefix.length()), value));
        return found;
    }
}
