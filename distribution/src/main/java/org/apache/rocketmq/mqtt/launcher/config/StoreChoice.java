// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads which store the gateway uses. */
final class StoreChoice {
    private StoreChoice() {}

    /** Empty for RocketMQ. Settings that promise what only RocketMQ does are faults, and its other keys give warnings. */
    static Optional<AccessSettings.Own> read(Validation checked, Map<String, String> environment) {
        Optional<String> className = checked.find(StoreKeys.CLASS);
        if (className.isEmpty()) {
            if (checked.find(StoreKeys.PLUGIN_FILE).isPresent()) {
                checked.fault(StoreKeys.PLUGIN_FILE, "set without a class", "storeClass, too");
            }
            return Optional.empty();
        }
        if (Trial.isOn(environment)) {
            checked.fault(StoreKeys.CLASS, "replaces RocketMQ", "a start without --embedded");
        }
        for (Key<Boolean> key : List.of(EventKeys.CLIENT_EVENTS, RocketMqKeys.WAIT_FOR_SLAVE)) {
            if (checked.get(key)) {
                checked.fault(key, "needs RocketMQ", "false, or no storeClass");
            }
        }
        if (checked.get(EventKeys.WEBHOOK_URL).isPresent()) {
            checked.fault(EventKeys.WEBHOOK_URL, "needs RocketMQ", "empty, or no storeClass");
        }
        Stream.concat(
                        Stream.of(RocketMqKeys.CLUSTER, RocketMqKeys.TOPICS, RocketMqKeys.STORAGE, RocketMqKeys.TLS)
                                .flatMap(section -> section.keys().stream()),
                        Stream.of(AclKeys.CLOSED_TOPICS, AclKeys.OPEN_TOPICS))
                .filter(checked::isSet)
                .forEach(key ->
                        checked.warn(checked.where(key) + ": has no effect, because storeClass replaces RocketMQ"));
        return Optional.of(new AccessSettings.Own(className.get(), checked.file(StoreKeys.PLUGIN_FILE)));
    }
}
