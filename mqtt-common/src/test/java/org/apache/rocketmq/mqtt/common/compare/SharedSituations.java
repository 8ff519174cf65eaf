// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import static org.apache.rocketmq.mqtt.common.compare.Situation.same;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.awaitility.Awaitility;

/** Shared subscriptions. A server may choose the member, so results tell what the members get together. */
final class SharedSituations {

    static final List<Situation> ALL = List.of(
            same("group-qos0", run -> eachMessageOnce(run, 0), "[1..30]; all members in order"),
            same("group-qos1", run -> eachMessageOnce(run, 1), "[1..30]; all members in order"),
            same("group-qos2", run -> eachMessageOnce(run, 2), "[1..30]; all members in order"),
            same("groups-are-separate", SharedSituations::separateGroups, "[1..5]; [1..5]; [1..5]; [1..5]"),
            same("member-with-own-subscription", SharedSituations::ownSubscription, "[1, 1]"),
            same("qos-of-member", SharedSituations::qosOfMember, "SUBACK 1; QoS 1"),
            new Situation("group-gets-no-retained", SharedSituations::noRetained, "[]", "[old]"),
            same("member-unsubscribes", SharedSituations::unsubscribes, "[1..10]"),
            same("only-member-sleeps", SharedSituations::onlyMemberSleeps, "[1..5]"),
            new Situation("absent-member", SharedSituations::absentMember, "10 of 10", "5 of 10"),
            new Situation("failed-member", SharedSituations::failedMember, "[job]", "[]"),
            new Situation("empty-group", SharedSituations::emptyGroup, "[1..5]", "[]"));

    private SharedSituations() {}

    private static String group(ScriptRun run) {
        return "$share/g/" + run.topic;
    }

    private static void eachMessageOnce(ScriptRun run, int qos) throws IOException {
        List<ScriptClient> members = new ArrayList<>();
        for (String name : List.of("a3", "b5", "c5")) {
            members.add(run.client(name).connect().subscribe(group(run), qos));
        }
        run.client("p3").connect().publishNumbers(run.topic, 30, qos, 0);
        Awaitility.await()
                .pollInSameThread()
                .atMost(Duration.ofMinutes(1))
                .until(() -> members.get(0).waiting()
                                + members.get(1).waiting()
                                + members.get(2).waiting()
                        >= 30);
        run.pass(2); // a copy may follow
        Comparator<String> byNumber = Comparator.comparing(Integer::valueOf);
        List<String> all = new ArrayList<>();
        boolean inOrder = true;
        for (ScriptClient member : members) {
            List<String> own = member.take(member.waiting());
            inOrder &=
                    !own.isEmpty() && own.equals(own.stream().sorted(byNumber).toList());
            all.addAll(own);
        }
        run.noteRanges(all.stream().sorted(byNumber).toList());
        run.note(inOrder ? "all members in order" : all.toString());
    }

    private static void separateGroups(ScriptRun run) throws IOException {
        List<ScriptClient> clients = new ArrayList<>();
        for (String filter : List.of(group(run), group(run) + "/#", "$share/h/" + run.topic, run.topic)) {
            clients.add(run.another().subscribe(filter, 1));
        }
        run.another().publishNumbers(run.topic, 5, 1, 0).publish(run.topic, ScriptClient.END, 1);
        for (ScriptClient client : clients) {
            run.noteRanges(client.takeUntilEnd());
        }
    }

    private static void ownSubscription(ScriptRun run) throws IOException {
        ScriptClient member = run.another().subscribe(List.of(group(run), run.topic), 1);
        run.noteRanges(member.publish(run.topic, "1", 1).take(2));
    }

    private static void qosOfMember(ScriptRun run) throws IOException {
        ScriptClient member = run.another().subscribe(group(run), 2).subscribe(group(run), 1);
        run.note(member.answer());
        run.note("QoS " + member.publish(run.topic, "job", 2).take().qos());
    }

    private static void noRetained(ScriptRun run) throws IOException {
        ScriptClient publisher = run.another().publish(run.topic, "old", 1, true, 0);
        run.noteMessages(run.another().subscribe(group(run), 1));
        publisher.publish(run.topic, "", 1, true, 0);
    }

    private static void unsubscribes(ScriptRun run) throws IOException {
        ScriptClient stays = run.another().subscribe(group(run), 1);
        run.another().subscribe(group(run), 1).unsubscribe(group(run)).publishNumbers(run.topic, 10, 1, 0);
        run.noteMessages(stays);
    }

    private static void onlyMemberSleeps(ScriptRun run) throws IOException {
        run.client("a3").persistent().connect().subscribe(group(run), 1).disconnect();
        run.another().publish(run.topic, "expires", 1, false, 1).publishNumbers(run.topic, 5, 1, 0);
        run.pass(4);
        run.noteMessages(run.client("a3").persistent().connect());
    }

    private static void absentMember(ScriptRun run) throws IOException {
        ScriptClient stays = run.another().subscribe(group(run), 1);
        run.client("a3").persistent().connect().subscribe(group(run), 1).disconnect();
        run.another().publishNumbers(run.topic, 10, 1, 0);
        stays.awaitMessages(5);
        run.pass(4);
        run.note(stays.waiting() + " of 10");
    }

    private static void failedMember(ScriptRun run) throws IOException {
        ScriptClient fails = run.another().subscribe(group(run), 1).publish(run.topic, "job", 1);
        fails.receive();
        ScriptClient stays = run.another().subscribe(group(run), 1);
        fails.drop();
        run.pass(2);
        run.noteMessages(stays);
    }

    private static void emptyGroup(ScriptRun run) throws IOException {
        run.another().subscribe(group(run), 1).unsubscribe(group(run)).publishNumbers(run.topic, 5, 1, 0);
        run.noteMessages(run.another().subscribe(group(run), 1));
    }
}
