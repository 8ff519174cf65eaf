// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The configuration as operators may see it.
 *
 * @param certificates PEM files that keys name, except those of listeners
 */
public record EffectiveSettings(List<Entry> entries, List<CertificateFile> certificates) {

    static final EffectiveSettings UNKNOWN = new EffectiveSettings(List.of(), List.of());

    private static final String HIDDEN = "(secret)";

    /** Receivers of webhooks often have their secret in the path or the query. */
    private static final Pattern URL = Pattern.compile("(?i)(https?://)(?:[^/?#]*@)?([^/?#]*)(.*)");

    /** @param source default, environment, the name of the file, or the option of a trial that sets the value */
    public record Entry(String key, String value, String source, String description) {}

    /** @param hasAuthorities false: the certificate of this process, with its chain */
    public record CertificateFile(String use, Path file, boolean hasAuthorities) {}

    static EffectiveSettings of(Validation checked) {
        List<CertificateFile> files = new ArrayList<>();
        for (Key<String> key : List.of(
                AdminKeys.TLS_CERTIFICATE,
                ClusterKeys.PEER_TLS_CERTIFICATE,
                FrontKeys.TLS_CERTIFICATE,
                MetaKeys.TLS_CERTIFICATE,
                RocketMqKeys.TLS_CERTIFICATE)) {
            checked.path(key).ifPresent(file -> files.add(new CertificateFile(key.name(), file, false)));
        }
        for (Key<String> key :
                List.of(ClusterKeys.PEER_TLS_TRUST, FrontKeys.TLS_TRUST, MetaKeys.TLS_TRUST, RocketMqKeys.TLS_TRUST)) {
            checked.path(key).ifPresent(file -> files.add(new CertificateFile(key.name(), file, true)));
        }
        return new EffectiveSettings(
                Keys.ALL.stream()
                        .filter(Key::hasEffect)
                        .map(key -> entry(key, checked.values()))
                        .toList(),
                files);
    }

    private static Entry entry(Key<?> key, Configuration values) {
        String text = values.texts().getOrDefault(key, key.fallback());
        String source = values.origin(key).source(key);
        boolean isSecret = key.support() == Key.Support.SECRET && !text.isEmpty();
        return new Entry(key.name(), isSecret ? HIDDEN : withoutPath(text), source, key.description());
    }

    /** A URL without what may be secret; another text as it is. */
    public static String withoutPath(String text) {
        Matcher url = URL.matcher(text);
        return url.matches() ? url.group(1) + url.group(2) + (url.group(3).length() > 1 ? "/" + HIDDEN : "") : text;
    }
}
