// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;

/**
 * How to reach the metadata group from a member or a gateway.
 *
 * @param members addresses of some of them
 * @param tls the files of {@code metaTls}
 * @param nodes empty for separate members
 */
public record PartitionSettings(
        List<String> members, Optional<TlsFiles> tls, Optional<ClusterSecret> secret, Optional<NodeList> nodes) {

    /** @throws ConfigurationException with all faults */
    public static PartitionSettings load(Path directory, Path home, Map<String, String> environment) {
        Validation checked = new Validation(directory, home, environment);
        Optional<TlsFiles> tls = ClusterTls.ofMetadata(checked).used();
        Set<String> members = new LinkedHashSet<>();
        Optional<NodeList> nodes = NodeList.of(checked);
        checked.find(MetaKeys.SELF).filter(self -> nodes.isEmpty()).ifPresent(members::add);
        members.addAll(checked.get(MetaKeys.MEMBERS_ADDRESS));
        members.addAll(ClusterSettings.members(checked));
        if (members.isEmpty()) {
            checked.missing(MetaKeys.SELF, "host:port of a member");
        }
        checked.finish();
        return new PartitionSettings(List.copyOf(members), tls, ClusterSecret.of(checked), nodes);
    }
}
