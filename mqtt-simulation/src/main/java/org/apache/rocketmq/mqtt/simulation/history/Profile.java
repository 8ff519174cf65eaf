// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

/**
 * The settings of a client, which are the same for all its connections.
 *
 * @param home chooses its first address
 * @param sessionSeconds 0 for a clean session
 * @param window the Receive Maximum or prefetch count
 * @param willQos 0 for no will
 */
public record Profile(
        String name,
        Protocol protocol,
        int home,
        int sessionSeconds,
        int keepAliveSeconds,
        int window,
        int willQos,
        int willDelaySeconds,
        boolean retainsWill) {
    /** Longer than any run. */
    public static final int LASTING = 86_400;

    public enum Protocol {
        MQTT3,
        MQTT5,
        AMQP,
        HTTP
    }

    public Profile(
            String name,
            Protocol protocol,
            int home,
            int sessionSeconds,
            int keepAliveSeconds,
            int window,
            int willQos,
            int willDelaySeconds) {
        this(name, protocol, home, sessionSeconds, keepAliveSeconds, window, willQos, willDelaySeconds, false);
    }

    public static Profile of(String name, Protocol protocol, int home, int sessionSeconds) {
        return new Profile(name, protocol, home, sessionSeconds, 10, 20, 0, 0);
    }

    public boolean isPersistent() {
        return sessionSeconds > 0;
    }

    public boolean isMqtt() {
        return protocol == Protocol.MQTT3 || isMqtt5();
    }

    public boolean isMqtt5() {
        return protocol == Protocol.MQTT5;
    }

    @Override
    public String toString() {
        String session = sessionSeconds == LASTING ? "persistent" : "session " + sessionSeconds + " s";
        return name + "(" + protocol + ", " + (isPersistent() ? session : "clean") + ", address " + home
                + (willQos > 0 ? (retainsWill ? ", retained will" : ", will") : "")
                + (willDelaySeconds > 0 ? " after " + willDelaySeconds + " s" : "")
                + ")";
    }
}
