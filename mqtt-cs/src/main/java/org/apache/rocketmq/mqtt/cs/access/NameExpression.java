// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.CancellationException;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.access.RuleText;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;

/** A regular expression that is searched in the user name or the client id. As in EMQX, it works on bytes. */
record NameExpression(boolean isForUser, Pattern pattern) {

    /** A search runs on an event loop, and a client chooses the name. */
    private static final int MAX_STEPS = 10_000;

    /** @throws IllegalArgumentException with the expected syntax */
    static NameExpression parse(boolean isForUser, String text) {
        return new NameExpression(isForUser, Pattern.compile(bytesOf(RuleText.expression(text)), Pattern.UNIX_LINES));
    }

    private static String bytesOf(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** A name that takes too many steps matches the rules that deny, not those that allow. */
    boolean matches(Person person, boolean allows) {
        String name = isForUser ? person.user() : person.client().value();
        try {
            return !name.isEmpty()
                    && pattern.matcher(new CountedText(bytesOf(name))).find();
        } catch (CancellationException e) {
            return !allows;
        }
    }

    private static final class CountedText implements CharSequence {
        private final String text;
        private int steps;

        CountedText(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++steps > MAX_STEPS) {
                throw new CancellationException();
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
