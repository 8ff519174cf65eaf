// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.protocol.EpochEntry;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.jspecify.annotations.Nullable;

/** The requests to a master that a comparison of its log needs. They wait for a slow one. */
public interface MasterCalls {
    /** Of the broker. */
    String name();

    String address();

    /** Whether the master of the mark became a slave, or had another address. Two servers can share a boot time. */
    boolean wasReplaced();

    boolean hadSlave();

    /** The log position before which the disk and the slaves had all messages; 0 if that is not known. */
    long safeEnd();

    /** The master must be neither read nor written, usually until its restart. */
    void foundOutdated(String how);

    /** Null if this gateway has not met the master of the mark. */
    @Nullable
    String addressOfKnownMaster();

    /** Null without a connection. */
    @Nullable
    SocketAddress resolvedAddress();

    CompletionStage<List<EpochEntry>> epochs();

    CompletionStage<RemotingCommand> ask(int code, CommandCustomHeader header);
}
