// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import org.jspecify.annotations.Nullable;

/** The embedded RocketMQ cannot start. The message tells the user why. */
public final class EmbeddedStartException extends RuntimeException {

    EmbeddedStartException(String message) {
        this(message, null);
    }

    EmbeddedStartException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Names the innermost cause too, which the outer ones often hide. */
    static EmbeddedStartException of(String what, Throwable fault) {
        return fault instanceof EmbeddedStartException known
                ? known
                : new EmbeddedStartException(what + ": " + describe(fault), fault);
    }

    static String describe(Throwable fault) {
        Throwable innermost = fault;
        while (innermost.getCause() != null) {
            innermost = innermost.getCause();
        }
        String text = fault instanceof IllegalStateException ? String.valueOf(fault.getMessage()) : fault.toString();
        return text.contains(String.valueOf(innermost.getMessage())) ? text : text + ": " + innermost;
    }
}
