// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.storage;

import org.jspecify.annotations.Nullable;

/** Reads tables of bytes, which are sorted by the unsigned bytes of their keys. Fails with category FATAL. */
public interface View extends AutoCloseable {

    byte @Nullable [] get(String table, byte[] key);

    /** @param end first key after the range; null for the end of the table */
    RangeScan scan(String table, byte @Nullable [] end);

    @Override
    void close();
}
