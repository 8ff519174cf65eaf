// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.port.AbsentSessions;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Result;

/** Changes the sessions of absent clients in the metadata. Safe for any thread. */
public record MetaAbsentSessions(Partitions partitions) implements AbsentSessions {
    /** A session that has yet to move to its home is not changed. The move does not take long, and could lose the change. */
    @Override
    public CompletionStage<Boolean> change(
            ClientDirectory.Found seen, SessionField guard, List<SessionChange> changes) {
        ClientId client = seen.entry().client();
        Command command = new Command.ChangeAbsentSession(
                new SessionStore.Claim(client, seen.entry().epoch()),
                guard.name(),
                seen.state().positions().getOrDefault(guard.name(), StartPoint.EARLIEST),
                changes);
        return partitions
                .get(Homes.upTo(client, partitions.size()).getLast())
                .meta()
                .done(command)
                .thenApply(outcome -> ((Result.Compared) outcome.result()).isAsExpected());
    }
}
