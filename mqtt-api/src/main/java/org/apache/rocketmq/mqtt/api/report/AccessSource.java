// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.report;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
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

    /** The stored rules of a tenant; for the default one, all of {@link #rules()}. */
    default Rules rules(Tenant tenant) {
        Rules all = rules();
        return tenant.isDefault() ? all : new Rules(all.kind(), null, all.allowsOtherwise(), List.of());
    }

    /** @throws IllegalArgumentException with the lines that keep this text from being stored as rules */
    default void checkRules(String text) {
        throw new IllegalArgumentException("the plug-in for access cannot check rules");
    }

    /** By the key of a file: a text that is equal on gateways which use the same contents. */
    default Map<String, String> fileDigests() {
        return Map.of();
    }

    /**
     * The rule that decides a request; null if none matches, or if no file of rules decides. A class implements either
     * this method or the two deprecated ones.
     *
     * @param action with the topic, as for {@code Authorizer.ruleAgainst}
     */
    default @Nullable Rule ruleFor(Person client, String action, String topic, Qos qos) {
        return switch (action) {
            case "publish", "retain", "will", "delayed" -> ruleFor(client, false, topic, qos, action.equals("retain"));
            case "subscribe" -> ruleFor(client, true, topic, qos, false);
            case "replay" -> replayRuleFor(client, new TopicFilter(topic), qos);
            default -> null;
        };
    }

    /** @deprecated use {@link #ruleFor(Person, String, String, Qos)} */
    @Deprecated
    default @Nullable Rule ruleFor(Person client, boolean isSubscription, String topic, Qos qos, boolean retain) {
        return ruleFor(client, isSubscription ? "subscribe" : retain ? "retain" : "publish", topic, qos);
    }

    /** @deprecated use {@link #ruleFor(Person, String, String, Qos)} */
    @Deprecated
    default @Nullable Rule replayRuleFor(Person client, TopicFilter filter, Qos qos) {
        return ruleFor(client, "replay", filter.value(), qos);
    }

    /** The same among the rules of the client's login, which are asked first: its place and its text. */
    default @Nullable String loginRuleFor(Person client, String action, String topic, Qos qos) {
        return null;
    }

    /** Null if clients do not authenticate by a file of users. */
    @Nullable
    Users users();

    /**
     * @param clientCertificates none, optional or required
     * @param tenant null unless it is the entrance of one
     */
    record Listener(
            String name,
            String url,
            String clientCertificates,
            boolean hasProxyProtocol,
            @Nullable String tenant) {

        /** A listener that is not the entrance of a tenant. */
        public Listener(String name, String url, String clientCertificates, boolean hasProxyProtocol) {
            this(name, url, clientCertificates, hasProxyProtocol, null);
        }
    }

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
     * @param kind file (also for stored rules), plugin, or none, which allows everything
     * @param name of the file or class
     */
    record Rules(String kind, @Nullable String name, boolean allowsOtherwise, List<Rule> items) {
        public String placeOf(Rule rule) {
            return "line " + rule.line + " of " + (rule.isStored ? "the stored rules" : name);
        }
    }

    /**
     * A line of rules.
     *
     * @param warning why the rule probably does not do what was meant
     * @param isStored whether the line is one of the stored rules, and not of the file
     */
    record Rule(int line, String text, @Nullable String warning, boolean isStored) {
        public Rule(int line, String text, @Nullable String warning) {
            this(line, text, warning, false);
        }
    }

    /**
     * The users of {@code auth=file}. The methods throw an {@link IllegalArgumentException} for an invalid user. A class
     * implements either the deprecated methods or those that replace them.
     */
    interface Users {
        /** Those of the file, in any order. */
        List<String> names();

        /**
         * Takes some ten milliseconds. Returns the present hash of the user if that fits.
         *
         * @param stored the value in the metadata
         */
        default String hashOf(String name, String password, boolean isForScram, @Nullable String stored) {
            return hashOf(name, password, isForScram);
        }

        /** @deprecated use {@link #hashOf(String, String, boolean, String)} */
        @Deprecated
        default String hashOf(String name, String password, boolean isForScram) {
            return hashOf(name, password, isForScram, null);
        }

        default void check(String name, String hash) {
            throw new IllegalArgumentException("the plug-in for access cannot check hashes");
        }

        /**
         * Returns, when the change applies, whether the file had the user.
         *
         * @param hash null deletes the user
         */
        default boolean changeFile(String name, @Nullable String hash) {
            return hash == null ? delete(name) : put(name, hash);
        }

        /** @deprecated use {@link #changeFile} */
        @Deprecated
        default boolean put(String name, String hash) {
            return changeFile(name, hash);
        }

        /** @deprecated use {@link #changeFile} */
        @Deprecated
        default boolean delete(String name) {
            return changeFile(name, null);
        }
    }
}
