// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.junit.jupiter.api.Test;

final class AbsentSessionChangeTest extends StateTestBase {
    private static final ClientId CAR = new ClientId("car");
    private static final QueueName GUARD = SessionField.CARRIED.name();

    private boolean change(SessionStore.Claim last, StartPoint expected, long run) {
        Command command =
                new Command.ChangeAbsentSession(last, GUARD, expected, List.of(SessionField.CARRIED.put("run", run)));
        return ((Result.Compared) writer.apply("n2", command)).isAsExpected();
    }

    private Answer.FoundClient find() {
        return (Answer.FoundClient) state.query(new Query.FindClient(CAR, true));
    }

    private long fencedByNextClaim(String client) {
        return writer.claim("n2", client, false, 3_600, null).fencedEpoch();
    }

    private SessionStore.Claim visit() {
        SessionStore.Claim claim = writer.claim("n1", "car", false, null).claim();
        writer.done("n1", new Command.ReleaseSession(claim, List.of()));
        return claim;
    }

    @Test
    void keepsTheEpochAndTheTimeOfTheSession() {
        SessionStore.Claim last = visit();
        Answer.Client before = find().client();
        writer.now += 60_000;

        assertThat(change(last, StartPoint.EARLIEST, 1)).isTrue();

        assertThat(find().client()).isEqualTo(before);
        assertThat(SessionField.CARRIED.valuesIn(find().state())).containsEntry("run", 1L);
    }

    @Test
    void changesNothingWhileOrAfterTheClientIsBack() {
        SessionStore.Claim earlier = visit();
        SessionStore.Claim connected = writer.claim("n1", "car", false, null).claim();
        assertThat(change(connected, StartPoint.EARLIEST, 1)).isFalse();

        writer.done("n1", new Command.ReleaseSession(connected, List.of()));

        assertThat(change(earlier, StartPoint.EARLIEST, 1)).isFalse();
        assertThat(SessionField.CARRIED.isIn(find().state())).isFalse();
    }

    @Test
    void onlyOneOfTwoChangesOfTheSameStateCounts() {
        SessionStore.Claim last = visit();

        assertThat(List.of(change(last, StartPoint.EARLIEST, 1), change(last, StartPoint.EARLIEST, 2)))
                .containsExactly(true, false);
        assertThat(change(
                        last, Objects.requireNonNull(find().state().positions().get(GUARD)), 3))
                .isTrue();
    }

    @Test
    void theNextClaimInheritsNoOlderChanges() {
        writer.done("n1", new Command.LeaveNode("n1", 1));
        writer.done("n1", new Command.JoinNode("n1", 2, "n1:1", null, Feature.namesIn(7)));
        SessionStore.Claim lapsed = writer.claim("n1", "car", false, null).claim();
        writer.claim("n1", "bus", false, null);
        writer.done("leader", new Command.ExpireNodes(Long.MAX_VALUE));
        writer.done("n2", new Command.JoinNode("n2", 1, "n2:1", null, Feature.namesIn(7)));

        assertThat(change(lapsed, StartPoint.EARLIEST, 1)).isTrue();

        assertThat(fencedByNextClaim("car")).isZero();
        assertThat(fencedByNextClaim("bus")).isPositive();
    }
}
