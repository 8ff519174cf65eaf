// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;

/** Rules from text, with short methods for requests. Denies requests without a matching rule. */
final class TestRules {

    private final RuleSet rules;

    private TestRules(RuleSet rules) {
        this.rules = rules;
    }

    static TestRules of(String... lines) {
        byte[] text = String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
        return new TestRules(RuleFile.read(Path.of("acl.conf"), text).rules());
    }

    static Person person(String user, String client, String address) {
        return new Person(new ClientId(client), user, address);
    }

    static Person person(String user, String client) {
        return person(user, client, "10.0.0.7");
    }

    boolean publish(Person who, String topic) {
        return publish(who, topic, 0, false);
    }

    boolean publish(Person who, String topic, int qos, boolean retain) {
        return allows(new AccessRequest.Publish(who, new TopicName(topic), Qos.of(qos), retain, true));
    }

    boolean subscribe(Person who, String filter) {
        return subscribe(who, filter, 0);
    }

    boolean subscribe(Person who, String filter, int qos) {
        return allows(new AccessRequest.Subscribe(who, new TopicFilter(filter), Qos.of(qos)));
    }

    private boolean allows(AccessRequest demand) {
        Rule rule = rules.firstMatch(demand);
        return rule != null && rule.allows();
    }
}
