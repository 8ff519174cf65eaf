// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.jspecify.annotations.Nullable;

/** An authenticator whose clients may wait in a queue, so that it must know which of them are still there. */
public interface QueuingAuthenticator extends Authenticator {

    /** The stage is cancelled if the client leaves before its check begins. */
    CompletionStage<Verdict> authenticate(Credentials credentials, LoginAttempt attempt);

    @Override
    default CompletionStage<Verdict> authenticate(Credentials credentials) {
        return authenticate(credentials, LoginAttempt.UNKNOWN);
    }

    /** Passes the attempt on if the authenticator can use it. */
    static CompletionStage<Verdict> authenticate(Authenticator any, Credentials credentials, LoginAttempt attempt) {
        return any instanceof QueuingAuthenticator queuing
                ? queuing.authenticate(credentials, attempt)
                : any.authenticate(credentials);
    }

    @Nullable
    Exchange begin(String method, Credentials credentials, LoginAttempt attempt);

    @Override
    default @Nullable Exchange begin(String method, Credentials credentials) {
        return begin(method, credentials, LoginAttempt.UNKNOWN);
    }

    /** Passes the attempt on if the authenticator can use it. */
    static @Nullable Exchange begin(Authenticator any, String method, Credentials credentials, LoginAttempt attempt) {
        return any instanceof QueuingAuthenticator queuing
                ? queuing.begin(method, credentials, attempt)
                : any.begin(method, credentials);
    }
}
