// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.internal.port.Replays;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Three tenants have things of the same names, and the admin of {@code acme} uses each route. The clients are connected to
 * another gateway than the one that it asks. Everything that belongs to a tenant contains {@code of-TENANT}.
 */
final class TenantIsolationTest extends TwoGateways {
    private static final Tenant OWN = new Tenant("acme");

    /** Its prefix begins with that of {@link #OWN}. */
    private static final Tenant OTHER = new Tenant("acme2");

    private static final String PASSWORD = "{\"role\":\"viewer\",\"password\":\"long enough to pass\"}";

    /** Route, status, text in the answer or "-", then the path with "=" for that of the route, and the body. */
    private static final String CALLS = """
            GET /self 200 acme =
            GET /openapi.json 200 - =
            GET /tenants/{name} 200 "limit":7 /tenants/acme
            GET /clients 200 of-acme =
            GET /clients 200 of-acme /clients?sort=behind
            GET /clients 200 of-acme /clients?address=192.0.2.1
            GET /clients 200 "id":"car" /clients?user=anna
            GET /clients 200 "next":"away" /clients?limit=1
            GET /clients 200 "id":"car" /clients?limit=1&after=away
            GET /clients 200 "id":"car" /clients?id=car
            GET /clients/{id} 200 "user":"anna" /clients/-?id=car
            GET /clients/{id} 404 client: /clients/only-default
            GET /clients/{id}/inflight 200 - /clients/car/inflight
            GET /clients/{id}/events 200 of-acme /clients/car/events
            GET /clients/{id}/diagnosis 200 of-acme /clients/car/diagnosis
            GET /clients/{id}/messages 200 - /clients/car/messages
            GET /clients/{id}/deadletters 200 of-acme /clients/car/deadletters
            GET /messages 200 of-acme /messages?topic=plant/1
            GET /messages/{id} 200 of-acme /messages/plant.1
            GET /messages/{id} 200 of-acme /messages/acme%25plant.1
            GET /messages/{id}/deliveries 200 "car" /messages/plant.1/deliveries?client=car
            GET /retained 200 "plant/of-acme" =
            GET /retained 200 "next":"plant/1" /retained?limit=1&filter=%2B/%2B
            GET /retained/message 200 of-acme /retained/message?topic=plant/1
            GET /retained/deleted 404 - /retained/deleted?topic=a/1
            GET /subscribers 200 "items":[] /subscribers?topic=a/1
            GET /subscriptions 200 "filter":"of-acme/#" =
            GET /subscriptions 200 "filter":"$share/g/plant/#" /subscriptions?filter=plant/1
            GET /subscriptions 200 "next":"car" /subscriptions?filter=%23&limit=1
            GET /subscriptions 200 "client":"car-of-acme" /subscriptions?after=car
            GET /subscriptions 200 "filter":"of-acme" /subscriptions?state=away
            GET /endpoints 200 of-acme =
            GET /topics/flow 200 "plant/of-acme" /topics/flow?filter=%23
            GET /topics 200 "topic":"plant" =
            GET /topics 200 of-acme /topics?prefix=plant/
            GET /top/behind 200 of-acme =
            GET /top/rate 200 of-acme /top/rate?limit=1
            GET /top/reconnects 200 "car" /top/reconnects?limit=1
            GET /top/denied 200 of-acme /top/denied?limit=1
            GET /refusals 200 of-acme =
            GET /traces 200 of-acme =
            GET /traces/{name} 200 of-acme /traces/t
            GET /groups 200 "$share/of-acme/plant/#" =
            GET /groups 200 "next":"$share/g/plant/#" /groups?limit=1
            GET /groups 200 of-acme /groups?after=$share/g/plant/%23
            GET /groups/{id} 200 of-acme /groups/-?id=$share/g/plant/%23
            GET /queues 200 of-acme =
            GET /queues/{name} 200 of-acme /queues/q
            GET /forwards 200 of-acme =
            GET /forwards/{name} 200 of-acme /forwards/f
            GET /forwards/{name} 404 - /forwards/missing
            GET /delayed 200 "total":1 =
            GET /delayed/{id} 200 of-acme /delayed/plant.later
            GET /receipts 200 "total":1 =
            GET /receipts/{id} 200 of-acme /receipts/plant.awaited
            GET /replays 200 "total":1 =
            GET /users 200 of-acme =
            GET /rules 200 - =
            GET /rules/stored 200 of-acme =
            POST /rules/preview 200 "user":"anna" = {"text":"deny both topic=#"}
            GET /rules/decision 200 "user":"anna" /rules/decision?client=car&action=publish&topic=plant/1
            GET /bans 200 of-acme =
            GET /tokens 200 of-acme =
            GET /operators 200 of-acme =
            GET /audit 200 of-acme =
            GET /quotas 200 of-acme =
            GET /quotas/refusals 200 "user":"$tenant" =
            PUT /quotas/{user}/{kind} 200 "user":"*" /quotas/*/connections {"limit":-1}
            PUT /quotas/{user}/{kind} 400 - /quotas/-/connections?user= {"limit":-1}
            DELETE /quotas/{user}/{kind} 200 - /quotas/anna/sessions
            POST /subscriptions 200 "filter":"#" /subscriptions?filter=%23
            POST /publish 200 "topic":"plant/1" = {"topic":"plant/1","payload":"new","retain":true}
            POST /publish 200 "topic":"direct/p2p/car" = {"client":"car","payload":"new"}
            POST /publish 200 acknowledged /publish?topic=plant/1&wait=receipt new
            POST /publish 403 - /publish?topic=$SYS/brokers/one/x new
            POST /publish/bulk 200 "topic":"1" = {"messages":[{"topic":1,"payload":"new"}]}
            GET /subscriptions/{id} 200 "payload":"new" /subscriptions/LIVE
            DELETE /subscriptions/{id} 200 true /subscriptions/LIVE
            PUT /retained/message 200 - /retained/message?topic=plant/2 {"payload":"new","qos":1}
            DELETE /retained/message 200 - /retained/message?topic=plant/1
            DELETE /delayed/{id} 200 - /delayed/plant.later
            PUT /clients/{id}/subscriptions 200 "filter":"x/#" /clients/car/subscriptions {"filter":"x/#"}
            DELETE /clients/{id}/subscriptions 200 - /clients/car/subscriptions?filter=x/%23
            POST /clients/{id}/deadletters/redeliver 200 "messages":1 /clients/car/deadletters/redeliver
            POST /clients/{id}/deadletters/{message}/redeliver 200 "messages":1 /clients/car/deadletters/copy.1/redeliver
            PUT /clients/{id}/position 200 - /clients/away/position {"to":"now"}
            PUT /groups/{id}/position 200 - /groups/-/position?id=$share/g/plant/%23 {"to":"now"}
            DELETE /groups/{id} 200 - /groups/-?id=$share/g/plant/%23
            DELETE /queues/{name}/messages 200 "q" /queues/q/messages
            DELETE /queues/{name} 200 "q" /queues/q
            PUT /forwards/{name} 403 - /forwards/f {"url":"http://127.0.0.1:1/","filters":["#"]}
            POST /forwards/{name}/test 403 - /forwards/f/test
            DELETE /forwards/{name} 200 "f" /forwards/f
            PUT /traces/{name} 200 - /traces/t {"filter":"#"}
            DELETE /traces/{name} 200 - /traces/t
            DELETE /clients/{id}/connection 200 true /clients/car/connection
            POST /clients/disconnect 200 "disconnected":1 = {"prefix":""}
            DELETE /clients/{id} 200 - /clients/away
            PUT /bans/{kind}/{who} 200 - /bans/user/anna
            PUT /bans/{kind}/{who} 403 - /bans/address/192.0.2.1
            DELETE /bans/{kind}/{who} 200 true /bans/client/thief
            PUT /users/{name} 200 - /users/bob {"password":"new"}
            POST /users/import 200 "added":1 = {"users":[{"name":"carl","hash":"hash"}]}
            DELETE /users/{name} 200 - /users/anna
            PUT /rules/stored 200 - = {"text":"deny both topic=#"}
            PUT /tokens/{name} 200 - /tokens/new {"role":"admin"}
            DELETE /tokens/{name} 200 - /tokens/ci
            PUT /operators/{name} 200 - /operators/olga {"role":"admin"}
            DELETE /operators/{name}/sign-ins 200 - /operators/olga/sign-ins
            DELETE /operators/{name} 200 - /operators/olga
            PUT /password 409 - = {}
            PUT /session 200 - =
            DELETE /session 200 - =
            """;

    private static final String OF_CLUSTER = """
            GET /overview, GET /gateways, GET /gateways/{name}, PUT /gateways/{name}/draining,
            DELETE /gateways/{name}/draining, DELETE /brokers/{name}, PUT /open-topics/{name}, GET /charts, GET /cluster, GET /listeners,
            GET /fronts, DELETE /fronts/{name}, GET /backlog/away, DELETE /open-topics/{name},
            GET /settings, GET /tenants, PUT /tenants/{name}, DELETE /tenants/{name},
            PUT /tenants/{name}/suspension, DELETE /tenants/{name}/suspension,
            PUT /tenants/{name}/quotas/{kind}, PUT /tenants/{name}/users/{user}, DELETE /tenants/{name}/users/{user}""";

    private static final List<String> WITHOUT_CALLER =
            List.of("GET /sign-in", "POST /sign-in", "GET /sign-in/provider", "POST /sign-in/provider/logout");

    private static final List<String> LISTS = List.of(
            "/clients",
            "/retained",
            "/retained?filter=$tenant:acme2/%23",
            "/traces",
            "/groups",
            "/queues",
            "/forwards",
            "/delayed",
            "/users",
            "/bans",
            "/tokens",
            "/operators",
            "/tenants",
            "/quotas");

    private String token = "";

    @BeforeEach
    void fillTenants() throws Exception {
        for (Tenant tenant : List.of(OTHER, Tenant.DEFAULT, OWN)) {
            if (!tenant.isDefault()) {
                admin(Tenant.DEFAULT, "PUT", "/tenants/" + tenant, "");
                admin(Tenant.DEFAULT, "PUT", "/tenants/" + tenant + "/quotas/connections", "{\"limit\":7}");
            }
            addClients(tenant, "of-" + tenant);
            addMessages(tenant, "of-" + tenant);
            addAccess(tenant, "of-" + tenant);
        }
        two.access.listeners = Stream.of(OWN, OTHER)
                .map(tenant ->
                        new AccessSource.Listener("of-" + tenant, "tcp://0.0.0.0:1884", "none", false, tenant.name()))
                .toList();
        two.clients.connect("only-default", "anna");
        token = admin(OWN, "PUT", "/tokens/boss", "{\"role\":\"admin\"}")
                .get("token")
                .getAsString();
    }

    private JsonObject admin(Tenant tenant, String method, String path, String body) throws Exception {
        String scope = tenant.isDefault() ? "" : (path.contains("?") ? "&" : "?") + "tenant=" + tenant;
        HttpResponse<String> answer = one.send(method, path + scope, body);
        assertThat(answer.statusCode())
                .as("%s %s: %s", method, path, answer.body())
                .isEqualTo(200);
        return JsonParser.parseString(answer.body()).getAsJsonObject();
    }

    private void addClients(Tenant tenant, String mark) throws Exception {
        ClientId car = tenant.qualify(new ClientId("car"));
        two.clients.connect(car.value(), tenant.qualify("anna"));
        two.clients.connect(tenant.qualify("car-" + mark), tenant.qualify(""));
        two.system.subscribe(
                car.value(),
                tenant.qualify(mark + "/#"),
                tenant.qualify(new TopicFilter("$share/g/plant/#")).value());
        two.system.subscribe(tenant.qualify("car-" + mark), tenant.qualify("#"));
        directory.store(tenant.qualify("away"), SessionState.EMPTY);
        directory.store(
                tenant.qualify("sleeper"),
                new SessionState(
                        Map.of(tenant.qualify(new TopicFilter(mark)), Qos.AT_LEAST_ONCE),
                        Map.of(),
                        List.of(),
                        Map.of()));
        two.reportConnections(car.value(), tenant.equals(OWN) ? 2 : 9, mark);
        two.history
                .before(ClientEvents.UNUSED)
                .denied(
                        new Authorizer.Person(car, tenant.qualify("anna"), ""),
                        "publish",
                        tenant.qualify(mark),
                        Qos.AT_LEAST_ONCE);
        two.refusals.add(new RefusedConnection(tenant.qualify(mark), "192.0.2.1", RefusalReason.BANNED, ""));
        for (String group : List.of("g", mark)) {
            directory.store(
                    tenant.qualify(new ClientId("$share/" + group + "/plant/#")).value(), SessionState.EMPTY);
        }
        one.queues.declare(tenant.qualify("q"), FakeNamedQueues.boundTo(tenant.qualify(mark + "/#")));
        two.devices.replays.all = Stream.concat(
                        two.devices.replays.all.stream(),
                        Stream.of(new Replays.Status(car, tenant.qualify(new TopicFilter(mark)), false, 1, 0, null)))
                .toList();
        admin(tenant, "PUT", "/traces/t", "{\"client\":\"car-" + mark + "\"}");
    }

    private void addMessages(Tenant tenant, String mark) throws Exception {
        TopicName topic = tenant.qualify(new TopicName("plant/1"));
        Message message = new Message(topic, Payload.ofUtf8(mark), Qos.AT_LEAST_ONCE, false, null);
        admin(tenant, "POST", "/publish?retain=true&topic=plant/1", mark);
        admin(tenant, "POST", "/publish?retain=true&topic=plant/" + mark, mark);
        admin(tenant, "PUT", "/forwards/f", "{\"url\":\"http://127.0.0.1:1/\",\"filters\":[\"" + mark + "\"]}");
        one.search.add(FakeDevices.idOf(topic, "1"), message, 1_000);
        one.storedQueues.store(one.storedQueues.deadLetterQueueOf(tenant.qualify(new ClientId("car"))), message, 1);
        CompletionStage<Void> unused = one.devices.delayed.add(
                new Timetable.Entry(FakeDevices.idOf(topic, "later"), "", "", 5, message, false), Timetable.Quota.NONE);
        String receipt =
                "{\"message\":\"m\",\"reference\":\"" + mark + "\",\"topic\":\"plant/1\",\"result\":\"timeout\"}";
        unused = one.devices.awaited.add(
                new Timetable.Entry(
                        FakeDevices.idOf(topic, "awaited"),
                        "",
                        "",
                        5,
                        new Message(topic, Payload.ofUtf8(receipt), Qos.AT_LEAST_ONCE, false, null),
                        false),
                Timetable.Quota.NONE);
    }

    private void addAccess(Tenant tenant, String mark) throws Exception {
        for (String name : List.of("anna", mark)) {
            admin(tenant, "PUT", "/quotas/" + name + "/sessions", "{\"limit\":3}");
            admin(tenant, "PUT", "/users/" + name, "{\"password\":\"x\"}");
        }
        for (String name : List.of("ci", mark)) {
            admin(tenant, "PUT", "/tokens/" + name, "{\"role\":\"viewer\"}");
        }
        for (String name : List.of("olga", mark)) {
            admin(tenant, "PUT", "/operators/" + name, PASSWORD);
        }
        for (String name : List.of("thief", mark)) {
            admin(tenant, "PUT", "/bans/client/" + name, "");
        }
        admin(tenant, "PUT", "/rules/stored", "{\"text\":\"allow both topic=" + mark + "\"}");
    }

    /** What the cluster's admin sees of the two other tenants. */
    private List<String> dataOfOthers() throws Exception {
        List<String> data = new ArrayList<>();
        for (String list : LISTS) {
            admin(Tenant.DEFAULT, "GET", list, "").getAsJsonArray("items").forEach(item -> data.add(list + item));
        }
        data.removeIf(item -> item.contains(OWN.qualify("")));
        for (Tenant tenant : List.of(OTHER, Tenant.DEFAULT)) {
            data.add(admin(tenant, "GET", "/rules/stored", "").toString());
            data.add(admin(tenant, "GET", "/retained/message?topic=plant/1", "").toString());
        }
        Stream.of(
                        one.clients.changed,
                        two.clients.changed,
                        one.redelivered,
                        one.queues.calls,
                        two.devices.subscriptions.keySet())
                .flatMap(Collection::stream)
                .filter(each -> !each.contains(OWN.qualify("")))
                .forEach(data::add);
        return data;
    }

    private static List<String> routesOfCluster() {
        return List.of(OF_CLUSTER.split(",\\s+", -1));
    }

    @Test
    void knowsEachRoute() {
        Set<String> known = new TreeSet<>(WITHOUT_CALLER);
        known.addAll(routesOfCluster());
        CALLS.lines().map(line -> line.split(" ", 3)).forEach(words -> known.add(words[0] + " " + words[1]));
        Set<String> documented = new TreeSet<>();
        Schema.DOCUMENT
                .getAsJsonObject("paths")
                .asMap()
                .forEach((path, methods) -> methods.getAsJsonObject()
                        .keySet()
                        .forEach(method -> documented.add(method.toUpperCase(Locale.ROOT) + " " + path)));

        assertThat(known).containsExactlyElementsOf(documented);
    }

    @Test
    void anAdminSeesAndChangesOnlyItsTenant() throws Exception {
        List<String> before = dataOfOthers();
        SoftAssertions all = new SoftAssertions();
        String live = "";

        for (String line : CALLS.lines().toList()) {
            String[] words = line.split(" ", 6);
            String path = words[4].equals("=") ? words[1] : words[4].replace("LIVE", live);
            HttpResponse<String> answer = one.send(words[0], path, words.length > 5 ? words[5] : "", token);
            all.assertThat(answer.statusCode())
                    .as("%s: %s", line, answer.body())
                    .isEqualTo(Integer.parseInt(words[2]));
            all.assertThat(answer.body())
                    .as(line)
                    .contains(words[3].equals("-") ? "{" : words[3])
                    .doesNotContain("$tenant:", "of-default", OTHER.name());
            if (line.startsWith("POST /subscriptions")) {
                live = JsonParser.parseString(answer.body())
                        .getAsJsonObject()
                        .get("id")
                        .getAsString();
                admin(Tenant.DEFAULT, "POST", "/publish?topic=plant/1", "of-default");
                admin(OTHER, "POST", "/publish?topic=plant/1", "of-acme2");
            }
        }
        for (String route : routesOfCluster()) {
            String[] words = route.split(" ", 2);
            all.assertThat(one.send(words[0], words[1].replaceAll("\\{\\w+}", "acme"), "", token)
                            .statusCode())
                    .as(route)
                    .isEqualTo(403);
        }

        all.assertThat(dataOfOthers()).containsExactlyElementsOf(before);
        all.assertAll();
    }

    private int status(String method, String path, String body) throws Exception {
        return two.send(method, path, body, token).statusCode();
    }

    @Test
    void cannotNameAThingOfAnotherTenant() throws Exception {
        String live =
                admin(OTHER, "POST", "/subscriptions?filter=%23", "").get("id").getAsString();

        assertThat(status("GET", "/clients?tenant=acme2", "")).isEqualTo(403);
        assertThat(status("GET", "/tenants/acme2", "")).isEqualTo(403);
        assertThat(status("GET", "/tenants/missing", "")).isEqualTo(403);
        assertThat(status("GET", "/clients/$tenant:acme2%2Fcar", "")).isEqualTo(400);
        assertThat(status("GET", "/retained?filter=$tenant:acme2/%23", "")).isEqualTo(400);
        assertThat(status("PUT", "/tokens/-?name=$tenant:acme2/x", "{\"role\":\"admin\"}"))
                .isEqualTo(400);
        assertThat(status("POST", "/publish", "{\"topic\":\"$delayed/1/\\u0024tenant:acme2/x\"}"))
                .isEqualTo(400);
        assertThat(status("PUT", "/users/", "{\"password\":\"x\"}")).isEqualTo(400);
        assertThat(status("GET", "/messages/acme2%25plant.1", "")).isEqualTo(404);
        assertThat(status("GET", "/delayed/acme2%25plant.later", "")).isEqualTo(404);
        assertThat(status("GET", "/subscriptions/" + live, "")).isEqualTo(404);
        assertThat(two.send("DELETE", "/subscriptions/" + live, "", token).body())
                .contains("false");
        admin(OTHER, "GET", "/subscriptions/" + live, "");
    }

    @Test
    void aPublisherOfTheDefaultTenantStaysThere() throws Exception {
        two.access.allowsAll = true;
        token = admin(Tenant.DEFAULT, "PUT", "/tokens/app", "{\"role\":\"publisher\"}")
                .get("token")
                .getAsString();

        assertThat(status("POST", "/publish?topic=x", "")).isEqualTo(200);
        assertThat(status("POST", "/publish?topic=x&tenant=acme", "")).isEqualTo(403);
        assertThat(status("POST", "/publish?topic=$tenant:acme/x", "")).isEqualTo(403);
    }

    @Test
    void payloadsStayAsTheyAre() throws Exception {
        assertThat(status(
                        "POST",
                        "/publish",
                        "{\"topic\":\"x\",\"retain\":true,\"payload\":{\"topic\":\"$tenant:acme/y\"}}"))
                .isEqualTo(200);

        assertThat(two.send("GET", "/retained/message?topic=x", "", token).body())
                .contains("\"topic\":\"x\"", "{\\\"topic\\\":\\\"$tenant:acme/y\\\"}");
    }

    @Test
    void aSuspendedTenantOnlyReadsAndADeletedOneIsRefused() throws Exception {
        admin(Tenant.DEFAULT, "PUT", "/tenants/acme/suspension", "");
        assertThat(status("GET", "/clients", "")).isEqualTo(200);
        assertThat(status("POST", "/publish?topic=x", "")).isEqualTo(403);

        admin(Tenant.DEFAULT, "DELETE", "/tenants/acme", "");
        assertThat(status("GET", "/clients", "")).isEqualTo(403);
    }

    @Test
    void aPersonSignsInToOneTenant() throws Exception {
        String proof = "{\"name\":\"of-acme\",\"password\":\"long enough to pass\"}";
        assertThat(one.send("POST", "/sign-in", proof, "").statusCode()).isEqualTo(401);
        assertThat(one.send("POST", "/sign-in?tenant=acme2", proof, "").statusCode())
                .isEqualTo(401);
        assertThat(one.send("POST", "/sign-in?tenant=missing", proof, "").statusCode())
                .isEqualTo(401);

        token = JsonParser.parseString(
                        one.send("POST", "/sign-in?tenant=acme", proof, "").body())
                .getAsJsonObject()
                .get("token")
                .getAsString();

        assertThat(two.send("GET", "/self", "", token).body()).contains("\"name\":\"of-acme\"", "\"tenant\":\"acme\"");
        assertThat(status("GET", "/overview", "")).isEqualTo(403);
        assertThat(status("GET", "/users", "")).isEqualTo(403);
    }
}
