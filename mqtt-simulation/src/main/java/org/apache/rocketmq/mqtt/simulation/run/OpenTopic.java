// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.jspecify.annotations.Nullable;

/**
 * Messages go to the default topic until an operator opens their own topic.
 *
 * @param exists whether a service has created the topic before the first message. Otherwise it is over the limit
 * @param tellsOthers whether the other gateways hear of it before their next refresh
 * @param interruption hits the gateway that copies, as soon as a broker has stored a copy
 */
record OpenTopic(
        Duration at, boolean exists, boolean brings, boolean tellsOthers, ServerFault.@Nullable How interruption)
        implements Step {

    static final String NAME = "c7";
    private static final List<String> TOPICS = List.of(NAME + "/x/0", NAME + "/x/1", NAME + "/y/0");
    private static final List<ServerFault.How> INTERRUPTIONS =
            List.of(ServerFault.How.CRASH, ServerFault.How.POWER_OFF, ServerFault.How.PAUSE, ServerFault.How.STOP);

    /** Gateways then create the topic only when it is opened. */
    static Variant addTo(Variant variant) {
        return variant.with("maxNumberedTopics", "0");
    }

    /**
     * The opening, and clients that use the topic before and after it.
     *
     * @param mayExist false if a broker is added, which would lack a topic that no gateway has created
     */
    static List<Step> random(RandomGenerator random, long millis, boolean mayExist, boolean mayBring, boolean mayFail) {
        long opens = random.nextLong(millis / 4, millis);
        boolean brings = mayBring && random.nextInt(4) > 0;
        List<Step> steps = new ArrayList<>(List.of(new OpenTopic(
                Plans.BEGIN.plusMillis(opens),
                mayExist && random.nextBoolean(),
                brings,
                random.nextInt(3) > 0,
                brings && mayFail && random.nextInt(3) == 0 ? pick(random, INTERRUPTIONS) : null)));
        List<Profile> clients = Stream.of("o0", "o1", "o2")
                .map(name -> Profile.of(
                        name,
                        random.nextBoolean() ? Profile.Protocol.MQTT5 : Profile.Protocol.MQTT3,
                        random.nextInt(4),
                        Profile.LASTING))
                .toList();
        steps.add(at(0, new Action.Subscribe(clients.get(0), NAME + "/#", random.nextInt(1, 3), List.of())));
        for (int i = 0; i < 12; i++) {
            long time = i < 4 ? opens + random.nextLong(-200, 200) : random.nextLong(1_000, millis);
            List<String> topics = Stream.generate(() -> pick(random, TOPICS))
                    .limit(random.nextInt(1, 5))
                    .toList();
            Content content = new Content(topics, random.nextInt(3), Content.Option.NONE, 0);
            steps.add(at(time, new Action.Publish(clients.get(random.nextInt(1, 3)), content)));
        }
        return steps;
    }

    private static <T> T pick(RandomGenerator random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static Step at(long millis, Action action) {
        return new ClientStep(Plans.BEGIN.plusMillis(millis), action);
    }

    @Override
    public String toString() {
        return "an operator opens the " + (exists ? "closed" : "missing") + " topic " + NAME
                + (brings ? " and brings its messages" : "")
                + (tellsOthers ? "" : ", at one gateway")
                + (interruption == null ? "" : "; " + interruption + " hits the copy");
    }
}
