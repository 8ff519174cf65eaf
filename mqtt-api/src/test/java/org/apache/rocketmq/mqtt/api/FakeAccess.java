// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.common.internal.access.StoredRuleText;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.jspecify.annotations.Nullable;

/** One listener, two rules and users in memory. Each user may publish below its name. */
final class FakeAccess implements AccessSource, AccessSource.Users, Authorizer {

    volatile boolean hasUsers = true;

    private static final Rule OWN = new Rule(1, "allow publish topic=%u/#", null, false);
    private static final Rule OTHERS = new Rule(4, "deny both topic=*", "* is no wildcard", false);

    final Map<String, String> hashes = new ConcurrentHashMap<>();
    volatile boolean allowsAll;
    volatile List<Listener> listeners = List.of(new Listener("tls", "tls://0.0.0.0:8883", "required", false, "acme"));
    volatile Runnable whileHashing = () -> {};

    @Override
    public boolean mayPublish(Person client, TopicName topic, Qos qos, boolean retain) {
        return allowsAll || topic.firstLevel().equals(client.user());
    }

    @Override
    public boolean maySubscribe(Person client, TopicFilter filter, Qos qos) {
        return false;
    }

    @Override
    public List<String> authentication() {
        return List.of("file");
    }

    @Override
    public List<Listener> listeners() {
        return listeners;
    }

    @Override
    public List<Certificate> certificates() {
        return List.of(new Certificate("tlsCertificate", "conf/cert.pem", "CN=gateway", Instant.EPOCH, null));
    }

    @Override
    public List<Setting> settings() {
        return List.of(new Setting("auth", "file", "service.conf", "How clients prove their identity.", null));
    }

    @Override
    public Rules rules(Tenant tenant) {
        return tenant.isDefault()
                ? new Rules("file", "conf/acl.conf", false, List.of(OWN, OTHERS))
                : new Rules("file", null, false, List.of());
    }

    @Override
    public Rule ruleFor(Person client, String action, String topic, Qos qos) {
        return action.equals("publish") && mayPublish(client, new TopicName(topic), qos, false) ? OWN : OTHERS;
    }

    @Override
    public Users users() {
        return hasUsers ? this : null;
    }

    @Override
    public List<String> names() {
        return List.copyOf(hashes.keySet());
    }

    @Override
    public @Nullable String hashInFile(String name) {
        return hashes.get(name);
    }

    @Override
    public String hashOf(String name, String password, boolean isForScram, @Nullable String stored) {
        whileHashing.run();
        return "hash-" + password.length();
    }

    @Override
    public void check(String name, String hash) {
        if (!hash.startsWith("hash") && !hash.startsWith("$sha256$")) {
            throw new IllegalArgumentException("unknown hash format");
        }
    }

    @Override
    public String textOfRules(Tenant tenant, String value) {
        return StoredRuleText.withoutMark(value);
    }

    @Override
    public void checkRules(String text) {
        if (!text.matches("(?s)|(allow|deny|#) .*")) {
            throw new IllegalArgumentException("stored rules:1: no rule in line 1 (expected: allow or deny)");
        }
    }

    @Override
    public Map<String, String> fileDigests() {
        return Map.of("usersFile", Integer.toString(hashes.hashCode()));
    }

    @Override
    public @Nullable String loginRuleFor(Person client, String action, String topic, Qos qos) {
        return null;
    }
}
