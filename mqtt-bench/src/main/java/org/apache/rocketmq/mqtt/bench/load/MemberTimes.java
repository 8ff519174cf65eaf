// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the processor time of a metadata member on this Linux host, and of its thread that applies log entries. */
record MemberTimes(ProcessHandle process, long applyingThread) {
    private static final Pattern APPLYING = Pattern.compile("(?m)^\".*StateMachineUpdater\".* nid=(\\w+)");

    /** Linux shortens the names of threads, so Java has to tell which one it is. */
    static MemberTimes of(long pid) throws IOException {
        ProcessHandle process = ProcessHandle.of(pid).orElseThrow(() -> new IOException("no process " + pid));
        Matcher thread = APPLYING.matcher(ServerFigures.jcmd(pid, "Thread.print"));
        if (!thread.find()) {
            throw new IOException("process " + pid + " has no thread that applies log entries");
        }
        return new MemberTimes(process, Long.decode(thread.group(1)));
    }

    long allNanos() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    }

    long applyingNanos() throws IOException {
        String times = Files.readString(Path.of("/proc/" + process.pid() + "/task/" + applyingThread + "/schedstat"));
        return Long.parseLong(times.substring(0, times.indexOf(' ')));
    }
}
