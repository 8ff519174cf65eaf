// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.codec;

import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.amqp.mapping.ShortStrings;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/** An error that the client is told when its channel or connection is closed. Has no stack trace. */
public final class AmqpException extends RuntimeException {

    public final ReplyCode code;

    AmqpException(ReplyCode code, String detail) {
        super(code + " - " + PlainText.of(Tenant.localIn(detail), '?'), null, false, false);
        this.code = code;
    }

    /** The message, cut to what a close method can carry. */
    public String replyText() {
        return ShortStrings.truncate(String.valueOf(getMessage()));
    }

    /** Runs a conversion of the client's input, which reports bad input as an {@link IllegalArgumentException}. */
    public static <T> T checked(Supplier<T> conversion) {
        try {
            return conversion.get();
        } catch (IllegalArgumentException e) {
            throw ReplyCode.PRECONDITION_FAILED.because(String.valueOf(e.getMessage()));
        }
    }
}
