// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.jspecify.annotations.Nullable;

/** What a member keeps over a restart. The entries of the log count from 0, and become durable after a delay. */
final class RaftDisk {

    /** @param entry null for the first entry of a leader, which has no commands */
    record Slot(long term, @Nullable Entry entry) {}

    static final int NO_MEMBER = -1;

    final List<Slot> log = new ArrayList<>();

    final MetaAge age;
    MemoryStorage tables;
    long term;
    int vote = NO_MEMBER;

    /** 0 unless the disk was restored. */
    long backupTerm;

    /** The last entry that survives a crash. */
    int flushed = -1;

    /** Added to each flush. */
    Duration delay = Duration.ZERO;

    RaftDisk(MetaAge age) {
        this.age = age;
        this.tables = age.newTables();
    }

    int last() {
        return log.size() - 1;
    }

    long termAt(int index) {
        return index < 0 ? 0 : log.get(index).term();
    }

    boolean has(int index, long ofTerm) {
        return index <= last() && termAt(index) == ofTerm;
    }

    void cutAfter(int index) {
        log.subList(index + 1, log.size()).clear();
        flushed = Math.min(flushed, index);
    }

    /** Loses some of the entries that were not flushed, and perhaps the tables, whose writes are never forced. */
    void recover(RandomGenerator random) {
        cutAfter(random.nextInt(flushed, last() + 1));
        flushed = last();
        if (random.nextInt(4) == 0) {
            tables = age.newTables();
        }
    }
}
