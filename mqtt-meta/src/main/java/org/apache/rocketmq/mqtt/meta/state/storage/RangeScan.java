// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.storage;

/** An iterator over the rows of a table, in the order of their keys. Has no position at first. For one thread. */
public interface RangeScan extends AutoCloseable {

    /** Moves to the first row from a key on. */
    void seek(byte[] key);

    void next();

    /** False at the end of the range. Fails with category FATAL if the rows cannot be read. */
    boolean isValid();

    byte[] key();

    byte[] value();

    @Override
    void close();
}
