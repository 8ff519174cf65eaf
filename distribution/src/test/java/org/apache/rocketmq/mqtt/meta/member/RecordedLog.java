// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.rocketmq.mqtt.common.file.FormerFolder;
import org.apache.rocketmq.mqtt.meta.state.FrozenState;
import org.apache.rocketmq.mqtt.meta.state.MetaState;

/**
 * Applies the Raft log of a recording in {@code src/test/resources/former/} as a member does, but adds no entry. It uses
 * the state machine on the class path, so {@code distribution/src/test/former/record-checksums.sh} can run it with a release.
 */
final class RecordedLog {

    private RecordedLog() {}

    /** @param args an empty folder, and the names of the recordings. Prints the lines of {@link #replay} for each */
    public static void main(String[] args) throws IOException {
        PrintStream lines = System.out;
        System.setOut(System.err); // log lines must not become results
        for (String recording : List.of(args).subList(1, args.length)) {
            replay(recording, Files.createDirectory(Path.of(args[0], recording)))
                    .forEach(lines::println);
        }
    }

    /** Returns one line for the whole log on empty tables, and one for the entries that the recorded tables lack. */
    static List<String> replay(String recording, Path emptyFolder) throws IOException {
        FormerFolder.unpack("/former/" + recording, emptyFolder);
        Path member = emptyFolder.resolve("data/meta");
        List<LogEntryProto> log = new ArrayList<>();
        LogScan scan =
                RaftLogFolder.find(member, Optional.empty()).orElseThrow().scan(log::add);
        if (scan.damage().isPresent()) {
            throw new IOException(scan.damage().get().text());
        }
        return List.of(
                recording + " tables=empty " + apply(log, emptyFolder.resolve("empty-tables")),
                recording + " tables=recorded " + apply(log, member.resolve("state")));
    }

    private static String apply(List<LogEntryProto> log, Path tables) throws IOException {
        try (MetaState state = MetaState.open(tables)) {
            long first = state.appliedIndex() + 1;
            if (log.getFirst().getIndex() > first) {
                throw new IOException("the log begins at " + log.getFirst().getIndex() + " (expected: " + first + ")");
            }
            for (LogEntryProto entry : log) {
                if (entry.hasStateMachineLogEntry()) {
                    var _ = state.apply(entry.getTerm(), entry.getIndex(), RaftMembers.content(entry));
                } else {
                    state.advance(entry.getTerm(), entry.getIndex());
                }
            }
            try (FrozenState end = state.freeze()) {
                return "entries=" + (end.index() + 1 - first) + " index=" + end.index() + " checksum="
                        + StateChecksums.hex(end.checksum().orElseThrow());
            }
        }
    }
}
