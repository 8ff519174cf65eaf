// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import java.util.Collection;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.History;

/** Only its parts let a fault excuse a broken rule. Each of their methods follows the manual's words for its rule. */
record Excuses(
        Causes causes,
        LossExcuses losses,
        DelayExcuses delays,
        RepeatExcuses repeats,
        OrderExcuses order,
        ConnectionExcuses connections,
        WillExcuses wills) {
    static Excuses of(History history, Limits limits, Disturbances faults) {
        Causes causes = new Causes(history, limits, faults);
        ConnectionExcuses connections = new ConnectionExcuses(history, limits, faults, causes);
        return new Excuses(
                causes,
                new LossExcuses(limits, faults, causes),
                new DelayExcuses(faults, causes),
                new RepeatExcuses(limits, faults, causes),
                new OrderExcuses(limits, faults, causes),
                connections,
                new WillExcuses(faults, causes, connections));
    }

    /** For a wait of these connections. A sick host excuses it only until the others must have taken over. */
    Excuses forWait(long from, long until, Collection<Connection> waiting) {
        return of(causes.history(), limits(), new Takeovers(limits(), causes.faults()).delaying(from, until, waiting));
    }

    /** For a connection that the server has refused or closed. */
    Excuses forLoss(Connection connection) {
        return of(causes.history(), limits(), new Takeovers(limits(), causes.faults()).closing(connection));
    }

    Limits limits() {
        return causes.limits();
    }
}
