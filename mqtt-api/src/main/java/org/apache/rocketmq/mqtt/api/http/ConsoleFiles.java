// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Answers requests for the files of the web console, and for the manual, which are in the jar. They need no token. Safe for any thread. */
final class ConsoleFiles {

    private static final String FOLDER = "/console";

    private static final String RESOURCES = "/org/apache/rocketmq/mqtt/api/console/";
    private static final Pattern NAME = Pattern.compile("([a-z-]+/){0,2}\\w[\\w.-]*\\.(html|js|css|json|svg|md|png)");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "json", "application/json",
            "svg", "image/svg+xml",
            "md", "text/plain; charset=utf-8",
            "png", "image/png");

    /** Texts of devices cannot become scripts, even if a template had a mistake. */
    private static final String POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types lit-html";

    private static final Map<String, File> FILES = new ConcurrentHashMap<>();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record File(String type, String tag, byte[] content) {}

    private ConsoleFiles() {}

    /** Whether the request is for a file of the console. A request with a body is not: it needs a token. */
    static boolean isWanted(HttpRequest request) {
        String path = pathOf(request);
        return request.method().equals(HttpMethod.GET)
                && (isRoot(path) || path.equals(FOLDER) || path.startsWith(FOLDER + "/"))
                && HttpUtil.getContentLength(request, 0L) == 0
                && !HttpUtil.isTransferEncodingChunked(request);
    }

    static boolean isRoot(String uri) {
        return uri.equals("/") || uri.startsWith("/?");
    }

    private static String pathOf(HttpRequest request) {
        return request.uri().split("\\?", 2)[0];
    }

    static Response answer(HttpRequest request) {
        String path = pathOf(request);
        if (isRoot(path) || path.equals(FOLDER)) { // relative, for proxies that add a path
            return text(isRoot(path) ? 302 : 308, "").with(Map.of("Location", "console/"));
        }
        File file = find(path.substring(FOLDER.length() + 1));
        if (file == null) {
            return text(404, "path: " + path + " (expected: " + FOLDER + "/)");
        }
        boolean isKnown = file.tag.equals(request.headers().get(HttpHeaderNames.IF_NONE_MATCH));
        // browsers ask each time, so that the files of two releases never mix
        return new Response(isKnown ? 304 : 200, file.type, isKnown ? new byte[0] : file.content)
                .with(Map.of(
                        "ETag",
                        file.tag,
                        "Cache-Control",
                        "no-cache",
                        "Content-Security-Policy",
                        POLICY,
                        "Referrer-Policy",
                        "no-referrer"));
    }

    private static Response text(int status, String text) {
        return new Response(status, "text/plain; charset=utf-8", text.getBytes(UTF_8));
    }

    private static @Nullable File find(String path) {
        String name = path.isEmpty() ? "index.html" : path;
        return NAME.matcher(name).matches() ? FILES.computeIfAbsent(name, ConsoleFiles::read) : null;
    }

    private static @Nullable File read(String name) {
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(RESOURCES + name)) {
            if (in == null) {
                return null;
            }
            byte[] content = in.readAllBytes();
            String type = Objects.requireNonNull(TYPES.get(name.substring(name.lastIndexOf('.') + 1)), name);
            return new File(type, '"' + Integer.toHexString(Arrays.hashCode(content)) + '"', content);
        } catch (IOException e) {
            throw new UncheckedIOException("console file " + name + " is not readable", e);
        }
    }
}
