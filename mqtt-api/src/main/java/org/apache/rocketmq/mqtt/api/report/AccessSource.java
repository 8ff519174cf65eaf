// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.report;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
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

    /** The stored rules of a tenant; for the default one, also those of the file. */
    Rules rules(Tenant tenant);

    default Rules rules() {
        return rules(Tenant.DEFAULT);
    }

    /** @throws IllegalArgumentException with the lines that keep this text from being stored as rules */
    void checkRules(String text);

    /** The rules that a stored value stands for, as operators edit them. */
    String textOfRules(Tenant tenant, String value);

    /** By the key of a file: a text that is equal on gateways which use the same contents. */
    Map<String, String> fileDigests();

    /**
     * The rule that decides a request; null if none matches, or if no file of rules decides.
     *
     * @param action with the topic, as for {@code Authorizer.ruleAgainst}
     */
    @Nullable
    Rule ruleFor(Person client, String action, String topic, Qos qos);

    /** The same among the rules of the client's login, which are asked first: its place and its text. */
    @Nullable
    String loginRuleFor(Person client, String action, String topic, Qos qos);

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
            @Nullable String tenant) {}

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
     * @param value the one in effect, without secrets
     * @param source default, environment, or the name of the file
     * @param note the configured value and why another applies; null if it applies itself
     */
    record Setting(
            String key,
            String value,
            String source,
            String description,
            @Nullable String note) {}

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
    record Rule(int line, String text, @Nullable String warning, boolean isStored) {}

    /** The users of {@code auth=file}. The methods throw an {@link IllegalArgumentException} for an invalid user. */
    interface Users {
        /** Those of the file, in any order. */
        List<String> names();

        /** Null if the file has no such user. */
        @Nullable
        String hashInFile(String name);

        /**
         * Takes some ten milliseconds. Returns the present hash of the user if that fits.
         *
         * @param stored the value in the metadata
         */
        String hashOf(String name, String password, boolean isForScram, @Nullable String stored);

        void check(String name, String hash);
    }
}
