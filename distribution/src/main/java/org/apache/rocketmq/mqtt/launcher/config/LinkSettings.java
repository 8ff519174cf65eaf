// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.rocketmq.mqtt.cs.link.LinkSecurity;

/** Where and how a gateway accepts the links of fronts. */
public record LinkSettings(InetSocketAddress address, LinkSecurity security) {
    /** Empty if the gateway accepts no fronts, or after a fault. */
    static Optional<LinkSettings> of(Validation checked) {
        OptionalInt port = checked.get(FrontKeys.LINK_PORT);
        if (port.isEmpty()) {
            if (checked.isSet(FrontKeys.GATEWAYS)) {
                checked.fault(FrontKeys.LINK_PORT, "off", "a port such as 7002, because frontGateways is set");
            }
            return Optional.empty();
        }
        checked.instead(FrontKeys.LINK_ADDRESS, checked.get(hostKey(checked)), "that of bindAddress");
        Optional<InetAddress> host = checked.address(hostKey(checked));
        return security(checked)
                .flatMap(security ->
                        host.map(found -> new LinkSettings(new InetSocketAddress(found, port.getAsInt()), security)));
    }

    static Key<String> hostKey(Validation checked) {
        return checked.isSet(FrontKeys.LINK_ADDRESS) ? FrontKeys.LINK_ADDRESS : ListenerKeys.BIND_ADDRESS;
    }

    /** For both ends of a link. Empty after a fault. */
    static Optional<LinkSecurity> security(Validation checked) {
        ClusterTls.Choice tls = ClusterTls.ofFronts(checked);
        Optional<String> secret = checked.find(FrontKeys.SECRET);
        if (secret.isEmpty()) {
            checked.missing(
                    FrontKeys.SECRET,
                    FrontKeys.SECRET.syntax().expectation() + ", the same for all fronts and their gateways");
        }
        return secret.map(text -> new LinkSecurity(text, tls.used().orElse(null), tls.accepted()));
    }
}
