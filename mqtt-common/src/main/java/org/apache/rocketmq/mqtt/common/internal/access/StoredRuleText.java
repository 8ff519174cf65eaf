// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

/**
 * The value of a row with rules. Up to release 2.2.0, a tenant allowed what its rules left undecided. A last line marks
 * the rules that deny the rest. That line is a comment, so 2.2.0 reads the row too. Operators do not see it.
 */
public final class StoredRuleText {

    /** Operators see this comment before the rule that states what unmarked rules have allowed. */
    public static final String WRITTEN_OUT = "# Added by the upgrade: what no rule above matches stays allowed.";

    private static final String MARK = "\n# Saved by 3.0.0 or later, which denies what no rule allows.";

    private StoredRuleText() {}

    public static String marked(String text) {
        return text.isEmpty() ? text : text + MARK;
    }

    /** An operator may have added lines after the mark, at a gateway of 2.2.0. */
    public static boolean isMarked(String value) {
        return value.contains(MARK);
    }

    public static String withoutMark(String value) {
        return value.endsWith(MARK) ? value.substring(0, value.length() - MARK.length()) : value;
    }
}
