// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.admin;

/** Whether clients can use this process, and the reason in one line. */
public record Readiness(boolean ready, String reason) {

    public static final Readiness READY = new Readiness(true, "ready");

    public static Readiness notYet(String reason) {
        return new Readiness(false, reason);
    }

    /**
     * The readiness of a gateway.
     *
     * @param draining whether the clients should use other gateways
     * @param metadata whether the metadata answers
     * @param rocketMq whether a name server answers and knows a broker
     */
    public static Readiness of(boolean draining, boolean metadata, boolean rocketMq) {
        if (draining) {
            return notYet("draining: it disconnects its clients and refuses new ones");
        }
        if (!metadata) {
            return notYet("the metadata does not answer");
        }
        return ofBrokers(rocketMq, true, true);
    }

    /**
     * One broker that works is enough.
     *
     * @param areKnown whether a name server answers and knows a broker
     * @param store whether a broker stores messages
     * @param deliver whether a broker has light queues, and adds new messages to them
     */
    public static Readiness ofBrokers(boolean areKnown, boolean store, boolean deliver) {
        if (!areKnown) {
            return notYet("no name server answers, or it knows no broker");
        }
        if (!store) {
            return notYet("no broker stores messages");
        }
        return deliver ? READY : notYet("no broker delivers to devices");
    }

    /** @param problems added to the reason; empty if there are none */
    public Readiness naming(String problems) {
        return problems.isEmpty() ? this : new Readiness(ready, reason + (ready ? ", but " : ": ") + problems);
    }
}
