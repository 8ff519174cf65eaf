// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.embedded.FreePorts;

/** Three metadata members, each in its own process. For one thread. */
final class MemberProcesses implements AutoCloseable {

    private static final int PATIENCE_SECONDS = 60;
    private static final int SIZE = 3;

    private final List<String> addresses = new ArrayList<>();
    private final List<MemberProcess> members = new ArrayList<>();
    private final Map<String, String> timing;

    /** @param timing keys for intervals, as environment variables for members and gateways */
    MemberProcesses(Path folder, Map<String, String> timing) throws IOException {
        this.timing = Map.copyOf(timing);
        for (int i = 0; i < SIZE; i++) {
            addresses.add(FreePorts.address());
        }
        for (int i = 0; i < SIZE; i++) {
            members.add(new MemberProcess(folder.resolve("member-" + i), addresses.get(i), addresses, timing));
        }
    }

    /** Starts all members, and waits until they agree on a leader. */
    void start() throws IOException {
        for (MemberProcess member : members) {
            member.begin();
        }
        for (MemberProcess member : members) {
            member.awaitReady();
        }
        for (MemberProcess member : members) {
            await().atMost(PATIENCE_SECONDS, SECONDS).until(member::isReady);
        }
    }

    /** All members, also those that are not running, in the order of the gateways' configuration. */
    List<MemberProcess> members() {
        return List.copyOf(members);
    }

    MemberProcess leader() throws IOException, InterruptedException {
        for (MemberProcess member : members) {
            if (member.isLeader()) {
                return member;
            }
        }
        throw new IllegalStateException("no leader among " + addresses);
    }

    /** Environment variables for a gateway that uses this group. */
    Map<String, String> keys() {
        return MetaGroup.keys(addresses, timing);
    }

    @Override
    public void close() {
        members.forEach(MemberProcess::close);
    }
}
