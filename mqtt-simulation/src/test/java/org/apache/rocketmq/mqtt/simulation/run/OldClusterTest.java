// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.cluster.Age;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Job;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stories of clusters that have an {@link Age}. Times are in milliseconds. */
final class OldClusterTest {

    @Test
    void theAgeChangesNoStepOfASeed() {
        Plan<Variant> old = Plans.of(3, null, null, null, Plans.Start.OLD);
        Plan<Variant> young = Plans.of(3, null, null, null, Plans.Start.NEW);

        assertThat(old.steps()).isEqualTo(young.steps());
        assertThat(Age.isOld(old.variant())).isTrue();
        assertThat(Age.isOld(young.variant())).isFalse();
    }

    /** Behind a boundary, offsets count from 2^40. So unread entries get the offsets of those that were read. */
    @ParameterizedTest
    @ValueSource(longs = {(1L << 40) - 1, (1L << 40) + 10_000})
    void aBoundaryMakesNoCopiesOfMessagesInAnOldBucket(long offset) {
        Profile first = Profile.of("j0", Profile.Protocol.AMQP, 1, 0);
        Profile second = Profile.of("j1", Profile.Protocol.AMQP, 2, 0);
        List<Step> steps = List.of(
                at(5_915, new Action.Connect(first)),
                at(6_308, new Action.PublishJobs(second, List.of(1, 0, Job.EXPIRES, 1))),
                at(6_858, new Action.PublishJobs(second, List.of(Job.EXPIRES, Job.EXPIRES, 2, 1))),
                at(7_590, new Action.PublishJobs(first, List.of(1))));
        BrokerSetup broker = new BrokerSetup(Flavour.V5, Replication.CONTROLLER_ASYNC, false, true, true);
        Variant variant = new Variant(List.of(broker), new TreeMap<>()).with(Variant.MOST_NAMES, "20");

        Outcome outcome = Run.of(new Plan<>(62, Age.BUCKET_OFFSET.set(variant, offset), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts()).containsEntry("job-lost judged", 9L);
    }

    private static Step at(long millis, Action action) {
        return new ClientStep(Duration.ofMillis(millis), action);
    }
}
