// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.connect;

import java.util.Locale;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.connect.ConnectMeters.Result;
import org.jspecify.annotations.Nullable;

/** Tells operators why a client was not accepted. Sessions report everything later. */
public final class RefusedConnects {

    private RefusedConnects() {}

    /** @param clientId as received; a client without a valid one cannot be traced */
    static void trace(Tracer tracer, String clientId, String address, Result result, String detail) {
        if (tracer.isActive() && ClientId.fault(clientId) == null) {
            String reason = result.name().toLowerCase(Locale.ROOT) + ": " + detail + ", from " + address;
            tracer.add(TraceStep.of(TraceStep.Kind.REFUSED, new ClientId(clientId), reason));
        }
    }

    public static RefusalReason reasonOf(Fault fault) {
        if (fault.kind() != Fault.Kind.TLS) {
            return RefusalReason.PROTOCOL_ERROR;
        }
        return fault.detail().startsWith(Fault.EXPIRED_CERTIFICATE)
                ? RefusalReason.CERTIFICATE_EXPIRED
                : RefusalReason.TLS_FAILED;
    }

    /**
     * Null if the result is no refusal, or if the step that knows more reports it. Load balancers check a port with
     * connections that end without a CONNECT.
     */
    static @Nullable RefusalReason reasonOf(Result result, boolean hasConnect) {
        return switch (result) {
            case UNSUPPORTED_VERSION, IDENTIFIER_REJECTED, UNKNOWN_METHOD, ANSWER_TOO_LARGE ->
                RefusalReason.PROTOCOL_ERROR;
            case UNAVAILABLE, INTERNAL_ERROR -> RefusalReason.UNAVAILABLE;
            case OVER_QUOTA -> RefusalReason.QUOTA;
            case TIMED_OUT -> hasConnect ? RefusalReason.UNAVAILABLE : null;
            case PROTOCOL_ERROR, BAD_CREDENTIALS, NOT_AUTHORIZED, TURNED_AWAY -> null;
            case ACCEPTED, OVERTAKEN, CONNECTION_LOST, SHUTDOWN -> null;
        };
    }
}
