// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.tls.Pem;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess;

/** The files for TLS to other processes and for the monitoring pages. */
final class ClusterTls {

    private ClusterTls() {}

    /** @param used for own connections; empty: without certificates */
    record Choice(Optional<TlsFiles> used, AlsoAccepted accepted) {}

    /** Between members, and from gateways to members. */
    static Choice ofMetadata(Validation checked) {
        return choice(
                checked,
                ClusterKeys.OTHER_SECRET,
                MetaKeys.TLS,
                MetaKeys.TLS_CERTIFICATE,
                MetaKeys.TLS_KEY,
                MetaKeys.TLS_TRUST);
    }

    /** Between gateways. The files for the metadata replace those that are not set. */
    static Choice ofPeers(Validation checked) {
        return choice(
                checked,
                ClusterKeys.OTHER_SECRET,
                ClusterKeys.PEER_TLS,
                first(checked, ClusterKeys.PEER_TLS_CERTIFICATE, MetaKeys.TLS_CERTIFICATE),
                first(checked, ClusterKeys.PEER_TLS_KEY, MetaKeys.TLS_KEY),
                first(checked, ClusterKeys.PEER_TLS_TRUST, MetaKeys.TLS_TRUST));
    }

    /** Between fronts and gateways. */
    static Choice ofFronts(Validation checked) {
        return choice(
                checked,
                FrontKeys.OTHER_SECRET,
                FrontKeys.TLS,
                FrontKeys.TLS_CERTIFICATE,
                FrontKeys.TLS_KEY,
                FrontKeys.TLS_TRUST);
    }

    private static Choice choice(
            Validation checked,
            Key<String> secret,
            Key<Boolean> enabled,
            Key<String> certificate,
            Key<String> key,
            Key<String> trust) {
        boolean isOptional = checked.get(ClusterKeys.TLS_OPTIONAL)
                && checked.find(certificate).isPresent();
        Optional<TlsFiles> files =
                files(checked, isOptional ? ClusterKeys.TLS_OPTIONAL : enabled, certificate, key, trust);
        return new Choice(
                files.filter(found -> checked.get(enabled)),
                new AlsoAccepted(checked.get(secret), isOptional ? files.orElse(null) : null));
    }

    /** For HTTPS. Clients show no certificate, so no authority is needed. */
    static Optional<TlsFiles> ofAdmin(Validation checked) {
        return files(checked, AdminKeys.TLS, AdminKeys.TLS_CERTIFICATE, AdminKeys.TLS_KEY, AdminKeys.TLS_CERTIFICATE);
    }

    /** To name servers and brokers. */
    static ClusterAccess.Tls ofBrokers(Validation checked) {
        int before = checked.faults();
        boolean enabled = checked.get(RocketMqKeys.TLS_ENABLED);
        for (Key<String> key : List.of(RocketMqKeys.TLS_TRUST, RocketMqKeys.TLS_CERTIFICATE, RocketMqKeys.TLS_KEY)) {
            if (enabled) {
                var _ = checked.file(key);
            } else if (checked.find(key).isPresent()) {
                checked.fault(key, checked.get(key), "not set, or rocketmqTls=true");
            }
        }
        requireOther(checked, RocketMqKeys.TLS_CERTIFICATE, RocketMqKeys.TLS_KEY);
        requireOther(checked, RocketMqKeys.TLS_KEY, RocketMqKeys.TLS_CERTIFICATE);
        return checked.faults() > before
                ? ClusterAccess.Tls.NONE
                : new ClusterAccess.Tls(
                        enabled,
                        text(checked, RocketMqKeys.TLS_TRUST),
                        text(checked, RocketMqKeys.TLS_CERTIFICATE),
                        text(checked, RocketMqKeys.TLS_KEY));
    }

    private static void requireOther(Validation checked, Key<String> key, Key<String> other) {
        if (checked.find(key).isEmpty() && checked.find(other).isPresent()) {
            checked.missing(key, "a file, because " + other.name() + " is set");
        }
    }

    private static String text(Validation checked, Key<String> key) {
        return checked.path(key).map(Path::toString).orElse("");
    }

    private static Key<String> first(Validation checked, Key<String> own, Key<String> other) {
        boolean isNeeded = checked.get(ClusterKeys.PEER_TLS) || checked.get(ClusterKeys.TLS_OPTIONAL);
        if (!isNeeded || checked.find(own).isPresent() || checked.find(other).isEmpty()) {
            return own;
        }
        checked.instead(own, checked.get(other), "that of " + other.name());
        return other;
    }

    private static Optional<TlsFiles> files(
            Validation checked, Key<Boolean> enabled, Key<String> certificate, Key<String> key, Key<String> trust) {
        int before = checked.faults();
        List<Key<String>> keys = List.of(certificate, key, trust);
        if (!checked.get(enabled)) {
            keys.stream()
                    .filter(each -> checked.find(each).isPresent() && !isForPeers(checked, each))
                    .forEach(each -> checked.fault(each, checked.get(each), "not set, or " + enabled.name() + "=true"));
            return Optional.empty();
        }
        List<Path> paths = new ArrayList<>();
        for (Key<String> each : keys) {
            if (checked.find(each).isEmpty()) {
                checked.missing(each, "a PEM file, because " + enabled.name() + "=true");
            }
            checked.file(each).ifPresent(paths::add);
        }
        if (checked.faults() > before) {
            return Optional.empty();
        }
        TlsFiles files = new TlsFiles(paths.get(0), paths.get(1), paths.get(2));
        read(checked, certificate, () -> Pem.certificates(files.certificate()));
        read(checked, key, () -> Pem.key(files.key()));
        read(checked, trust, () -> Pem.certificates(files.trust()));
        if (checked.faults() == before
                && Pem.certificates(files.certificate()).stream()
                        .noneMatch(each -> Pem.isKeyOf(Pem.key(files.key()), each))) {
            checked.fault(
                    key,
                    files.key().toString(),
                    "the key of the certificate in " + certificate.name() + ", " + files.certificate());
        }
        return checked.faults() > before ? Optional.empty() : Optional.of(files);
    }

    /** The files for the metadata may be set only for the connections between gateways. */
    private static boolean isForPeers(Validation checked, Key<String> key) {
        return checked.get(ClusterKeys.PEER_TLS)
                && MetaKeys.META_TLS_FILES.keys().contains(key);
    }

    private static void read(Validation checked, Key<String> key, Runnable reading) {
        try {
            reading.run();
        } catch (GatewayException e) {
            checked.fault(key, String.valueOf(e.getMessage()));
        }
    }
}
