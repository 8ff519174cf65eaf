// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * The part of the cluster that a request concerns: one tenant, or everything. It qualifies the names in a tenant's
 * request and localizes the answer, so handlers know only qualified names. A handler that lists things without a prefix
 * keeps those that the scope {@linkplain #has has}. Immutable.
 *
 * @param tenant the default one stands for the whole cluster
 * @param names the kinds of the parameters and properties that are names
 */
public record Scope(Tenant tenant, Map<String, NameKind> names) {
    public static final Scope CLUSTER = new Scope(Tenant.DEFAULT, Map.of());

    /** Parameters and properties that are users' data, and stay as they are. */
    private static final Set<String> CONTENT =
            Set.of("payload", "correlationData", "userProperties", "contentType", "password", "newPassword");

    /** For a question of another gateway, see {@link #name}. */
    public static Scope of(@Nullable String name) {
        return name == null ? CLUSTER : new Scope(new Tenant(name), Map.of());
    }

    public boolean isCluster() {
        return tenant.isDefault();
    }

    /** Null for the whole cluster. */
    public @Nullable String name() {
        return isCluster() ? null : tenant.name();
    }

    public boolean has(@Nullable String qualified) {
        return isCluster() || (qualified != null && Tenant.of(qualified).equals(tenant));
    }

    /** @throws ApiException if the request has a name that is not local */
    Request enter(Request local) {
        if (isCluster()) {
            return local;
        }
        Map<String, List<String>> query = new HashMap<>();
        local.query()
                .forEach((key, values) -> query.put(
                        key, values.stream().map(each -> qualify(key, each)).toList()));
        names.forEach((key, kind) -> {
            if (kind == NameKind.PREFIX) {
                query.putIfAbsent(key, List.of(qualify(key, "")));
            }
        });
        Map<String, String> path = new HashMap<>();
        local.path().keySet().forEach(key -> path.put(key, qualify(key, local.path(key))));
        return new Request(local.sender(), local.address(), path, query, local.header(), local.body(), this);
    }

    /** Changes the body of a request in place. */
    JsonObject enter(JsonObject body) {
        if (!isCluster()) {
            replaceTexts("", body, this::qualify);
        }
        return body;
    }

    private String qualify(String key, String local) {
        if (CONTENT.contains(key)) {
            return local;
        }
        if (Tenant.faultOfLocal(local) != null) {
            throw ApiException.invalid(
                    key + ": a qualified name (expected: one as the clients of " + tenant + " know it)");
        }
        NameKind kind = names.get(key);
        if (kind == null) {
            return local;
        }
        if (local.isEmpty() && kind != NameKind.PREFIX) {
            throw ApiException.invalid(key, "empty", "at least one character");
        }
        return Request.parse(key, local, text -> kind.qualify(tenant, text), "a shorter name");
    }

    /** Also localizes the names inside sentences, such as those of an error. */
    Response leave(Response answer) {
        if (isCluster() || !new String(answer.body(), StandardCharsets.UTF_8).contains(tenant.prefix())) {
            return answer;
        }
        Pattern prefix = Pattern.compile(Pattern.quote(tenant.prefix()) + "(/|(?=\\$))");
        JsonElement local = replaceTexts(
                "",
                Json.read(answer.body(), JsonElement.class),
                (key, text) -> prefix.matcher(text).replaceAll(""));
        return new Response(answer.status(), answer.type(), Json.write(local), answer.headers());
    }

    private static JsonElement replaceTexts(String key, JsonElement value, BinaryOperator<String> change) {
        if (CONTENT.contains(key)) {
            return value;
        } else if (value instanceof JsonObject object) {
            object.entrySet().forEach(each -> each.setValue(replaceTexts(each.getKey(), each.getValue(), change)));
        } else if (value instanceof JsonArray items) {
            items.asList().replaceAll(each -> replaceTexts(key, each, change));
        } else if (value instanceof JsonPrimitive simple) {
            // A number is accepted where a name is expected.
            String text = change.apply(key, simple.getAsString());
            return text.equals(simple.getAsString()) ? simple : new JsonPrimitive(text);
        }
        return value;
    }
}
