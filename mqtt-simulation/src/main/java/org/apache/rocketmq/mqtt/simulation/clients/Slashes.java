// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.simulation.clients.Content.Option;
import org.jspecify.annotations.Nullable;

/**
 * Puts a slash in front of half of the topics and filters of a {@link Workload}.
 *
 * @param random null in a run without leading slashes
 * @param isUpgrading whether the run begins with {@code compatibleWith}, so that the slash counts at first
 */
public record Slashes(@Nullable RandomGenerator random, boolean isUpgrading) {

    String of(String name) {
        return isDrawn() ? "/" + name : name;
    }

    /** A replay cannot begin with a wildcard, but it can have one behind the slash. */
    String ofReplay(String filter) {
        return isDrawn() ? "/" + (isDrawn() ? filter : "+" + filter.substring(1)) : filter;
    }

    /** During an upgrade, such a topic would address no client. */
    String ofPrivate(String topic) {
        return isUpgrading ? topic : of(topic);
    }

    /** During an upgrade, a service reaches such topics only through the default topic. */
    Action send(Content content) {
        if (random == null || !isUpgrading) {
            return new Action.Send(content);
        } else if (content.option() == Option.NONE) {
            return new Action.Send(new Content(content.topics(), content.qos(), Option.IN_DEFAULT_TOPIC, 0));
        }
        List<String> plain = content.topics().stream()
                .map(each -> each.replaceFirst("^/", ""))
                .toList();
        return new Action.Send(new Content(plain, content.qos(), content.option(), content.amount()));
    }

    private boolean isDrawn() {
        return random != null && random.nextBoolean();
    }
}
