// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.LoginCheck;
import org.apache.rocketmq.mqtt.common.internal.access.LoginCheck.Standing;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;

/** Decides long after a login, when its user may be gone. Stages fail with RETRY if that is unknown. Thread-safe. */
public final class LateChecks {

    private final Permissions permissions;
    private final LoginCheck users;
    private final Tenants tenants;
    private final Counter dropped;

    public LateChecks(Permissions permissions, Authenticator authenticator, Tenants tenants, Meters meters) {
        this.tenants = tenants;
        this.permissions = permissions;
        this.users = LoginCheck.of(authenticator);
        this.dropped = meters.discard("no_longer_allowed");
    }

    public CompletionStage<Standing> standingOf(Person person) {
        return person.stamp() != 0
                ? Stages.invoke(() -> users.standingOf(person))
                : CompletableFuture.completedStage(Standing.VALID);
    }

    public CompletionStage<Boolean> mayPublishWill(Person author, Message message) {
        return mayPublish(author, message, true);
    }

    public CompletionStage<Boolean> mayPublishDelayed(Person author, Message message) {
        return mayPublish(author, message, false);
    }

    /** Neither a new password nor the suspension of its tenant may cost a user the messages that were acknowledged. */
    private CompletionStage<Boolean> mayPublish(Person author, Message message, boolean isWill) {
        CompletionStage<Boolean> hasTenant = tenants.confirmExists(author.tenant());
        return standingOf(author).thenCombine(hasTenant, (standing, exists) -> {
            boolean isAllowed =
                    exists && standing != Standing.REMOVED && permissions.isStillAllowed(author, message, isWill);
            if (!isAllowed) {
                dropped.increment();
            }
            return isAllowed;
        });
    }
}
