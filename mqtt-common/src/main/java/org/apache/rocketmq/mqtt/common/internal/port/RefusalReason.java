// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.Locale;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Cause;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Refused;

/** Why a client was not accepted. Operators are told more than the client, which must not learn which users exist. */
public enum RefusalReason {
    WRONG_PASSWORD(Cause.BAD_CREDENTIALS),
    UNKNOWN_USER(Cause.BAD_CREDENTIALS),
    NO_CREDENTIALS(Cause.BAD_CREDENTIALS),
    TOKEN_EXPIRED(Cause.BAD_CREDENTIALS),
    TOKEN_INVALID(Cause.BAD_CREDENTIALS),
    /** The authenticator does not tell more. */
    BAD_CREDENTIALS(Cause.BAD_CREDENTIALS),
    BANNED,
    CERTIFICATE_EXPIRED,
    CERTIFICATE_INVALID,
    /** The authenticator does not tell more. */
    NOT_AUTHORIZED,
    WRONG_CLIENT_ID,
    WILL_DENIED,
    FOREIGN_SESSION,
    TLS_FAILED,
    LIMIT,
    QUOTA,
    UNAVAILABLE,
    PROTOCOL_ERROR,
    /** The listener, the server name, the virtual host and the login do not agree. */
    WRONG_TENANT,
    UNKNOWN_TENANT,
    TENANT_SUSPENDED;

    @SuppressWarnings("ImmutableEnumChecker") // a record of an enum
    private final Refused verdict;

    RefusalReason() {
        this(Cause.NOT_AUTHORIZED);
    }

    RefusalReason(Cause cause) {
        verdict = new Refused(cause);
    }

    /** For authenticators. Plug-ins rely on the components of a verdict, so its identity carries the reason. */
    public Refused verdict() {
        return verdict;
    }

    @SuppressWarnings("ReferenceEquality")
    public static RefusalReason of(Refused refused) {
        for (RefusalReason each : values()) {
            if (each.verdict == refused) {
                return each;
            }
        }
        return refused.cause() == Cause.BAD_CREDENTIALS ? BAD_CREDENTIALS : NOT_AUTHORIZED;
    }

    /** The name in the REST API and in events. */
    public String tag() {
        return name().toLowerCase(Locale.ROOT);
    }
}
