// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;

/** An authenticator whose users can change after a login. Safe for any thread; does not block. */
public interface LoginCheck {

    static LoginCheck of(Authenticator any) {
        return any instanceof LoginCheck own ? own : person -> CompletableFuture.completedStage(Standing.VALID);
    }

    /** Asked only for a person with a stamp. Fails with RETRY while the users cannot be read. */
    CompletionStage<Standing> standingOf(Person person);

    enum Standing {
        VALID,
        /** The user has other credentials now, or its line has left the file. Its connections end. */
        CHANGED,
        /** Its wills and delayed messages are dropped too, even if its name was added again. */
        REMOVED
    }
}
