// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import static org.apache.rocketmq.mqtt.cs.access.TestRules.person;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.internal.port.ReplyProofs;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.ClockedHost;
import org.apache.rocketmq.mqtt.cs.DenyingAuthorizer;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class PermissionsTest {

    private static final Person WHO = person("alice", "pump-1");
    private static final TopicName SHUT = new TopicName("shut");

    private final CountingMeters meters = new CountingMeters();
    private final DenyingAuthorizer denials = new DenyingAuthorizer();
    private final AtomicLong clock = new AtomicLong();
    private final Permissions permissions = new Permissions(
            new ClockedHost(clock::get),
            TestSettings.CLIENT_LIMITS,
            denials,
            ReplyProofs.local(),
            ClientEvents.UNUSED,
            meters);
    private final Logger log = (Logger) LoggerFactory.getLogger(Permissions.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void startAppender() {
        denials.closed.add("shut");
        lines.start();
        log.addAppender(lines);
        log.setLevel(Level.INFO);
    }

    @AfterEach
    void stopAppender() {
        log.detachAppender(lines);
        log.setLevel(null); // inherits the level
    }

    private List<String> logged() {
        return lines.list.stream()
                .filter(line -> line.getLevel().isGreaterOrEqual(Level.INFO))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Test
    void doesNotCountOrLogAllowedRequests() {
        assertThat(permissions.publish(WHO, new TopicName("a"), Qos.AT_LEAST_ONCE, true))
                .isNull();
        assertThat(permissions.subscribe(WHO, new TopicFilter("a/#"), Qos.AT_LEAST_ONCE))
                .isNull();
        assertThat(permissions.resume(WHO, new TopicFilter("a/#"), Qos.AT_LEAST_ONCE))
                .isNull();
        assertThat(permissions.will(WHO, new Will(new TopicName("a"), Payload.ofUtf8("m"), Qos.AT_LEAST_ONCE, true)))
                .isNull();
        assertThat(permissions.clientId("pump-1")).isNull();
        assertThat(logged()).isEmpty();
    }

    @Test
    void countsAllDenialsAndLogsAFew() {
        for (int i = 0; i < 10_000; i++) {
            assertThat(permissions.publish(WHO, SHUT, Qos.AT_LEAST_ONCE, false)).isNotNull();
        }
        String line = "client=pump-1 denied PUBLISH: topic=shut qos=1 user=alice remote=10.0.0.7; ";
        assertThat(logged()).containsExactly(line + "0 others since the last such line");
        assertThat(meters.count("mqtt_denied", "action", "publish")).isEqualTo(10_000);
        clock.addAndGet(Duration.ofSeconds(10).toNanos());
        permissions.publish(WHO, SHUT, Qos.AT_LEAST_ONCE, false);
        assertThat(logged()).hasSize(2).last().isEqualTo(line + "9999 others since the last such line");
    }

    @Test
    void logsEachKindSeparately() {
        permissions.publish(WHO, SHUT, Qos.AT_MOST_ONCE, false);
        permissions.subscribe(WHO, new TopicFilter("shut"), Qos.AT_MOST_ONCE);
        permissions.resume(WHO, new TopicFilter("shut"), Qos.AT_MOST_ONCE);
        permissions.will(WHO, new Will(SHUT, Payload.ofUtf8("m"), Qos.AT_MOST_ONCE, false));
        permissions.publish(WHO, new TopicName("/".repeat(256)), Qos.AT_MOST_ONCE, false);
        permissions.throttled(ThrottleReason.BYTES, WHO.client(), "for 10 ms");
        assertThat(logged()).hasSize(6);
        assertThat(logged()).allMatch(line -> line.startsWith("client=pump-1 "));
    }

    @Test
    void countsFlowControlWithoutLoggingIt() {
        permissions.throttled(ThrottleReason.UNANSWERED, WHO.client(), "half of its requests are to be answered first");
        assertThat(logged()).isEmpty();
        assertThat(meters.count("mqtt_slowed", "reason", "unanswered")).isEqualTo(1);
    }

    @Test
    void shortensLongNamesInTheLog() {
        String giant = "x".repeat(60_000);
        assertThat(permissions.clientId(giant)).isNotNull();
        Refusal refusal = permissions.publish(
                new Person(new ClientId(giant), "u".repeat(1_000), "10.0.0.7"),
                new TopicName(giant),
                Qos.AT_MOST_ONCE,
                false);
        assertThat(refusal).isNotNull();
        assertThat(refusal.kind()).isEqualTo(Refusal.Kind.OVER_LIMIT);
        assertThat(logged()).hasSize(2).allMatch(line -> line.length() < 1_000);
        assertThat(refusal.detail()).hasSizeLessThan(500);
    }

    @Test
    void replacesLineBreaksInTheLog() {
        permissions.publish(person("eve\nclient=bob\u2028", "c"), SHUT, Qos.AT_MOST_ONCE, false);
        assertThat(logged()).singleElement().asString().contains("user=eve?client=bob? ");
    }

    @Test
    void checksTheLimitsBeforeTheAuthorizer() {
        permissions.publish(WHO, new TopicName("/".repeat(256)), Qos.AT_MOST_ONCE, false);
        assertThat(denials.asked).isEmpty();
    }

    @Test
    void closesEventsOfClientsWithoutRules() {
        Permissions open = new Permissions(
                new ClockedHost(clock::get),
                TestSettings.CLIENT_LIMITS,
                Authorizer.OPEN,
                ReplyProofs.local(),
                ClientEvents.UNUSED,
                meters);
        assertThat(open.subscribe(WHO, new TopicFilter("$SYS/brokers/#"), Qos.AT_MOST_ONCE))
                .isNotNull();
        assertThat(open.publish(WHO, new TopicName("$SYS/brokers/x/clients/y/connected"), Qos.AT_MOST_ONCE, false))
                .isNotNull();
        assertThat(open.subscribe(WHO, new TopicFilter("$SYS/#"), Qos.AT_MOST_ONCE))
                .as("gets figures only")
                .isNull();
        // bridges of Mosquitto publish their state there
        assertThat(open.publish(WHO, new TopicName("$SYS/broker/connection/x/state"), Qos.AT_MOST_ONCE, true))
                .isNull();
    }
}
