// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.LoginRules;

/** Tells operators what rules mean for the clients of this gateway. Safe for any thread. */
public interface RulesOfClients {

    /** Empty if the client is not connected here. */
    LoginRules rulesOf(ClientId client);

    /** Finds the clients that would lose a right. Blocks while it parses the draft, and compares on the given thread. */
    CompletionStage<Preview> preview(Draft draft, Executor thread);

    record Draft(Tenant tenant, String text) {}

    /**
     * An example of what a client would lose.
     *
     * @param action with the topic, as for {@code Authorizer.ruleAgainst}
     * @param isSubscribed whether a present subscription uses the right
     */
    record Loss(String client, String user, String action, String topic, boolean isSubscribed) {}

    /** @param unchecked connected clients for which the time was not enough */
    record Preview(long connected, long unchecked, long affected, List<Loss> items, List<String> warnings) {
        private static final int MAX_SHOWN = 100;

        /** Keeps the first entries. Rights that subscriptions use come before the others. */
        public Preview {
            items = items.stream()
                    .sorted(Comparator.comparing((Loss each) -> !each.isSubscribed)
                            .thenComparing(Loss::client))
                    .limit(MAX_SHOWN)
                    .toList();
            warnings = warnings.stream().distinct().limit(MAX_SHOWN).toList();
        }
    }
}
