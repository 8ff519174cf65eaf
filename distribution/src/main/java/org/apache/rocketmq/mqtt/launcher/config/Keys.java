// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** All configuration keys. The sample files and docs/reference/configuration.md are generated from them, in this order. */
final class Keys {
    private Keys() {}

    static final List<KeySection> SECTIONS = List.of(
            RocketMqKeys.CLUSTER,
            AuthKeys.AUTHENTICATION,
            AclKeys.AUTHORIZATION,
            ListenerKeys.PORTS,
            ListenerKeys.TLS,
            AmqpKeys.AMQP,
            AdminKeys.MONITORING,
            SignInKeys.SIGN_IN,
            ClusterKeys.GATEWAYS,
            ClusterKeys.PEER_TLS_FILES,
            FrontKeys.FRONTS,
            MetaKeys.METADATA,
            MetaKeys.MEMBER,
            MetaKeys.META_TLS_FILES,
            LimitKeys.CLIENT,
            LimitKeys.DELIVERY,
            LimitKeys.CONNECTIONS,
            LimitKeys.OVERLOAD,
            EventKeys.EVENTS,
            DeviceKeys.DEVICES,
            DeviceKeys.BACKLOGS,
            RocketMqKeys.TOPICS,
            RocketMqKeys.STORAGE,
            RocketMqKeys.TLS,
            StoreKeys.STORE,
            AuthKeys.PASSWORD_FILE,
            AuthKeys.TOKENS,
            AuthKeys.CERTIFICATES,
            AuthKeys.SERVICE_REQUESTS,
            ClusterKeys.INSTALLATION);

    static final List<Key<?>> ALL = Stream.concat(
                    SECTIONS.stream().flatMap(section -> section.keys().stream()), PredecessorKeys.ALL.stream())
            .toList();

    static Optional<Key<?>> find(String name) {
        return ALL.stream().filter(key -> key.name().equals(name)).findFirst();
    }
}
