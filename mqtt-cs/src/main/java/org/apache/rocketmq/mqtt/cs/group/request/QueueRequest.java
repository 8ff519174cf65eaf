// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group.request;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.jspecify.annotations.Nullable;

/** What a member asks of a named queue. The gateway that holds the queue answers with a {@link QueueAnswer}. */
public sealed interface QueueRequest {
    /** The status, with a lower bound of the waiting messages. */
    record Inspect() implements QueueRequest {}

    /** The status, with a count of the waiting messages. */
    record Count() implements QueueRequest {}

    /** Creates the queue with its first binding. An existing queue stays as it is. */
    record Declare(QueueSettings settings, TopicFilter binding) implements QueueRequest {}

    /**
     * Changes the {@linkplain QueueDefinition#ways ways} to the queue, if they are as the member has seen them. When it is
     * done, publishers at all gateways know them.
     */
    record Rebind(String digest, List<Binding> removed, List<Binding> added) implements QueueRequest {

        public static Rebind of(List<Binding> seen, List<Binding> wanted) {
            return new Rebind(digestOf(seen), without(seen, wanted), without(wanted, seen));
        }

        public boolean isEmpty() {
            return removed.isEmpty() && added.isEmpty();
        }

        /** Null if the ways are not those that the member has seen. */
        @Nullable
        public List<Binding> applyTo(List<Binding> ways) {
            return digestOf(ways).equals(digest)
                    ? Stream.concat(without(ways, removed).stream(), added.stream())
                            .toList()
                    : null;
        }

        private static List<Binding> without(List<Binding> all, List<Binding> some) {
            Set<Binding> left = new LinkedHashSet<>(all);
            some.forEach(left::remove);
            return List.copyOf(left);
        }

        private static String digestOf(List<Binding> ways) {
            MessageDigest digest = Sha256.digest();
            ways.stream().map(Binding.FORMAT::encode).sorted(Arrays::compare).forEach(digest::update);
            return Base64.getEncoder().encodeToString(digest.digest());
        }
    }

    record Purge() implements QueueRequest {}

    /** Waits a short time for the dead letters that earlier answers have caused. Only for a queue with a dead-letter exchange. */
    record Flush() implements QueueRequest {}

    /** @param only null: any queue; otherwise one with other settings was declared anew meanwhile, and stays */
    record Delete(
            boolean ifUnused, boolean ifEmpty, @Nullable QueueSettings only) implements QueueRequest {}

    /** Gives the next message to the member, which has no window. */
    record Get() implements QueueRequest {}
}
