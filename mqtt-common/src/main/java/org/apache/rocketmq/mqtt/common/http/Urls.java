// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.http;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads host and port of a URL. {@link URI} finds neither if the host has an underscore, as in Docker Compose. */
public final class Urls {

    private static final Pattern AUTHORITY = Pattern.compile("(?=.*_)(\\w[\\w.-]*)(?::(\\d{1,5}))?");

    private Urls() {}

    /** Empty unless the text is an http or https URL with a host and without a user. */
    public static Optional<URI> parse(String text) {
        try {
            URI url = new URI(text);
            boolean isWeb = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
            return Optional.of(url).filter(u -> isWeb && hostOf(u) != null && u.getUserInfo() == null);
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    /** Returns null if the URL has no valid host. */
    public static @Nullable String hostOf(URI url) {
        Matcher parts = withUnderscore(url);
        return parts == null ? url.getHost() : parts.group(1);
    }

    /** Returns -1 if the URL has no port. */
    public static int portOf(URI url) {
        Matcher parts = withUnderscore(url);
        return parts == null || parts.group(2) == null ? url.getPort() : Integer.parseInt(parts.group(2));
    }

    private static @Nullable Matcher withUnderscore(URI url) {
        Matcher parts = AUTHORITY.matcher(String.valueOf(url.getRawAuthority()));
        return parts.matches() ? parts : null;
    }
}
