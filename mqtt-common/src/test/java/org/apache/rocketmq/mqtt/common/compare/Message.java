// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.nio.charset.StandardCharsets;
import org.apache.rocketmq.mqtt.common.compare.Action.Option;

/**
 * A message or will of a run.
 *
 * @param label line and position of its action, such as "3.2"
 * @param action a publish or a will
 */
record Message(String label, String publisher, Action action) {

    private static final int LARGE_BYTES = 20_000;

    byte[] payload(Namespace names) {
        String text = action.has(Option.EMPTY) ? "" : names.run() + " " + label + " ";
        return (action.has(Option.LARGE) ? text.repeat(LARGE_BYTES / text.length()) : text)
                .getBytes(StandardCharsets.UTF_8);
    }
}
