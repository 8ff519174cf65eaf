// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.launcher.config.Settings.MetadataChoice;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.member.PartitionSurvey;
import org.apache.rocketmq.mqtt.meta.restore.AccessLink;
import org.apache.rocketmq.mqtt.meta.restore.LeaderLink;
import org.apache.rocketmq.mqtt.meta.restore.RemovalNote;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the {@link RemovalNote} that a restore has left. */
final class RemovalsAtStart {

    private static final Logger LOG = LoggerFactory.getLogger(RemovalsAtStart.class);
    private static final Duration PAUSE = Duration.ofMillis(250);

    private RemovalsAtStart() {}

    private record StoreLink(AccessStore store, Host host) implements AccessLink {

        @Override
        public List<AccessStore.Row> find(String kind, List<String> names) {
            return host.join(store.find(kind, names));
        }

        @Override
        public boolean write(String kind, List<AccessStore.Edit> edits) {
            return host.join(store.write(kind, edits));
        }
    }

    /** Returns when the removals are stored, so that the gateway never accepts a removed user or token. */
    static void ofGateway(MetadataChoice choice, AccessStore store, Host host) {
        List<Path> folders = new ArrayList<>(List.of(choice.nodeDirectory()));
        choice.nodes().ifPresent(nodes -> folders.add(nodes.directory()));
        if (choice.isInside()) {
            folders.add(choice.own().directory());
        }
        folders.stream()
                .filter(RemovalNote::isIn)
                .forEach(folder -> apply(folder, new StoreLink(store, host), choice.patience(), host));
    }

    private static void apply(Path folder, AccessLink link, Duration patience, Host host) {
        Launch.step("the removals that the restore has noted");
        long deadline = host.nanos() + patience.toNanos();
        while (true) {
            try {
                RemovalNote.apply(folder, link);
                return;
            } catch (IOException e) {
                throw StartException.folder(folder + ": " + e.getMessage(), e);
            } catch (CompletionException e) {
                if (host.nanos() - deadline > 0) {
                    throw StartException.unreachable(
                            "the removals that the restore has noted cannot be stored: " + e.getCause(), e);
                }
                Launch.pause(host, PAUSE);
            }
        }
    }

    /** Tries in the background until there is a leader, which needs further members. The caller closes the thread. */
    static ThreadScheduler ofMember(MetaSettings member, Host host) {
        ThreadScheduler thread = host.newScheduler("mqtt-removals");
        if (RemovalNote.isIn(member.directory())) {
            PartitionSurvey survey = new PartitionSurvey(member.members(), member.tls(), host);
            LogThrottle failures = LogThrottle.everyTenSeconds(host::nanos);
            thread.after(0, () -> tryToApply(member.directory(), survey, thread, host, failures));
        }
        return thread;
    }

    private static void tryToApply(
            Path folder, PartitionSurvey survey, ThreadScheduler thread, Host host, LogThrottle failures) {
        try {
            RemovalNote.apply(folder, LeaderLink.open(survey, host));
        } catch (IOException e) {
            if (failures.isDue()) {
                LOG.warn("the removals that the restore has noted are not stored yet: {}", e.getMessage());
            }
            thread.after(PAUSE.toMillis(), () -> tryToApply(folder, survey, thread, host, failures));
        }
    }
}
