// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.report;

import java.time.Instant;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.jspecify.annotations.Nullable;

/** Who may connect to this gateway, where, and what they may do. Safe for any thread; all methods may block. */
public interface AccessSource {

    /** The methods of authentication, in their order. */
    List<String> authentication();

    List<Listener> listeners();

    List<Certificate> certificates();

    /** All keys that have an effect. */
    List<Setting> settings();

    Rules rules();

    /**
     * The rule that decides a request; null if none matches, or if no file of rules decides.
     *
     * @param topic a filter for a subscription
     */
    @Nullable
    Rule ruleFor(Person client, boolean isSubscription, String topic, Qos qos, boolean retain);

    /** The same for the replay of a filter to which the client may subscribe. */
    @Nullable
    Rule replayRuleFor(Person client, TopicFilter filter, Qos qos);

    /** Null if clients do not authenticate by a file of users. */
    @Nullable
    Users users();

    /** @param clientCertificates none, optional or required */
    record Listener(String name, String url, String clientCertificates, boolean hasProxyProtocol) {}

    /**
     * A certificate in a file of the configuration.
     *
     * @param use the key that names the file
     * @param problem why the file cannot be read; then there is no subject and no expiry
     */
    record Certificate(
            String use,
            String file,
            @Nullable String subject,
            @Nullable Instant expiresAt,
            @Nullable String problem) {}

    /**
     * A key of the configuration.
     *
     * @param value without secrets
     * @param source default, environment, or the name of the file
     */
    record Setting(String key, String value, String source, String description) {}

    /**
     * What decides about publishing and subscribing.
     *
     * @param kind file, plugin, or none, which allows everything
     * @param name of the file or class
     */
    record Rules(String kind, @Nullable String name, boolean allowsOtherwise, List<Rule> items) {}

    /** @param warning why the rule probably does not do what was meant */
    record Rule(int line, String text, @Nullable String warning) {}

    /** The file of users. The methods throw an {@link IllegalArgumentException} for an invalid name. */
    interface Users {

        /** In any order. */
        List<String> names();

        /** Takes some ten milliseconds. */
        String hashOf(String name, String password, boolean isForScram);

        /** @return whether the user existed */
        boolean put(String name, String hash);

        /** @return whether the user existed */
        boolean delete(String name);
    }
}
