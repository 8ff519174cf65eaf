// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.meta.command.Answer;

/** Tells operators of a gateway what is wrong with the members, from the view of the leader. */
final class MemberProblems {

    /** Longer than a restart of a member. */
    private static final long SILENT_MILLIS = 30_000;

    /** On a node, {@code meta.sh status} finds no process. A gateway does not know the kind of another host. */
    private static final String STATUS = "mqtt.sh status (for a separate member: meta.sh status)";

    private static final String CHECK_DISK = ": check the disk and what else uses it, or replace the host";

    static final String NO_LEADER = "no leader of the metadata answers: most members must run, and one with a new disk "
            + "does not count. Start them, and on their hosts see " + STATUS;

    private MemberProblems() {}

    /** Each text has the cause and the remedy. */
    static List<String> of(List<Answer.Member> members) {
        List<String> problems = new ArrayList<>();
        for (Answer.Member member : members) {
            String name = "metadata member " + member.address();
            if (member.role().endsWith(Answer.Member.DIFFERS)) {
                problems.add(name + " has other metadata than the rest: run meta.sh members verify, and give the "
                        + "member that differs an empty data folder");
            } else if (member.role().equals(Answer.Member.JOINING)) {
                problems.add(name + " receives the metadata and has no vote yet: keep all other members running");
            } else if (member.role().contains(Answer.Member.HANGING_DISK)) {
                problems.add(name + " has a disk that hangs" + CHECK_DISK);
            } else if (member.role().contains(Answer.Member.SLOW_DISK)) {
                problems.add(name + " has a slow disk" + CHECK_DISK);
            } else if (member.role().contains(Answer.Member.UNREACHED)) {
                problems.add(name + " runs, but accepts no connections from some gateways or members: check the "
                        + "firewall and the routes, and on its host see " + STATUS);
            } else if (member.role().endsWith(Answer.Member.LOW_DISK)) {
                problems.add(
                        name + " has little room on its disk: free or add space, and on its host see meta.sh status");
            } else if (member.silentMillis() > SILENT_MILLIS) {
                problems.add(name + " does not answer the leader: start it or check its network, and on its host see "
                        + STATUS);
            }
        }
        if (members.size() == 2 && problems.isEmpty()) {
            problems.add("the metadata has two members, and stops if one fails: start or add a third");
        }
        return problems;
    }
}
