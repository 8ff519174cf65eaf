// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.common.file.WatchedFiles;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the rules of a file: the first matching rule decides. Uses a changed file as soon as it is free of errors.
 * Thread-safe, except that one thread must call {@link #reloadIfChanged} regularly.
 */
public final class RuleAuthorizer implements Authorizer {

    private static final Logger LOG = LoggerFactory.getLogger(RuleAuthorizer.class);

    private static final int MAX_LOGGED_WARNINGS = 20;

    private final Path file;
    private final boolean allowByDefault;
    private final WatchedFiles<RuleFile> rules;

    private RuleAuthorizer(Path file, boolean allowByDefault, WatchedFiles<RuleFile> rules) {
        this.file = file;
        this.allowByDefault = allowByDefault;
        this.rules = rules;
    }

    /**
     * @param allowByDefault whether a request without a matching rule is allowed
     * @throws GatewayException FATAL if the file cannot be read or has errors; the message names all of them
     */
    public static RuleAuthorizer open(Path file, boolean allowByDefault, Meters meters) {
        WatchedFiles<RuleFile> rules = WatchedFiles.open(
                file,
                content -> load(file, content),
                meters.counter("mqtt_acl_reloads", "result", "done"),
                meters.counter("mqtt_acl_reloads", "result", "refused"));
        meters.gauge("mqtt_acl_rules", () -> rules.current().rules().size);
        return new RuleAuthorizer(file, allowByDefault, rules);
    }

    private static RuleFile load(Path file, byte[] content) {
        RuleFile read = RuleFile.read(file, content);
        List<String> warnings = read.listing().warningTexts();
        warnings.stream().limit(MAX_LOGGED_WARNINGS).forEach(warning -> LOG.warn("{}", warning));
        if (warnings.size() > MAX_LOGGED_WARNINGS) {
            LOG.warn("{}: {} warnings in all; mqtt.sh check shows them", file, warnings.size());
        }
        return read;
    }

    /**
     * Reads a file without using its rules.
     *
     * @throws IllegalArgumentException if the file has errors; the message names them
     */
    public static RuleListing check(Path file) throws IOException {
        return RuleFile.read(file, Files.readAllBytes(file)).listing();
    }

    /** The rules that are in use, and the warnings about them. */
    public RuleListing listing() {
        return rules.current().listing();
    }

    /** Loads the file if it has changed. Called by one thread every {@link WatchedFiles#CHECK_INTERVAL}. */
    public void reloadIfChanged() {
        rules.reloadIfChanged();
    }

    @Override
    public boolean mayPublish(Person person, TopicName topic, Qos qos, boolean retain) {
        return isAllowed(new AccessRequest.Publish(person, topic, qos, retain));
    }

    @Override
    public boolean maySubscribe(Person person, TopicFilter filter, Qos qos) {
        return isAllowed(new AccessRequest.Subscribe(person, filter, qos));
    }

    /** Only a rule with a topic allows it, because rules for all topics were often written for other reasons. */
    @Override
    public boolean maySeeClients(Person client, TopicFilter filter, Qos qos) {
        Rule rule = rules.current().rules().firstMatch(new AccessRequest.Subscribe(client, filter, qos));
        return rule != null && rule.allows() && (rule.topic() != null || rule.filter() != null);
    }

    /** Only a rule allows it: the past of a topic may be older than the client. */
    @Override
    public boolean mayReplay(Person client, TopicFilter filter, Qos qos) {
        Rule rule = replayRule(client, filter, qos);
        return rule != null && rule.allows();
    }

    private @Nullable Rule replayRule(Person client, TopicFilter filter, Qos qos) {
        return rules.current().rules().firstReplayMatch(new AccessRequest.Subscribe(client, filter, qos));
    }

    /** The line of the rule that decides about a replay; 0 if none matches. */
    public int lineForReplay(Person person, TopicFilter filter, Qos qos) {
        Rule rule = replayRule(person, filter, qos);
        return rule == null ? 0 : rule.line();
    }

    @Override
    public String ruleAgainst(Person person, String action, String topic, Qos qos) {
        if (action.equals("replay")) {
            Rule rule = replayRule(person, new TopicFilter(topic), qos);
            return rule != null && rule.allows() ? "" : nameOf(rule) + (rule == null ? "" : ": " + rule.text());
        }
        boolean isFilter = action.equals("subscribe") || action.equals("resume");
        AccessRequest request = isFilter
                ? new AccessRequest.Subscribe(person, new TopicFilter(topic), qos)
                : new AccessRequest.Publish(person, new TopicName(topic), qos, action.equals("retain"));
        Rule rule = rules.current().rules().firstMatch(request);
        boolean isAllowed = rule == null ? allowByDefault : rule.allows();
        return isAllowed ? "" : nameOf(rule) + (rule == null ? "" : ": " + rule.text());
    }

    /** The line of the rule that decides about a message; 0 if none matches. */
    public int lineFor(Person person, TopicName topic, Qos qos, boolean retain) {
        return lineFor(new AccessRequest.Publish(person, topic, qos, retain));
    }

    /** The same for a subscription. */
    public int lineFor(Person person, TopicFilter filter, Qos qos) {
        return lineFor(new AccessRequest.Subscribe(person, filter, qos));
    }

    private int lineFor(AccessRequest request) {
        Rule rule = rules.current().rules().firstMatch(request);
        return rule == null ? 0 : rule.line();
    }

    private String nameOf(@Nullable Rule rule) {
        return rule == null ? "no rule of " + file + " allows it" : file + ":" + rule.line();
    }

    private boolean isAllowed(AccessRequest request) {
        Rule rule = rules.current().rules().firstMatch(request);
        boolean allowed = rule == null ? allowByDefault : rule.allows();
        if (!allowed) {
            LOG.debug("client={} denied by {}", request.person.client(), nameOf(rule));
        }
        return allowed;
    }
}
