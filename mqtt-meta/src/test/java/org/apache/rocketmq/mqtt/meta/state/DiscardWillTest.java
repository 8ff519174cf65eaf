// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.junit.jupiter.api.Test;

final class DiscardWillTest extends StateTestBase {

    private static Will will(long delaySeconds) {
        return new Will(
                new TopicName("t"),
                Payload.EMPTY,
                Qos.AT_MOST_ONCE,
                false,
                delaySeconds,
                Will.NEVER,
                PublishProperties.NONE);
    }

    private boolean isDue(Claim claim, String node, long run) {
        return !((Answer.WillPage) state.query(new Query.FindDueWill(node, run, claim.epoch())))
                .wills()
                .isEmpty();
    }

    @Test
    void nextClaimFindsNoWill() {
        writer.done(
                "n1",
                new Command.DiscardWill(writer.claim("n1", "c", true, will(0)).claim()));

        assertThat(writer.claim("n1", "c", true, null).overtaken()).isNull();
    }

    @Test
    void deletesAWillThatTheNextClaimHasMadeDue() {
        writer.join("n2", 1);
        Claim first = writer.claim("n1", "c", true, will(0)).claim();
        writer.claim("n2", "c", true, will(0));
        assertThat(List.of(isDue(first, "n2", 1), isDue(first, "n2", 2), isDue(first, "n1", 1)))
                .containsExactly(true, false, false);

        writer.done("n1", new Command.DiscardWill(first));

        assertThat(isDue(first, "n2", 1)).isFalse();
        assertThat(writer.claim("n2", "c", true, null).overtaken())
                .as("the will of the second claim")
                .isNotNull();
    }

    @Test
    void deletesWillsThatWaitAfterTheEndOfALease() {
        Claim delayed = writer.claim("n1", "c", false, will(5)).claim();
        Claim drained = writer.claim("n1", "d", true, will(0)).claim();
        writer.done("n1", new Command.DelayWill(drained, 5_000));
        writer.done("leader", new Command.ExpireNodes(Long.MAX_VALUE));
        assertThat(state.nextDueMillis()).isEqualTo(writer.now + 5_000);

        writer.done("n1", new Command.DiscardWill(delayed));
        writer.done("n1", new Command.DiscardWill(drained));

        assertThat(state.nextDueMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void keepsAWillThatAnotherNodeMayHaveRetained() {
        Will retained = new Will(new TopicName("t"), Payload.ofUtf8("gone"), Qos.AT_LEAST_ONCE, true);
        Claim kept = writer.claim("n1", "c", true, retained).claim();
        Claim deleted = writer.claim("n1", "d", true, will(0)).claim();
        writer.done("leader", new Command.ExpireNodes(Long.MAX_VALUE));
        writer.join("n2", 1);

        writer.done("n1", new Command.DiscardWill(kept));
        writer.done("n1", new Command.DiscardWill(deleted));

        assertThat(List.of(isDue(kept, "n2", 1), isDue(deleted, "n2", 1))).containsExactly(true, false);
    }
}
