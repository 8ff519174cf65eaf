// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.util.List;
import java.util.function.Consumer;

/** Connects one gateway to members in other processes. Safe for any thread. */
public interface MemberNetwork extends AutoCloseable {

    /** Does not block. The caller closes the link. */
    MemberLink connect(String address);

    /** Registers the listener that receives the addresses which members name, on any thread. */
    default void onMembers(Consumer<List<String>> listener) {}

    /** Begins to test all links regularly, and to tell the members which ones this gateway does not reach. Call this once. */
    default void probeAs(String node) {}

    /** Blocks for some seconds. Fails with category FATAL if the members belong to several partitions. */
    default void check(List<String> addresses) {}

    default boolean usesTls() {
        return false;
    }

    @Override
    void close();
}
