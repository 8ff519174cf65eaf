// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RaftLogFolderTest {

    @Test
    void eachCopyOfABackupHasTheNewMembersInItsLog(@TempDir Path directory) throws Exception {
        try (MetaMember member = new MetaMember(MetaSettings.alone(directory), Host.system())) {
            member.begin();
            member.awaitLeader(Duration.ofSeconds(60));
        }
        RaftLogFolder backup = RaftLogFolder.find(directory, Optional.empty()).orElseThrow();
        long last = backup.scan(entry -> {}).lastIndex();
        List<String> members = List.of("d:8081", "e:8081", "f:8081");

        RaftLogFolder restored = backup.moveToRestoredPartition(backup.restoredId(members), members);

        List<LogEntryProto> entries = new ArrayList<>();
        assertThat(restored.scan(entries::add).damage()).isEmpty();
        LogEntryProto added = entries.get(entries.size() - 1);
        assertThat(added.getIndex()).isEqualTo(last + 1);
        assertThat(RaftMembers.everyName(LogProtoUtils.toRaftConfiguration(added)))
                .containsExactlyInAnyOrderElementsOf(members);
    }
}
