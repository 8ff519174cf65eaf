// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.launcher.admin.Readiness;
import org.apache.rocketmq.mqtt.launcher.admin.StatusPage;
import org.apache.rocketmq.mqtt.launcher.config.ListenSettings;
import org.apache.rocketmq.mqtt.launcher.process.DataFolder;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A metadata member in this process: of a single gateway, of a node, or a separate one. It owns its locked folder. Any
 * thread may read its state.
 */
record LocalMember(DataFolder folder, MetaMember member) implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LocalMember.class);

    /**
     * Returns when the member listens. It does not wait for a leader.
     *
     * @throws StartException with the reason and the exit code of the process
     */
    static LocalMember start(MetaSettings settings, ListenSettings listen, Host host) {
        DataFolder folder = DataFolder.open(settings.directory());
        MetaMember member = null;
        try {
            if (!settings.isAlone()) {
                checkPort(addressOf(settings), listen);
            }
            member = new MetaMember(settings, host);
            member.onFailure(Launch::broken);
            member.begin();
            return new LocalMember(folder, member);
        } catch (IOException | RuntimeException e) {
            if (member != null) {
                close(member);
            }
            folder.close();
            throw e instanceof IOException fault
                    ? StartException.metadata(settings.directory(), fault)
                    : StartException.of((RuntimeException) e);
        }
    }

    static InetSocketAddress addressOf(MetaSettings settings) {
        return new InetSocketAddress(settings.boundHost(), MetaSettings.port(settings.self()));
    }

    /** If the port is in use, the Raft library would end the process with an exit code that scripts do not know. */
    private static void checkPort(InetSocketAddress address, ListenSettings listen) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(address);
        } catch (SocketException e) {
            throw StartException.unbound(listen, address, e);
        }
    }

    Readiness readiness() {
        return member.obstacle()
                .map(Readiness::notYet)
                .orElseGet(() -> Readiness.READY.naming(String.join("; ", member.problems())));
    }

    /** Lines for {@code /status}. */
    String status() {
        return member.status()
                + member.obstacle().map(why -> "\nnot ready: " + why).orElse("")
                + member.problems().stream().map(text -> "\nERROR " + text).collect(Collectors.joining())
                + "\n" + counts() + "\n";
    }

    private String counts() {
        try {
            return member.ask(new Query.Status()) instanceof Answer.StatusCounts known
                    ? StatusPage.figures(known)
                    : "figures not known";
        } catch (GatewayException e) {
            return "figures not known: " + e.getMessage();
        }
    }

    /** A leader first hands over its leadership. */
    @Override
    public void close() {
        close(member);
        folder.close();
    }

    private static void close(MetaMember member) {
        try {
            member.close();
        } catch (IOException e) {
            LOG.error("the member was not closed correctly", e);
        }
    }
}
