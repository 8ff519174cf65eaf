// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Counts the deleted keys that RocksDB passes, after clients of one node lost their connections and returned. */
final class DeletedKeysTest extends StateTestBase {

    private static final int CLIENTS = 200;

    @BeforeEach
    void reconnect() {
        writer.join("n2", 1);
        Will will = new Will(new TopicName("status"), Payload.ofUtf8("offline"), Qos.AT_LEAST_ONCE, false);
        for (int i = 0; i < CLIENTS; i++) {
            Claim claim = writer.claim("n2", "c" + i, false, 3_600, will).claim();
            writer.apply("n2", new Command.EndSession("n2", claim, List.of()));
            if (i > 0) { // one will stays due
                writer.done("n2", new Command.WillPublished(claim));
            }
            writer.claim("n2", "c" + i, false, 3_600, will);
        }
    }

    /** RocksDB counts for each thread, whichever database it reads. */
    private long passedBy(Runnable action) throws RocksDBException {
        try (RocksDB any = RocksDB.open(temp.resolve("any").toString())) {
            any.setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext counters = any.getPerfContext();
            counters.reset();
            action.run();
            return counters.getInternalDeleteSkippedCount();
        }
    }

    @Test
    void pollForRoutesPassesNone() throws RocksDBException {
        assertThat(passedBy(() -> state.query(new Query.RouteChanges("n1", 1, 0, 1, null, Long.MAX_VALUE))))
                .isZero();
    }

    @Test
    void pollForRoutesPassesNoPublishedWills() throws RocksDBException {
        writer.done("n2", new Command.LeaveNode("n2", 1));
        Answer.WillPage page = (Answer.WillPage) state.query(new Query.DueWills("n1", 1, 0, Integer.MAX_VALUE, true));
        page.wills().subList(0, CLIENTS).forEach(will -> writer.done("n1", new Command.WillPublished(will.claim())));

        Query poll = new Query.RouteChanges("n1", 1, 0, 1, null, Long.MAX_VALUE);
        assertThat(passedBy(() -> assertThat(((Answer.RouteDelta) state.query(poll)).hasWills())
                        .isTrue()))
                .isZero();
    }

    @Test
    void expiryOfSessionsPassesThemOnce() throws RocksDBException {
        Runnable expire = () -> writer.apply("leader", new Command.ExpireSessions(writer.now + 1, 500));

        assertThat(passedBy(expire)).isGreaterThanOrEqualTo(CLIENTS);
        assertThat(passedBy(expire)).isZero();
    }

    @Test
    void checkForDueWorkPassesNoneOfLaterTimes() throws RocksDBException {
        assertThat(passedBy(() -> assertThat(state.isAnythingDue(writer.now)).isFalse()))
                .isZero();
    }
}
