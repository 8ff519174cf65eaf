// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.rocketmq.filter.expression.BooleanExpression;
import org.apache.rocketmq.filter.expression.EvaluationContext;
import org.apache.rocketmq.filter.expression.MQFilterException;
import org.apache.rocketmq.filter.parser.SelectorParser;
import org.jspecify.annotations.Nullable;

/** An expression of SQL92, evaluated by RocketMQ's own library. */
record PropertyFilter(BooleanExpression expression) implements Predicate<StoredMessage> {
    static PropertyFilter parse(String text) throws MQFilterException {
        return new PropertyFilter(SelectorParser.parse(text));
    }

    @Override
    public boolean test(StoredMessage message) {
        try {
            return expression.matches(new Properties(message.properties()));
        } catch (Exception e) { // a broker would skip the message, which the gateway must never cause
            throw new IllegalStateException("cannot evaluate " + expression, e);
        }
    }

    private record Properties(Map<String, String> all) implements EvaluationContext {
        @Override
        public @Nullable Object get(String name) {
            return all.get(name);
        }

        @Override
        public Map<String, Object> keyValues() {
            return new HashMap<>(all);
        }
    }
}
