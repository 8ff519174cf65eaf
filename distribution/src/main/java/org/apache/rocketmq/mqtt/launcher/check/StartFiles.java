// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.common.tls.TlsIdentity;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.auth.AuthFiles;
import org.apache.rocketmq.mqtt.cs.peer.PeerSettings;
import org.apache.rocketmq.mqtt.cs.transport.Transports;
import org.apache.rocketmq.mqtt.ds.broker.trial.ClusterInspection;
import org.apache.rocketmq.mqtt.launcher.Plugin;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationReader;
import org.apache.rocketmq.mqtt.launcher.config.FrontProcessSettings;
import org.apache.rocketmq.mqtt.launcher.config.MemberSettings;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.meters.PrometheusMeters;
import org.apache.rocketmq.mqtt.launcher.process.NodeSearch;

/**
 * Reads each file that the configuration names and that can stop a start, with the code of the start. Writes nothing, and
 * runs no code of plug-ins, which may need what the running process holds. One thread uses it.
 */
final class StartFiles {

    private final Set<String> faults = new LinkedHashSet<>();

    private StartFiles() {}

    /** @throws ConfigurationException with all faults, as the other two methods do */
    static void check(Settings gateway) {
        StartFiles files = new StartFiles();
        gateway.access().methods().forEach(files::method);
        gateway.acl().own().ifPresent(own -> files.plugin(own, Authorizer.class));
        gateway.ownStore()
                .ifPresentOrElse(
                        own -> files.plugin(own, Store.class),
                        () -> files.read(() ->
                                ClusterInspection.checkFiles(gateway.store().access())));
        gateway.extension().ifPresent(name -> files.read(() -> Plugin.find(name, Object.class)));
        files.listeners(gateway.listeners());
        gateway.admin().tls().ifPresent(files::identity);
        gateway.metadata().tls().filter(tls -> !gateway.metadata().isInside()).ifPresent(files::identity);
        gateway.metadata().nodes().ifPresent(nodes -> files.read(new NodeSearch(nodes)::run));
        gateway.peers().map(PeerSettings::tls).ifPresent(files::identity);
        gateway.fronts().map(link -> link.security().tls()).ifPresent(files::identity);
        files.finish();
    }

    static void check(FrontProcessSettings front) {
        StartFiles files = new StartFiles();
        files.listeners(front.front().clients().listeners());
        front.admin().tls().ifPresent(files::identity);
        Optional.ofNullable(front.front().security().tls()).ifPresent(files::identity);
        files.finish();
    }

    static void check(MemberSettings member) {
        StartFiles files = new StartFiles();
        member.admin().tls().ifPresent(files::identity);
        Optional.ofNullable(member.member().tls()).ifPresent(files::identity);
        files.finish();
    }

    private void method(AccessSettings.Method method) {
        switch (method) {
            case AccessSettings.Users users ->
                read(() -> AuthFiles.checkUsers(users.settings().file()));
            case AccessSettings.Jwt jwt ->
                Optional.ofNullable(jwt.settings().keysFile())
                        .ifPresent(file -> measured(meters -> AuthFiles.checkKeys(file, meters)));
            case AccessSettings.Own own -> plugin(own, Authenticator.class);
            case AccessSettings.Anonymous _,
                    AccessSettings.LocalAnonymous _,
                    AccessSettings.Hmac _,
                    AccessSettings.Certificate _,
                    AccessSettings.Http _ -> {}
        }
    }

    private void plugin(AccessSettings.Own own, Class<?> port) {
        read(() -> Plugin.find(own.className(), port));
        own.properties().ifPresent(file -> read(() -> ConfigurationReader.properties(file)));
    }

    private void listeners(List<Listener> listeners) {
        listeners.stream()
                .map(Listener::tls)
                .filter(Objects::nonNull)
                .distinct()
                .forEach(tls -> measured(meters -> Transports.checkFiles(Host.system(), tls, listeners, meters)));
    }

    private void identity(TlsFiles files) {
        read(() -> TlsIdentity.of(files));
    }

    private void measured(Consumer<Meters> reading) {
        try (PrometheusMeters meters = new PrometheusMeters()) {
            read(() -> reading.accept(meters));
        }
    }

    private void read(Runnable reading) {
        try {
            reading.run();
        } catch (ConfigurationException e) {
            faults.addAll(e.faults());
        } catch (GatewayException e) {
            faults.add(String.valueOf(e.getMessage()));
        }
    }

    private void finish() {
        if (!faults.isEmpty()) {
            throw new ConfigurationException(List.copyOf(faults));
        }
    }
}
