// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.publish.puback.Mqtt5PubAckReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.suback.Mqtt5SubAckReasonCode;
import com.rabbitmq.client.Channel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.apache.rocketmq.client.producer.RequestCallback;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The default tenant and two others use the same client IDs, topics and groups at the same time. Each payload names its
 * tenant. A later message shows that nothing else arrives.
 */
@SuppressWarnings("NullAway.Init") // start sets the fields
final class TenantWaysTest {
    private static final String EVENTS = GatewayUnderTest.fresh();
    private static final String END = "end";
    private static final List<String> WAYS_IN =
            List.of("mqtt3", "mqtt5", "websocket", "will", "delayed", "sdk", "http", "amqp");

    private static GatewayUnderTest gateway;
    private static List<Team> teams;

    private final String first = GatewayUnderTest.fresh();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        gateway = GatewayUnderTest.beside(
                RocketMqUnderTest.nameServer(),
                Map.of(
                        "MQTT_AUTH", "file",
                        "MQTT_USERS_FILE",
                                Files.createFile(folder.resolve("users")).toString(),
                        "MQTT_MQTT_WS_PORT", "0",
                        "MQTT_AMQP_PORT", "0",
                        "MQTT_CLIENT_EVENTS", "true",
                        "MQTT_CLIENT_EVENTS_TOPIC", EVENTS));
        teams = Stream.of("default", "acme", "acme2")
                .map(name -> new Team(gateway, name))
                .toList();
    }

    @AfterEach
    void closeClients() throws Exception {
        for (Team team : teams) {
            team.closeClients();
        }
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    private interface Step<T> {
        T in(Team team) throws Exception;
    }

    private static <T> Map<Team, T> inEach(Step<T> step) throws Exception {
        Map<Team, T> results = new LinkedHashMap<>();
        for (Team team : teams) {
            results.put(team, step.in(team));
        }
        return results;
    }

    private static void publishInEach(String topic) {
        teams.forEach(team -> team.device("marker").publish(topic, team.name));
    }

    private static JsonObject json(String text) {
        assertThat(text).doesNotContain("$tenant:");
        return JsonParser.parseString(text).getAsJsonObject();
    }

    @Test
    void aTenantLearnsWhichQuotaStopsIt() throws Exception {
        Team small = new Team(gateway, "small");
        teams.get(0).api("PUT", "/tenants/small/quotas/users", "{\"limit\":1}");
        teams.get(0).api("PUT", "/tenants/small/quotas/message_rate", "{\"limit\":2}");
        try {
            assertThat(small.request("PUT", "/users/second", "{\"password\":\"password\"}"))
                    .failsWithin(Duration.ofSeconds(60))
                    .withThrowableThat()
                    .withMessageContaining("quota users of this tenant is used up");
            await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                small.device("fast").publish(first, "message");
                assertThat(small.request("GET", "/clients/fast/diagnosis", "").join())
                        .contains("Its tenant publishes faster than the quota message_rate allows");
            });
        } finally {
            small.closeClients();
        }
    }

    @Test
    void eachWayInReachesEachWayOutOfItsTenantOnly() throws Exception {
        Map<Team, Device> live = inEach(team -> team.device("live").subscribe(first + "/+"));
        publishInEach(first); // creates the RocketMQ topics
        Map<Team, Map<String, Callable<String>>> outs = inEach(this::openWaysOut);

        sendThroughEachWay();
        for (Team team : teams) {
            assertThat(live.get(team).next(WAYS_IN.size()))
                    .map(Device::payloadOf)
                    .containsExactlyInAnyOrderElementsOf(payloadsOf(team));
        }
        teams.forEach(team -> team.device("marker").publish(first + '/' + END, END + ' ' + team));

        for (Team team : teams) {
            assertThat(live.get(team).nextText()).isEqualTo(first + '/' + END + ' ' + END + ' ' + team);
            outs.get(team).put("SDK", team.consumer(first));
            outs.get(team).put("backlog", payloads(team.storedDevice("absent"), ""));
            outs.get(team).put("replay", payloads(team.device("replay").subscribe("$s/earliest/" + first + "/+"), ""));
            outs.get(team)
                    .put(
                            "positions",
                            payloads(team.device("sp").subscribe("$sp/earliest/" + first + "/+"), "\\$sp/[^/]+/"));
            for (Map.Entry<String, Callable<String>> out : outs.get(team).entrySet()) {
                assertThat(untilEnd(out.getValue()))
                        .as("%s of %s", out.getKey(), team)
                        .containsExactlyInAnyOrderElementsOf(payloadsOf(team));
            }
        }
    }

    private static List<String> payloadsOf(Team team) {
        return WAYS_IN.stream().map(way -> way + ' ' + team).toList();
    }

    /** Consumers of RocketMQ read several queues, so the end can overtake other messages. */
    private static List<String> untilEnd(Callable<String> out) throws Exception {
        List<String> payloads = new ArrayList<>();
        boolean hasEnded = false;
        while (!hasEnded || payloads.size() < WAYS_IN.size()) {
            String payload = out.call();
            if (payload.startsWith(END) && !hasEnded) {
                hasEnded = true;
            } else if (payload.contains(" ")) {
                payloads.add(payload);
            }
        }
        return payloads;
    }

    private Map<String, Callable<String>> openWaysOut(Team team) throws Exception {
        Map<String, Callable<String>> outs = new LinkedHashMap<>();
        for (String prefix : List.of("$share/g/", "$oshare/ordered/", "$queue/")) {
            outs.put(prefix, payloads(team.device("member" + outs.size()).subscribe(prefix + first + "/+"), ""));
        }
        outs.put("#", payloads(team.device("all").subscribe("#"), ""));
        team.storedDevice("absent").subscribe(first + "/+").close();
        team.api("PUT", "/clients/told/subscriptions", "{\"filter\":\"" + first + "/+\",\"qos\":1}");
        outs.put("server's subscription", payloads(team.storedDevice("told"), ""));

        PacketClient old = team.socket();
        assertThat(old.begin("old", team.login(), Team.PASSWORD)).isEqualTo("CONNACK 0");
        assertThat(old.subscribe(first + "/+", 0)).isEqualTo("SUBACK 0");
        outs.put("MQTT 3.1.1", () -> old.receive().text().replaceFirst("^PUBLISH qos=0 " + first + "/\\w+ ", ""));

        BlockingQueue<String> queued = new LinkedBlockingQueue<>();
        Channel channel = team.amqp();
        channel.queueDeclare(first, true, false, false, Map.of());
        channel.queueBind(first, "amq.topic", first + ".*");
        channel.basicConsume(first, true, (tag, each) -> queued.add(new String(each.getBody(), UTF_8)), tag -> {});
        outs.put("AMQP", Team.next(queued));
        return outs;
    }

    /** The payloads of this test's messages, each of which must have its local topic. */
    private Callable<String> payloads(Device device, String prefix) {
        return () -> {
            Mqtt5Publish message = device.next();
            while (!message.getTopic().toString().contains(first + '/')) {
                message = device.next();
            }
            String payload = Device.payloadOf(message);
            assertThat(message.getTopic().toString()).matches(prefix + first + '/' + payload.split(" ", -1)[0]);
            return payload;
        };
    }

    private void sendThroughEachWay() throws Exception {
        Map<Team, PacketClient> old = inEach(team -> {
            PacketClient client = team.socket();
            assertThat(client.beginWithWill("sender3", team.login(), Team.PASSWORD, first + "/will", "will " + team))
                    .isEqualTo("CONNACK 0");
            return client;
        });
        for (Team team : teams) {
            Device sender = team.device("sender5");
            sender.publish("$delayed/1/" + first + "/delayed", "delayed " + team);
            sender.publish(first + "/mqtt5", "mqtt5 " + team);
            old.get(team).publish(first + "/mqtt3", "mqtt3 " + team);
            old.get(team).close();
            team.webSocket("browser").publish(first + "/websocket", "websocket " + team);
            team.producer().send(ofService(first + "/sdk", "sdk " + team));
            team.api("POST", "/publish?topic=" + first + "/http", "http " + team);
            Channel channel = team.amqp();
            channel.confirmSelect();
            channel.basicPublish("amq.topic", first + ".amqp", null, ("amqp " + team).getBytes(UTF_8));
            channel.waitForConfirmsOrDie();
        }
    }

    private Message ofService(String topic, String payload) {
        Message message = new Message(first, payload.getBytes(UTF_8));
        message.putUserProperty("originMqttTopic", topic);
        return message;
    }

    @Test
    void retainedMessagesAndNoLocal() throws Exception {
        for (Team team : teams) {
            for (String topic : List.of(first, "$SYS/" + first)) {
                team.device("keeper")
                        .client
                        .publishWith()
                        .topic(topic)
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .retain(true)
                        .payload(team.name.getBytes(UTF_8))
                        .send();
            }
        }
        for (Team team : teams) {
            Device reader = team.device("reader").subscribe("#");
            assertThat(reader.nextText()).isEqualTo(first + ' ' + team);
            reader.client
                    .subscribeWith()
                    .topicFilter("$x/+")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .noLocal(true)
                    .send();
            reader.publish("$x/own", "");
            team.device("marker").publish("$x/" + END, team.name);
            assertThat(reader.nextText()).isEqualTo("$x/" + END + ' ' + team);
        }
        for (Team team : teams.subList(1, teams.size())) { // they get no figures of the cluster
            Device reader = team.device("system").subscribe("$SYS/#");
            assertThat(reader.nextText()).isEqualTo("$SYS/" + first + ' ' + team);
            publishInEach("$SYS/" + END);
            assertThat(reader.nextText()).isEqualTo("$SYS/" + END + ' ' + team);
        }
    }

    @Test
    void messagesToOneClientAndTheirReceipts() throws Exception {
        String direct = first + "/p2p/" + first;
        String receipts = "$SYS/brokers/+/clients/" + first + "/receipt";
        Map<Team, Device> cars = inEach(team -> team.device(first));
        Map<Team, Device> watchers = inEach(team -> team.device("watcher").subscribe(receipts));

        for (String round : List.of("one ", END)) {
            teams.forEach(team -> team.device("sender").publish(direct, round + team, "mqttReceipt", round + team));
            for (Team team : teams) {
                assertThat(cars.get(team).nextText()).isEqualTo(direct + ' ' + round + team);
                Mqtt5Publish message = watchers.get(team).next();
                JsonObject receipt = json(Device.payloadOf(message));
                assertThat(message.getTopic().toString())
                        .startsWith("$SYS/brokers/")
                        .endsWith(first + "/receipt");
                assertThat(Stream.of("result", "reference", "client", "topic")
                                .map(name -> receipt.get(name).getAsString()))
                        .containsExactly("acknowledged", round + team, first, direct);
            }
        }
    }

    @Test
    void anAnswerReachesOnlyTheRequestOfItsTenant() throws Exception {
        Map<Team, Device> cars = inEach(team -> team.device("car").subscribe(first + "/ask"));
        publishInEach(first);
        for (Team team : teams) {
            CompletableFuture<String> ofApi =
                    team.request("POST", "/publish?wait=answer&timeoutSeconds=60&topic=" + first + "/ask", "?");
            answerInEach(cars, team);
            assertThat(ofApi.join()).contains("answer of " + team + '.');

            CompletableFuture<String> ofSdk = new CompletableFuture<>();
            RequestCallback callback = new RequestCallback() {
                @Override
                public void onSuccess(Message answer) {
                    if (answer != null) {
                        ofSdk.complete(new String(answer.getBody(), UTF_8));
                    }
                }

                @Override
                public void onException(Throwable fault) {
                    ofSdk.completeExceptionally(fault);
                }
            };
            team.producer().request(ofService(first + "/ask", "?"), callback, 60_000);
            answerInEach(cars, team);
            assertThat(ofSdk.join()).isEqualTo("answer of " + team + '.');
        }
    }

    /** The devices of the other tenants answer first. */
    private static void answerInEach(Map<Team, Device> cars, Team asking) throws InterruptedException {
        String topic = cars.get(asking).next().getResponseTopic().orElseThrow().toString();
        assertThat(topic).startsWith("$reply/").doesNotContain("$tenant:");
        teams.stream()
                .filter(team -> !team.equals(asking))
                .forEach(team -> cars.get(team).publish(topic, "false"));
        cars.get(asking).publish(topic, "answer of " + asking + '.');
    }

    @Test
    void eventsTellOfTheClientsOfTheirTenantOnly() throws Exception {
        String events = "$SYS/brokers/+/clients/" + first + "/subscribed";
        Map<Team, Device> watchers = inEach(team -> team.device("watcher").subscribe(events));
        Map<Team, Device> cars = inEach(team -> team.device(first));

        for (String round : List.of("one/", "two/")) {
            teams.forEach(team -> cars.get(team).subscribe(round + team));
            for (Team team : teams) {
                JsonObject event = json(Device.payloadOf(watchers.get(team).next()));
                assertThat(Stream.of("clientid", "username", "topic")
                                .map(name -> event.get(name).getAsString()))
                        .containsExactly(first, Team.USER, round + team);
            }
        }
        for (Team team : teams) {
            Callable<String> stored = team.consumer(EVENTS);
            JsonObject event;
            do {
                event = json(stored.call());
                assertThat(event.has("tenant") ? event.get("tenant").getAsString() : "default")
                        .isEqualTo(team.name);
            } while (!event.get("client").getAsString().equals(first) || !event.has("user"));
            assertThat(event.get("user").getAsString()).isEqualTo(Team.USER);
        }
    }

    @Test
    void noClientCanUseAQualifiedName() throws Exception {
        Map<Team, Device> readers = inEach(team -> team.device("reader").subscribe(first));
        for (Team team : teams) {
            Device device = team.device("sender");
            for (String prefix : List.of("", "$delayed/0/", "$share/g/")) {
                String name = prefix + "$tenant:acme/" + first;
                assertThatThrownBy(() -> device.subscribe(name))
                        .isInstanceOfSatisfying(
                                Mqtt5SubAckException.class,
                                refusal -> assertThat(refusal.getMqttMessage().getReasonCodes())
                                        .containsExactly(Mqtt5SubAckReasonCode.TOPIC_FILTER_INVALID));
            }
            for (String name : List.of("$tenant:acme/" + first, "$delayed/0/$tenant:acme/" + first)) {
                assertThatThrownBy(() -> device.publish(name, "false"))
                        .isInstanceOfSatisfying(
                                Mqtt5PubAckException.class,
                                refusal -> assertThat(refusal.getMqttMessage().getReasonCode())
                                        .isEqualTo(Mqtt5PubAckReasonCode.TOPIC_NAME_INVALID));
                assertThat(team.socket().beginWithWill("lost", team.login(), Team.PASSWORD, name, "false"))
                        .isEqualTo("CONNACK 5");
            }
        }
        publishInEach(first);
        for (Team team : teams) {
            assertThat(readers.get(team).nextText()).isEqualTo(first + ' ' + team);
        }
    }
}
