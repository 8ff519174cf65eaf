// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator;

/** An authenticator that knows its users before they log in. Safe for any thread; does not block. */
public interface UserNames {

    UserNames NONE = (tenant, name) -> CompletableFuture.completedStage(Optional.empty());

    static UserNames of(Authenticator any) {
        return any instanceof UserNames own ? own : NONE;
    }

    /**
     * Returns the local name of the tenant's user that logs in with this name, which may be {@code TENANT:USER}. Fails
     * with RETRY while the users cannot be read.
     */
    CompletionStage<Optional<String>> findUser(Tenant tenant, String name);
}
