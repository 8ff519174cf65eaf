// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.restore;

import java.io.IOException;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.member.PartitionSurvey;

/** Reads and writes at the present leader, for a separate member, which has no client of the metadata. */
public final class LeaderLink implements AccessLink {

    private final PartitionSurvey survey;
    private final PartitionSurvey.Result members;
    private final Host host;

    private LeaderLink(PartitionSurvey survey, Host host) {
        this.survey = survey;
        this.members = survey.run();
        this.host = host;
    }

    /** @throws IOException if there is no leader */
    public static LeaderLink open(PartitionSurvey survey, Host host) throws IOException {
        LeaderLink link = new LeaderLink(survey, host);
        // A new leader answers queries before it has applied its log. After a write, it has applied all of it.
        var _ = link.write(AccessStore.USERS, List.of());
        return link;
    }

    @Override
    public List<AccessStore.Row> find(String kind, List<String> names) throws IOException {
        return ((Answer.AccessPage) survey.askLeader(members, new Query.FindAccess(kind, names))).rows();
    }

    @Override
    public boolean write(String kind, List<AccessStore.Edit> edits) throws IOException {
        Entry entry = new Entry(0, "restore-" + host.newUuid(), 1, List.of(new Command.WriteAccess(kind, edits)));
        Result result = survey.writeAtLeader(members, entry).results().getFirst();
        if (result instanceof Result.Compared compared) {
            return compared.isAsExpected();
        }
        throw new IOException("the metadata refuses the write: " + result);
    }
}
