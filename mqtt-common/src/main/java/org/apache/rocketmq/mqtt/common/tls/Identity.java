// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.tls;

/** @deprecated use {@link TlsIdentity} */
@Deprecated
public final class Identity {

    private final TlsIdentity identity;
    private final OwnCertificate own;
    private final Authorities authorities;

    private Identity(TlsIdentity identity) {
        this.identity = identity;
        this.own = new OwnCertificate(identity.own());
        this.authorities = new Authorities(identity.authorities());
    }

    public static Identity of(TlsFiles files) {
        return new Identity(TlsIdentity.of(files));
    }

    public OwnCertificate own() {
        return own;
    }

    public Authorities authorities() {
        return authorities;
    }

    public long refreshMillis() {
        return identity.refreshMillis();
    }

    public boolean refresh() {
        return identity.refresh();
    }
}
