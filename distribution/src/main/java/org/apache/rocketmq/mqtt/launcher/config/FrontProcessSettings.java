// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.front.FrontSettings;
import org.apache.rocketmq.mqtt.cs.link.LinkSecurity;

/**
 * Settings of a front and its monitoring pages, with warnings to log at start.
 *
 * @param name empty if the front chooses one
 */
public record FrontProcessSettings(
        String name, FrontSettings front, AdminSettings admin, ListenSettings listen, List<String> warnings) {
    /** @throws ConfigurationException with all faults */
    public static FrontProcessSettings load(Path directory, Path home, Map<String, String> environment) {
        Validation checked = new Validation(directory, home, environment);
        ExampleSecrets.check(checked);
        var _ = checked.address(ListenerKeys.BIND_ADDRESS);
        List<Listener> listeners = ListenerSettings.ofFront(checked);
        List<String> gateways = gateways(checked);
        Optional<LinkSecurity> security = LinkSettings.security(checked);
        AdminSettings admin = AdminSettings.of(checked, AdminKeys.ADDRESS, FrontKeys.EXPORTER_PORT);
        SecretFiles.check(checked, Settings.privateKeys(listeners));
        String name = checked.get(FrontKeys.NAME);
        checked.finish();
        Settings.hostWarnings(checked, environment).forEach(checked::warn);
        return new FrontProcessSettings(
                name,
                new FrontSettings(ServerSettings.of(checked, listeners), gateways, security.orElseThrow()),
                admin,
                ListenSettings.ofFront(checked, listeners, admin),
                checked.warnings());
    }

    /** Their names need no address yet, because gateways may start later. */
    private static List<String> gateways(Validation checked) {
        List<String> gateways = checked.get(FrontKeys.GATEWAYS);
        String expected = "host and frontLinkPort of each gateway, such as 127.0.0.1:7002";
        if (gateways.isEmpty()) {
            checked.missing(FrontKeys.GATEWAYS, expected);
        }
        gateways.stream()
                .filter(text ->
                        HostAndPort.parse(text).filter(at -> at.port() > 0).isEmpty())
                .forEach(text -> checked.fault(FrontKeys.GATEWAYS, text, expected));
        return gateways;
    }
}
