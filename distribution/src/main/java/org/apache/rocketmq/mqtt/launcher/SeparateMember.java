// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.launcher.admin.Readiness;
import org.apache.rocketmq.mqtt.launcher.config.MemberSettings;
import org.apache.rocketmq.mqtt.launcher.process.DataFolder;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.MemberSearch;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The member of a process without a gateway. It owns the thread {@code mqtt-meta-tls}, which starts the member anew if
 * the rest of its group has chosen otherwise about TLS. Safe for any thread.
 */
final class SeparateMember implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SeparateMember.class);

    private static final long WATCH_MILLIS = 250;

    /** Longer than an election, which the questions would only slow. */
    private static final long SEARCH_NANOS = 3_000_000_000L;

    private final MemberSettings settings;
    private final Meters meters;
    private final Host host;
    private final ThreadScheduler thread;

    /** Null with {@code metaTls}. */
    private final @Nullable MemberTls tls;

    private volatile LocalMember member;
    private boolean isClosed; // guarded by this

    /** Talks to the leader with or without TLS, like the member. Guarded by this. */
    private ThreadScheduler removals;

    /** When the member last knew a leader, or asked the others, by {@link Host#nanos}. For the own thread. */
    private long calmAt;

    private SeparateMember(
            MemberSettings settings, @Nullable MemberTls tls, MetaSettings chosen, Meters meters, Host host) {
        this.settings = settings;
        this.tls = tls;
        this.meters = meters;
        this.host = host;
        this.member = startMember(chosen);
        this.removals = RemovalsAtStart.ofMember(chosen, host);
        this.thread = host.newScheduler("mqtt-meta-tls");
        this.calmAt = host.nanos();
    }

    /** Returns when the member listens. */
    static SeparateMember start(MemberSettings settings, Meters meters, Host host) {
        MetaSettings configured = settings.member();
        if (configured.tls() != null) {
            return new SeparateMember(settings, null, configured, meters, host);
        }
        MemberTls tls;
        MetaSettings chosen;
        try (DataFolder _ = DataFolder.open(configured.directory())) {
            tls = new MemberTls(configured, settings.secret(), host);
            chosen = tls.choose();
        } catch (IOException e) {
            throw StartException.metadata(configured.directory(), e);
        }
        SeparateMember started = new SeparateMember(settings, tls, chosen, meters, host);
        started.warning().ifPresent(LOG::warn);
        started.thread.every(WATCH_MILLIS, () -> started.watch(tls));
        return started;
    }

    private LocalMember startMember(MetaSettings chosen) {
        LocalMember started = LocalMember.start(chosen, settings.listen(), host);
        started.member().measure(meters);
        if (tls != null) {
            started.member().proveSecrets(tls.secretsToProve());
        }
        return started;
    }

    private void watch(MemberTls choice) {
        try {
            if (!choice.isOpen()) {
                thread.close();
            } else if (member.member().knowsLeader()) {
                calmAt = host.nanos();
                noteReadiness(choice);
            } else if (host.nanos() - calmAt > SEARCH_NANOS) {
                if (choice.othersDiffer()) {
                    follow(choice);
                }
                calmAt = host.nanos();
            }
        } catch (IOException e) {
            LOG.error("the choice about TLS cannot be stored, and is tried again", e);
        }
    }

    private synchronized void noteReadiness(MemberTls choice) throws IOException {
        if (!isClosed && member.member().isReady()) {
            choice.ready();
        }
    }

    private synchronized void follow(MemberTls choice) throws IOException {
        if (isClosed || member.member().knowsLeader()) {
            return;
        }
        MetaSettings changed = choice.change();
        LOG.info("the member starts anew, like the rest of its group: tls={}", !choice.isPlain());
        removals.close();
        member.close();
        try {
            member = startMember(changed);
            removals = RemovalsAtStart.ofMember(changed, host);
        } catch (StartException e) {
            LOG.error("the member cannot start anew: {}", e.getMessage());
            Launch.broken(e);
        }
    }

    /** Present while the group has no TLS. */
    Optional<String> warning() {
        return tls != null && tls.isPlain()
                ? Optional.of("this member has no TLS, so every host that reaches "
                        + settings.member().self()
                        + " can read and change all metadata"
                        + (settings.secret().isEmpty() ? ", and clusterSecret is not set" : "") + ": "
                        + MemberSearch.REMEDY)
                : Optional.empty();
    }

    Readiness readiness() {
        return member.readiness();
    }

    /** Lines for {@code /status}. */
    String status() {
        return member.status() + warning().map(text -> "WARN " + text + "\n").orElse("");
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        try {
            if (tls != null) {
                noteReadiness(tls);
                tls.stops(member.member());
            }
        } catch (IOException | GatewayException e) {
            LOG.error("this stop cannot be noted, so the member gets no TLS at its next start", e);
        } finally {
            isClosed = true;
            thread.close();
            removals.close();
            member.close();
        }
    }
}
