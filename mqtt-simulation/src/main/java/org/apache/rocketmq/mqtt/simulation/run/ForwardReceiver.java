// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;

/**
 * The HTTP service behind a forward. Requests overtake each other on their way to it, and it sometimes answers late.
 */
final class ForwardReceiver {
    final ForwardMember member;

    private final World world;
    private final History history;

    private final Habits habits;
    private final long createdAt;

    /**
     * @param silence it answers no request until that long after its start
     * @param outage it takes no message from {@code outageAt} after its start on, and gives this answer
     * @param refusesEach it never accepts a message whose number is a multiple of this; 0: it accepts all
     * @param refusal its answer to a request with such a message
     */
    record Habits(
            Duration silence, Duration outageAt, Duration outageLasts, Answer outage, int refusesEach, Answer refusal) {
        static final Answer DOWN = Answer.unavailable("no connection");
        static final Answer ERROR = Answer.failed("status 500");
        static final Answer INVALID = Answer.refused("status 400");

        static Habits silentFor(Duration silence) {
            return new Habits(silence, Duration.ZERO, Duration.ZERO, DOWN, 0, INVALID);
        }
    }

    ForwardReceiver(World world, History history, TopicFilter filter, Habits habits) {
        this.world = world;
        this.history = history;
        this.habits = habits;
        member = new ForwardMember(history, "receiver", "forward", filter);
        createdAt = history.now();
        if (!habits.silence.isZero()) {
            member.subscription.connection.stalls.add(
                    new Connection.Stall(createdAt, createdAt + habits.silence.toNanos(), true));
        }
    }

    ForwardTarget targetIn(SimProcess gateway) {
        return new ForwardTarget() {
            @Override
            public CompletionStage<List<Answer>> send(List<Item> items, Duration limit) {
                RandomGenerator random = world.random("forward receiver");
                Duration way = Duration.ofMillis(1 + random.nextInt(5));
                Duration work = Duration.ofMillis(1 + random.nextInt(random.nextInt(10) == 0 ? 800 : 10))
                        .plusNanos(Math.max(0, createdAt + habits.silence.toNanos() - history.now()));
                List<Message> messages = items.stream()
                        .flatMap(item -> history.find(item.message().payload().bytes()).stream())
                        .filter(member.subscription::matches) // only some versions of a changed forward have the others
                        .toList();
                Answer answer = answerTo(messages);
                if (!answer.equals(Answer.ACCEPTED)) {
                    member.fails();
                }
                if (answer.equals(Answer.ACCEPTED)) {
                    world.after(way, () -> messages.forEach(message -> receive(message, work)));
                } else if (answer.equals(habits.refusal) && items.size() == 1 && !isInOutage()) {
                    messages.forEach(message -> message.isRefusedByForward = true);
                }
                return gateway.host().delay(way.plus(work)).thenApply(answered -> List.of(answer));
            }

            @Override
            public CompletionStage<Trial> test(Item message) {
                return CompletableFuture.completedStage(new Trial(!isInOutage(), null, ""));
            }

            @Override
            public void close() {
                // it has no socket
            }
        };
    }

    private boolean isInOutage() {
        long since = history.now() - createdAt - habits.outageAt.toNanos();
        return since >= 0 && since < habits.outageLasts.toNanos();
    }

    private Answer answerTo(List<Message> messages) {
        if (isInOutage()) {
            return habits.outage;
        }
        // A message that can expire, or has QoS 0, owes no dead letter.
        boolean refuses = habits.refusesEach > 0
                && messages.stream()
                        .anyMatch(each ->
                                each.number % habits.refusesEach == 0 && each.qos > 0 && each.expirySeconds == 0);
        return refuses ? habits.refusal : Answer.ACCEPTED;
    }

    private void receive(Message message, Duration untilAnswer) {
        world.note("the forward sends m" + message.number + ";");
        member.receive(message, untilAnswer);
    }
}
