// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.meta.member.MemberRequest;
import org.apache.rocketmq.mqtt.meta.member.Probe;
import org.junit.jupiter.api.Test;

final class MemberProbesTest {

    private final Member leader = new Member();
    private final Member follower = new Member();
    private final MemberProbes probes = new MemberProbes("one", Map.of("a:1", leader, "b:1", follower));

    private static final class Member implements MemberProbes.Target {
        final List<MemberRequest> received = new ArrayList<>();
        boolean isCutOff;
        long requests;
        long answers;
        int disconnections;

        @Override
        public void probe(byte[] request) {
            received.add(MemberRequest.CODEC.decode(request));
            requests++;
            answers += isCutOff ? 0 : 1;
        }

        @Override
        public long requests() {
            return requests;
        }

        @Override
        public long answers() {
            return answers;
        }

        @Override
        public void disconnect() {
            disconnections++;
        }
    }

    private void assertNextProbeNames(String... unreached) {
        probes.check();
        assertThat(follower.received)
                .last()
                .isEqualTo(new MemberRequest.RunQuery(
                        Probe.ofGateway("one", Set.of(unreached)).query()));
    }

    @Test
    void tellsTheOthersOfAMemberThatDoesNotAnswer() {
        leader.isCutOff = true;
        for (int i = 0; i < MemberProbes.SILENT_CHECKS; i++) {
            assertNextProbeNames();
        }
        assertNextProbeNames("a:1");

        leader.answers++;
        assertNextProbeNames();
    }

    @Test
    void afterACutFromAllMembersTheLeaderGetsANewConnectionAndNewPatience() {
        leader.isCutOff = true;
        follower.isCutOff = true;
        for (int i = 0; i <= MemberProbes.SILENT_CHECKS; i++) {
            probes.check();
        }

        follower.isCutOff = false;
        follower.answers++;
        for (int i = 0; i < MemberProbes.SILENT_CHECKS; i++) {
            assertNextProbeNames();
        }
        assertNextProbeNames("a:1");
        assertThat(leader.disconnections).isOne();
        assertThat(follower.disconnections).isZero();
    }

    @Test
    void membersThatAnswerGetFewProbes() {
        for (int i = 0; i < 3 * MemberProbes.CHECKS_PER_QUIET_ROUND; i++) {
            assertNextProbeNames();
        }

        assertThat(follower.received).hasSize(3);
    }

    @Test
    void aLeaderThatFallsSilentBetweenTwoRoundsIsReportedAsSoon() {
        assertNextProbeNames();
        assertNextProbeNames();
        leader.isCutOff = true;
        leader.requests++;

        for (int i = 1; i < MemberProbes.SILENT_CHECKS; i++) {
            assertNextProbeNames();
        }
        assertNextProbeNames("a:1");
    }

    @Test
    void aBusyMemberThatAnswersOtherRequestsIsReached() {
        leader.isCutOff = true;
        for (int i = 0; i < 3 * MemberProbes.SILENT_CHECKS; i++) {
            leader.answers++;
            assertNextProbeNames();
        }
    }
}
