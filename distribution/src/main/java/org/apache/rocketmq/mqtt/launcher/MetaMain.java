// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.launcher.admin.AdminServer;
import org.apache.rocketmq.mqtt.launcher.config.MemberSettings;
import org.apache.rocketmq.mqtt.launcher.meters.PrometheusMeters;
import org.apache.rocketmq.mqtt.launcher.process.CommonPool;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.Listening;
import org.apache.rocketmq.mqtt.launcher.process.OwnName;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A separate metadata member, as a process ({@link #main}) or inside another program. It owns its folder and its
 * monitoring pages. The start does not wait for a leader, which needs most of the members; see {@code /readyz}.
 */
public final class MetaMain implements Launch.Part {

    static {
        CommonPool.keep();
    }

    private static final Logger LOG = LoggerFactory.getLogger(MetaMain.class);

    private final MemberSettings settings;
    private final PrometheusMeters meters;
    private final SeparateMember member;
    private final AdminServer admin;

    private MetaMain(MemberSettings settings, SeparateMember member, PrometheusMeters meters) {
        this.settings = settings;
        this.meters = meters;
        this.member = member;
        this.admin = Listening.openPages(
                settings.admin(),
                settings.listen(),
                new AdminServer.Pages(
                        meters::scrape, member::readiness, () -> "version " + Version.text() + "\n" + member.status()),
                meters);
    }

    /**
     * Returns when the member listens, for which its name must lead to this host.
     *
     * @throws StartException with the reason and the exit code of the process
     */
    public static MetaMain start(MemberSettings settings) {
        settings.warnings().forEach(LOG::warn);
        new OwnName(settings.member().self()).await(Host.system());
        PrometheusMeters meters = new PrometheusMeters();
        SeparateMember member = null;
        try {
            member = SeparateMember.start(settings, meters, Host.system());
            return new MetaMain(settings, member, meters);
        } catch (RuntimeException e) {
            if (member != null) {
                member.close();
            }
            meters.close();
            throw StartException.of(e);
        }
    }

    public InetSocketAddress adminAddress() {
        return admin.address();
    }

    @Override
    public String summary() {
        return "meta " + settings.member().self() + ", members "
                + String.join(",", settings.member().members()) + ", admin "
                + settings.admin().scheme() + "://"
                + Listening.text(adminAddress());
    }

    @Override
    public List<String> details() {
        List<String> lines = new ArrayList<>(List.of("version " + Version.text()));
        settings.warnings().forEach(warning -> lines.add("WARN " + warning));
        member.warning().ifPresent(warning -> lines.add("WARN " + warning));
        return lines;
    }

    @Override
    public void close() {
        admin.close();
        member.close();
        meters.close();
    }

    public static void main(String[] args) throws InterruptedException {
        Launch.run(
                "meta",
                args,
                folders -> start(MemberSettings.load(folders.configuration, folders.home, System.getenv())));
    }
}
