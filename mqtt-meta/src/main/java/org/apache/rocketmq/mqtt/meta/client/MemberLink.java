// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.meta.member.MemberRequest;

/** The way to one member, which connects again when needed. Its text is the address. Safe for any thread. */
public interface MemberLink extends AutoCloseable {

    /** How the Raft log treats a request. All but an entry are encoded {@link MemberRequest}s. */
    enum Kind {
        /** Appended to the log; answered when it is applied. */
        ENTRY,
        /** Read after all entries that were committed before. */
        QUERY,
        /** Like a query, but never waits behind queries. */
        ROUTES,
        /** Answered by the member alone, without asking the others: whether it leads, or which formats it knows. */
        LEADER_CHECK
    }

    /** Fails if the member refuses or does not answer. An entry may then still be appended. */
    CompletionStage<ByteBuffer> send(Kind kind, byte[] request);

    @Override
    void close();
}
