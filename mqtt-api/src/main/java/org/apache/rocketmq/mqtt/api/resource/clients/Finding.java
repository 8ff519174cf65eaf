// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import org.jspecify.annotations.Nullable;

/**
 * A verdict in words.
 *
 * @param severity ok, warning, error or unknown
 * @param kind for programs: see openapi.json
 * @param group the shared group that it is about
 */
record Finding(
        String severity,
        String kind,
        String text,
        @Nullable String advice,
        @Nullable String group) {

    static final String OK = "ok";
    static final String WARNING = "warning";
    static final String ERROR = "error";
    static final String UNKNOWN = "unknown";

    Finding(String severity, String kind, String text, @Nullable String advice) {
        this(severity, kind, text, advice, null);
    }
}
