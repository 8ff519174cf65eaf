// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.ds.broker.EffectiveNameBudget.Risk;
import org.apache.rocketmq.mqtt.ds.internal.NameBudget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EffectiveNameBudgetTest {

    private static final NameBudget DEFAULT = new NameBudget(1_000, true);

    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private boolean isUpgradeOver = true;
    private long nanos;

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000, 5_000})
    void aKeyThatIsSetAppliesAndDecidesNothingAboutTheDefault(int names) {
        assertThat(started(new NameBudget(names, false), true).names()).isEqualTo(names);

        assertThat(started(DEFAULT, false).names()).isZero();
    }

    @Test
    void theTimeOfCountingBeginsWhenNoGatewayCanGoBack() {
        isUpgradeOver = false;
        EffectiveNameBudget budget = started(DEFAULT, false);
        budget.poll(Risk.NONE);
        nanos += EffectiveNameBudget.COUNTING_NANOS;
        budget.poll(Risk.LOW);
        isUpgradeOver = true;
        budget.poll(Risk.LOW);
        nanos += EffectiveNameBudget.COUNTING_NANOS - 1;
        budget.poll(Risk.LOW);
        assertThat(budget.names()).isZero();

        nanos++;
        budget.poll(Risk.LOW);

        assertThat(budget.names()).isEqualTo(1_000);
    }

    @Test
    void allGatewaysKeepTheDefaultOnceOneHasDecided() {
        EffectiveNameBudget other = started(DEFAULT, false);
        started(DEFAULT, false).poll(Risk.NONE);

        other.poll(Risk.HIGH);

        assertThat(other.names()).isEqualTo(1_000);
        assertThat(started(DEFAULT, false).names()).isEqualTo(1_000);
    }

    private EffectiveNameBudget started(NameBudget setting, boolean isNew) {
        EffectiveNameBudget budget = new EffectiveNameBudget(setting, metadata, () -> isUpgradeOver, () -> nanos);
        budget.start(isNew).toCompletableFuture().join();
        return budget;
    }
}
