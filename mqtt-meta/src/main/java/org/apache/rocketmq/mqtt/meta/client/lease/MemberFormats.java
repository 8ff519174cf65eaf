// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import java.util.List;
import java.util.Map;

/**
 * What the members of a partition have answered when they were asked for their newest format.
 *
 * @param formats by the address of the member
 * @param silent the members without an answer
 */
public record MemberFormats(Map<String, Integer> formats, List<String> silent) {

    /** The only member runs in this process. */
    static final MemberFormats NO_OTHERS = new MemberFormats(Map.of(), List.of());

    /** The members that are known to lack a format, sorted. */
    List<String> before(int format) {
        return formats.entrySet().stream()
                .filter(member -> member.getValue() < format)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
