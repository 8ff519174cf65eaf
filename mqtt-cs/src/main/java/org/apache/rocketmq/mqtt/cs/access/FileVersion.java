// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;

/** The rules of {@code aclFile} that a gateway has used since a time, in Unix milliseconds. */
record FileVersion(long sinceMillis, RuleFile file) {

    /** @param row one of {@link AccessStore#RULES_OF_FILE} */
    static long sinceOf(AccessStore.Row row) {
        return Long.parseLong(row.name().substring(AccessStore.RULES_OF_FILE.length()));
    }

    String text() {
        return file.listing().rules().stream().map(RuleListing.Line::text).collect(Collectors.joining("\n"));
    }
}
