// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Tells whether the web page that opens a WebSocket is from this machine (RFC 6455 section 10.2). */
final class PageOrigin {

    static final String EXPECTED = "a page from http://localhost, or a login such as auth=file";

    /** Not {@code null}, which browsers send for files, because any site can get it for a frame in a sandbox. */
    private static final Pattern LOCAL =
            Pattern.compile("https?://(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d{1,5})?", Pattern.CASE_INSENSITIVE);

    private PageOrigin() {}

    /** Names the origin of another page. Null for a local page, and for a client that is no browser and so sends no origin. */
    static @Nullable String foreignIn(HttpRequest request) {
        return request.headers().getAll(HttpHeaderNames.ORIGIN).stream()
                .filter(origin -> !LOCAL.matcher(origin).matches())
                .map(origin -> origin.equals("null") ? "a file or a sandbox" : origin)
                .findFirst()
                .orElse(null);
    }
}
