// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.launcher.admin.AdminServer;
import org.apache.rocketmq.mqtt.launcher.admin.Readiness;
import org.apache.rocketmq.mqtt.launcher.admin.StatusPage;
import org.apache.rocketmq.mqtt.launcher.config.MemberSettings;
import org.apache.rocketmq.mqtt.launcher.meters.PrometheusMeters;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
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
    private final DataFolder folder;
    private final PrometheusMeters meters;
    private final MetaMember member;
    private final AdminServer admin;

    private MetaMain(MemberSettings settings, DataFolder folder, PrometheusMeters meters) throws IOException {
        this.settings = settings;
        this.folder = folder;
        this.meters = meters;
        this.member = member(settings);
        member.measure(meters);
        try {
            this.admin = AdminServer.open(
                    settings.admin(),
                    new AdminServer.Pages(meters::scrape, () -> readiness(member), () -> status(member)),
                    meters);
        } catch (BindException e) {
            close(member);
            throw StartException.unbound(settings.listen(), settings.admin().address(), e);
        } catch (IOException | RuntimeException e) {
            close(member);
            throw e;
        }
    }

    /**
     * Returns when the member listens, for which its name must lead to this host.
     *
     * @throws StartException with the reason and the exit code of the process
     */
    public static MetaMain start(MemberSettings settings) {
        settings.warnings().forEach(LOG::warn);
        new OwnName(settings.member().self()).await(Host.system());
        DataFolder folder = DataFolder.open(settings.member().directory());
        PrometheusMeters meters = new PrometheusMeters();
        try {
            return new MetaMain(settings, folder, meters);
        } catch (IOException | RuntimeException e) {
            meters.close();
            folder.close();
            throw e instanceof IOException fault
                    ? StartException.metadata(settings.member().directory(), fault)
                    : StartException.of((RuntimeException) e);
        }
    }

    private static MetaMember member(MemberSettings settings) throws IOException {
        checkPort(settings);
        MetaMember member = new MetaMember(settings.member(), Host.system());
        member.onFailure(Launch::broken);
        try {
            member.begin();
            return member;
        } catch (IOException | RuntimeException e) {
            close(member);
            throw e;
        }
    }

    /** If the port is in use, the Raft library would end the process with an exit code that scripts do not know. */
    private static void checkPort(MemberSettings settings) throws IOException {
        String self = settings.member().self();
        InetSocketAddress address = new InetSocketAddress(MetaSettings.host(self), MetaSettings.port(self));
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(address);
        } catch (SocketException e) {
            throw StartException.unbound(settings.listen(), address, e);
        }
    }

    private static Readiness readiness(MetaMember member) {
        String problems = String.join("; ", member.problems());
        return member.obstacle()
                .map(Readiness::notYet)
                .orElse(problems.isEmpty() ? Readiness.READY : new Readiness(true, "ready, but " + problems));
    }

    private static String status(MetaMember member) {
        return "version " + Version.text() + "\n" + member.status()
                + member.obstacle().map(why -> "\nnot ready: " + why).orElse("")
                + member.problems().stream().map(text -> "\nERROR " + text).collect(Collectors.joining())
                + "\n" + counts(member) + "\n";
    }

    private static String counts(MetaMember member) {
        try {
            return member.ask(new Query.Status()) instanceof Answer.StatusCounts known
                    ? StatusPage.figures(known)
                    : "figures not known";
        } catch (GatewayException e) {
            return "figures not known: " + e.getMessage();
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
        return lines;
    }

    @Override
    public void close() {
        admin.close();
        close(member);
        meters.close();
        folder.close();
    }

    private static void close(MetaMember member) {
        try {
            member.close();
        } catch (IOException e) {
            LOG.error("the member was not closed correctly", e);
        }
    }

    public static void main(String[] args) throws InterruptedException {
        Launch.run(
                "meta",
                args,
                folders -> start(MemberSettings.load(folders.configuration, folders.home, System.getenv())));
    }
}
