// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.apache.rocketmq.mqtt.cs.group.SharedGroups;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;

/** Makes each request of an operator as a member of the queue that leaves after the answer. Any thread. */
public record QueueOperations(SharedGroups groups, GroupServices loop) implements NamedQueues {

    @Override
    public CompletionStage<Optional<NamedQueues.Status>> purge(String name) {
        return ask(name, new QueueRequest.Purge());
    }

    @Override
    public CompletionStage<Optional<NamedQueues.Status>> delete(String name) {
        return ask(name, new QueueRequest.Delete(false, false, null));
    }

    private CompletionStage<Optional<NamedQueues.Status>> ask(String name, QueueRequest request) {
        return Stages.start(
                () -> {
                    QueueMember member =
                            new QueueMember(groups, loop, name, QueueMember.Role.forRequests(QueueIds.sessionOf(name)));
                    CompletionStage<QueueAnswer> answer = member.ask(request);
                    member.leave();
                    return answer.thenApply(found -> Optional.ofNullable(found.status()));
                },
                loop.executor());
    }
}
