// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.Authenticator;

/** Accepts every client, in the tenant of its entrance. Used only if the configuration allows anonymous clients. Thread-safe. */
public final class AnonymousAuthenticator implements Authenticator {

    @Override
    public CompletionStage<Verdict> authenticate(Credentials credentials) {
        return CompletableFuture.completedStage(new Accepted("").in(credentials.tenant()));
    }
}
