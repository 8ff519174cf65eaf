// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import org.apache.rocketmq.common.filter.ExpressionType;
import org.apache.rocketmq.remoting.protocol.header.PullMessageRequestHeader;

/** Selects the messages that a broker returns for a pull. */
public record PullFilter(String expression, String type) {

    public static final PullFilter ALL = new PullFilter("*", ExpressionType.TAG);

    /** A SQL92 expression on user properties. Brokers support it with {@code enablePropertyFilter=true}. */
    public static PullFilter sql(String expression) {
        return new PullFilter(expression, ExpressionType.SQL92);
    }

    /** Adds this filter to a request. */
    public PullMessageRequestHeader addTo(PullMessageRequestHeader header) {
        header.setSubscription(expression);
        header.setExpressionType(type);
        return header;
    }

    public boolean isSql() {
        return ExpressionType.SQL92.equals(type);
    }
}
