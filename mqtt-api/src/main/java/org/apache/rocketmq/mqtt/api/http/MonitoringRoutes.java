// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pages {@code /metrics}, {@code /status}, {@code /healthz} (the process answers) and {@code /readyz} (clients can use
 * it).
 *
 * @param threads create the pages. The API has others, so that its requests cannot delay probes
 */
record MonitoringRoutes(MonitoringPages pages, MonitoringToken token, Executor threads, Rejections rejections)
        implements Routes {

    private static final Logger LOG = LoggerFactory.getLogger(MonitoringRoutes.class);
    private static final String PLAIN = "text/plain; charset=utf-8";
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    @Override
    public boolean has(String uri) {
        return true; // or it answers with status 404
    }

    @Override
    public boolean keepsConnections() {
        return false;
    }

    @Override
    public void answer(FullHttpRequest request, Channel from, Consumer<Response> answer) {
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            answer.accept(line(405, "method not allowed").with(Map.of("Allow", "GET, HEAD")));
            return;
        }
        boolean hasToken = token.accepts(request.headers().get(HttpHeaderNames.AUTHORIZATION));
        switch (request.uri().split("\\?", 2)[0]) {
            case "/healthz" -> answer.accept(line(200, "ok"));
            case "/readyz" -> create(() -> readiness(hasToken), from, answer);
            case "/metrics" -> createProtected(PROMETHEUS, pages.metrics(), hasToken, from, answer);
            case "/status" -> createProtected(PLAIN, pages.status(), hasToken, from, answer);
            default -> answer.accept(line(404, "not found"));
        }
    }

    /** Only clients with the token see why the process is not ready. */
    private Response readiness(boolean hasToken) {
        MonitoringPages.State now = pages.state().get();
        return line(now.isReady() ? 200 : 503, hasToken || now.isReady() ? now.reason() : "not ready");
    }

    private void createProtected(
            String type, Supplier<String> text, boolean hasToken, Channel from, Consumer<Response> answer) {
        if (hasToken) {
            create(() -> new Response(200, type, text.get().getBytes(StandardCharsets.UTF_8)), from, answer);
        } else {
            rejections.add(Rejections.Reason.TOKEN, from);
            answer.accept(line(401, "Authorization: Bearer <adminToken> expected"));
        }
    }

    private void create(Supplier<Response> page, Channel from, Consumer<Response> answer) {
        try {
            threads.execute(() -> answer.accept(orError(page)));
        } catch (RejectedExecutionException e) {
            rejections.add(Rejections.Reason.BUSY, from);
            answer.accept(line(503, "busy"));
        }
    }

    private static Response orError(Supplier<Response> page) {
        try {
            return page.get();
        } catch (RuntimeException e) { // from any part of the process; the thread must continue
            LOG.error("a monitoring page failed", e);
            return line(500, "failed: see the log");
        }
    }

    private static Response line(int status, String line) {
        return new Response(status, PLAIN, (line + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
