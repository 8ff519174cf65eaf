// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.meta.MetaSettings;

/**
 * Settings of a separate metadata member, with warnings to log at start.
 *
 * @param member has files for TLS only with {@code metaTls}
 */
public record MemberSettings(
        MetaSettings member,
        Optional<ClusterSecret> secret,
        AdminSettings admin,
        ListenSettings listen,
        List<String> warnings) {

    /** The name of the member need not have an address yet; the start waits for it. */
    public static MemberSettings load(Path directory, Path home, Map<String, String> environment) {
        Validation checked = new Validation(directory, home, environment);
        ExampleSecrets.check(checked);
        String self = checked.get(MetaKeys.SELF);
        List<String> partition = checked.get(MetaKeys.MEMBERS_ADDRESS);
        if (!checked.get(ClusterKeys.NODES).isEmpty()) {
            checked.fault(
                    ClusterKeys.NODES,
                    String.join(",", checked.get(ClusterKeys.NODES)),
                    "not set for a separate member; mqtt.sh starts a node together with its member");
        } else if (self.isEmpty()) {
            checked.missing(MetaKeys.SELF, "host:port, as the other members and the gateways reach this one");
        } else if (!partition.isEmpty() && !partition.contains(self)) {
            checked.fault(MetaKeys.SELF, self, "one of membersAddress, " + String.join(",", partition));
        }
        AdminSettings admin = AdminSettings.of(checked, MetaKeys.EXPORTER_ADDRESS, MetaKeys.EXPORTER_PORT);
        Optional<TlsFiles> tls = ClusterTls.ofMetadata(checked).used();
        if (checked.get(ClusterKeys.TLS_OPTIONAL)) {
            checked.warn(
                    checked.where(ClusterKeys.TLS_OPTIONAL)
                            + ": has no effect on a separate member (expected: stop all members and gateways to change metaTls)");
        }
        SecretFiles.check(checked, List.of());
        checked.finish();
        return new MemberSettings(
                new MetaSettings(
                        self,
                        partition.isEmpty() ? List.of(self) : partition,
                        checked.resolve(checked.get(MetaKeys.DIRECTORY)),
                        timing(checked),
                        tls.orElse(null)),
                ClusterSecret.of(checked),
                admin,
                ListenSettings.ofMember(checked, self, admin),
                checked.warnings());
    }

    static MetaSettings.Timing timing(Validation checked) {
        return new MetaSettings.Timing(
                checked.get(MetaKeys.SESSION_EXPIRY),
                checked.get(MetaKeys.NODE_LEASE),
                checked.get(MetaKeys.ROUTE_GRACE),
                checked.get(MetaKeys.SNAPSHOT_ENTRIES));
    }
}
