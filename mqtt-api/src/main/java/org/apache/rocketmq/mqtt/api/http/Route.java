// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.api.access.AuditLog;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.jspecify.annotations.Nullable;

/**
 * An operation of the API.
 *
 * @param path below {@code /api/v1}, with parameters such as <code>{id}</code>
 * @param role the least role that may use it
 * @param auditedBody what the audit log shows of a body, which must be neither a message nor a password
 * @param parameters names of the query parameters that it knows; others are refused
 * @param tenantNames the names in a request within a tenant; null if the route is closed to tenants
 */
public record Route(
        String method,
        String path,
        Role role,
        Audience audience,
        Handler handler,
        Function<byte[], String> auditedBody,
        List<String> parameters,
        @Nullable Map<String, NameKind> tenantNames) {

    private static final int MAX_AUDITED_BYTES = 4 * AuditLog.MAX_TEXT;

    /** Who may use a route. */
    public enum Audience {
        /** Callers with its role. */
        ROLE,
        /** Also people with any other role, because it concerns their own sign-in. */
        PEOPLE,
        /** Needs no token. The handler has no caller, and writes the audit log itself. */
        ALL
    }

    private Route(String method, String path, Role role, Handler handler) {
        this(method, path, role, Audience.ROLE, handler, body -> "", List.of(), null);
    }

    /** Answers requests. Called by a thread of the API; must not block for long. */
    @FunctionalInterface
    public interface Handler {
        /** @return a value that becomes JSON, or a {@link Response} */
        CompletionStage<?> handle(Request request);
    }

    public static Route get(String path, Role role, Handler handler) {
        return new Route("GET", path, role, handler);
    }

    public static Route put(String path, Role role, Handler handler) {
        return new Route("PUT", path, role, handler);
    }

    public static Route post(String path, Role role, Handler handler) {
        return new Route("POST", path, role, handler);
    }

    public static Route delete(String path, Role role, Handler handler) {
        return new Route("DELETE", path, role, handler);
    }

    /** @param path without parameters */
    public static Route open(String method, String path, Handler handler) {
        return new Route(method, path, Role.VIEWER, handler).openTo(Audience.ALL);
    }

    public Route openTo(Audience other) {
        return new Route(method, path, role, other, handler, auditedBody, parameters, tenantNames);
    }

    boolean allows(Caller caller) {
        return caller.role().includes(role) || (audience == Audience.PEOPLE && caller.via() != null);
    }

    public Route withAuditedBody() {
        return withAuditedBody(
                body -> new String(body, 0, Math.min(body.length, MAX_AUDITED_BYTES), StandardCharsets.UTF_8));
    }

    public Route withAuditedBody(Function<byte[], String> shown) {
        return new Route(method, path, role, audience, handler, shown, parameters, tenantNames);
    }

    public Route withHandler(Handler other) {
        return new Route(method, path, role, audience, other, auditedBody, parameters, tenantNames);
    }

    public Route withParameters(List<String> names, @Nullable Map<String, NameKind> inTenant) {
        return new Route(method, path, role, audience, handler, auditedBody, names, inTenant);
    }
}
