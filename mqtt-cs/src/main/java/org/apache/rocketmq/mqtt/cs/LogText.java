// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;

/** Makes names from clients safe for the log: limits their length and replaces line breaks and control characters. */
public final class LogText {

    private static final int MAX_LENGTH = 200;

    private LogText() {}

    public static String of(String text) {
        String part =
                text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH) + "... (" + text.length() + ")";
        return PlainText.of(part, '?');
    }
}
