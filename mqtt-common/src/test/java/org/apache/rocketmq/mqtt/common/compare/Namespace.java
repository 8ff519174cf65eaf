// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

/**
 * Keeps one run apart from others on the same server.
 *
 * @param lane the second level of all topics. Later runs use it again, since a broker keeps each light queue for ever
 * @param run part of all client IDs and payloads; no other run has it
 */
record Namespace(String lane, String run) {

    private static final String FIRST = "compare-";

    String clientId(String client) {
        return FIRST + run + "-" + client;
    }

    /** A topic or filter of a program as the server sees it. */
    String toServer(String topic) {
        int slash = topic.indexOf('/');
        return (topic.startsWith("+") ? "" : FIRST) + topic.substring(0, slash) + "/" + lane + topic.substring(slash);
    }

    String fromServer(String topic) {
        return topic.replace(FIRST, "").replace("/" + lane + "/", "/");
    }
}
