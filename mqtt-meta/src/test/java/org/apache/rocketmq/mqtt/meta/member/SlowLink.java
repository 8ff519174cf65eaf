// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;

/** A link on which a member gets the first request with log entries, and the later ones only after {@link #close}. */
public final class SlowLink implements AutoCloseable {

    private static final String ARRIVAL = "RaftServerImpl.appendEntries";

    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    public SlowLink(String address) {
        AtomicBoolean hasSome = new AtomicBoolean();
        CodeInjectionForTesting.put(ARRIVAL, (member, leader, arguments) -> {
            if (RaftMembers.peerId(address).equals(member)
                    && arguments[arguments.length - 1] instanceof AppendEntriesRequestProto request
                    && request.getEntriesCount() > 0
                    && (request.getEntries(0).getIndex() > 0 || hasSome.getAndSet(true))
                    && hasSome.get()) {
                closed.join();
            }
            return true;
        });
    }

    @Override
    public void close() {
        CodeInjectionForTesting.remove(ARRIVAL);
        closed.complete(null);
    }
}
