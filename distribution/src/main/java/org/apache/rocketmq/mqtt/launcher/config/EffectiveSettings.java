// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The configuration as operators may see it.
 *
 * @param certificates PEM files that keys name, except those of listeners
 * @param listenerOfPortKey the name of each listener that has a key for its port, by the name of that key
 */
public record EffectiveSettings(
        List<Entry> entries, List<CertificateFile> certificates, Map<String, String> listenerOfPortKey) {

    private static final String HIDDEN = "(secret)";

    /** Receivers of webhooks often have their secret in the path or the query. */
    private static final Pattern URL = Pattern.compile("(?i)(https?://)(?:[^/?#]*@)?([^/?#]*)(.*)");

    /**
     * @param value the one in effect
     * @param source default, environment, the name of the file, or the option of a trial that sets the value
     * @param note the configured value and why another applies; null if it applies itself
     */
    public record Entry(
            String key,
            String value,
            String source,
            String description,
            @Nullable String note) {

        /** This entry with the value that applies in place of the configured one. */
        public Entry instead(String used, String reason) {
            return used.equals(value)
                    ? this
                    : new Entry(
                            key,
                            used,
                            source,
                            description,
                            (value.isEmpty() ? "not set" : "in place of " + value) + ": " + reason);
        }
    }

    /** @param hasAuthorities false: the certificate of this process, with its chain */
    public record CertificateFile(String use, Path file, boolean hasAuthorities) {}

    static EffectiveSettings of(Validation checked, Map<String, String> listenerOfPortKey) {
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
                        .map(key -> entry(key, checked))
                        .toList(),
                files,
                listenerOfPortKey);
    }

    private static Entry entry(Key<?> key, Validation checked) {
        Configuration values = checked.values();
        String text = values.texts().getOrDefault(key, key.fallback());
        String source = values.origin(key).source(key);
        boolean isSecret = key.support() == Key.Support.SECRET && !text.isEmpty();
        Entry entry = new Entry(key.name(), isSecret ? HIDDEN : withoutPath(text), source, key.description(), null);
        return checked.replacement(key)
                .map(used -> entry.instead(used.value(), used.reason()))
                .orElse(entry);
    }

    /** A URL without what may be secret; another text as it is. */
    public static String withoutPath(String text) {
        Matcher url = URL.matcher(text);
        return url.matches() ? url.group(1) + url.group(2) + (url.group(3).length() > 1 ? "/" + HIDDEN : "") : text;
    }
}
