// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaOperations;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;

/** Keeps each open connection in the partition that has its claim. Safe for any thread. */
public record ConnectionsOfPartitions(Partitions partitions) implements OpenConnections {

    /** Larger commands would delay the claims of clients. */
    private static final int COMMAND_BYTES = 64 << 10;

    /** Removing a row takes about as long as adding a small one. */
    private static final int WEIGHT_OF_REMOVAL = 100;

    @Override
    public CompletionStage<Void> add(List<Opened> connections) {
        return send(connections, Opened::epoch, Opened::weight, Command.AddConnections::new);
    }

    @Override
    public CompletionStage<Void> remove(List<Long> epochs) {
        return send(epochs, epoch -> epoch, epoch -> WEIGHT_OF_REMOVAL, Command.RemoveConnections::new);
    }

    private <T> CompletionStage<Void> send(
            List<T> all, ToLongFunction<T> epoch, ToIntFunction<T> weight, Function<List<T>, Command> command) {
        Map<Integer, List<T>> byPartition = new TreeMap<>();
        for (T each : all) {
            byPartition
                    .computeIfAbsent(partitions.ofEpoch(epoch.applyAsLong(each)).number(), first -> new ArrayList<>())
                    .add(each);
        }
        List<CompletionStage<Void>> sent = new ArrayList<>();
        byPartition.forEach((number, own) -> {
            for (List<T> part : split(own, weight)) {
                sent.add(partitions
                        .get(number)
                        .meta()
                        .done(command.apply(part), Category.RETRY)
                        .thenAccept(done -> {}));
            }
        });
        return Stages.all(sent);
    }

    private static <T> List<List<T>> split(List<T> all, ToIntFunction<T> weight) {
        List<List<T>> parts = new ArrayList<>();
        int bytes = COMMAND_BYTES;
        for (T each : all) {
            if (bytes >= COMMAND_BYTES) {
                parts.add(new ArrayList<>());
                bytes = 0;
            }
            parts.getLast().add(each);
            bytes += weight.applyAsInt(each);
        }
        return parts;
    }

    @Override
    public CompletionStage<List<Ended>> takeEnded() {
        return partitions
                .inEach(partition -> takeEndedIn(partition.meta()))
                .thenApply(all -> all.stream().flatMap(List::stream).toList());
    }

    /** Asks first: usually there is none, and a command would still be written to the disks of all members. */
    private static CompletionStage<List<Ended>> takeEndedIn(MetaOperations meta) {
        return meta.ask(new Query.MayHaveEndedConnections())
                .thenCompose(answer -> ((Answer.Flag) answer).isSet()
                        ? meta.done(new Command.TakeEndedConnections(), Category.RETRY)
                                .thenApply(taken -> ((Result.EndedConnections) taken.result()).connections())
                        : CompletableFuture.completedStage(List.of()));
    }
}
