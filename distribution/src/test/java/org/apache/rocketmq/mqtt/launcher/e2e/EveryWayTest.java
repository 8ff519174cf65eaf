// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import java.io.EOFException;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Tries every way in and out as a user whom the rules deny it. */
final class EveryWayTest extends AccessFixture {

    private static final String DROPPED = "mqtt_discard_total{reason=\"no_longer_allowed\"}";
    private static final String PAYLOAD = "confidential";
    private static final String REFUSED = "SUBACK " + (byte) 0x80;

    private static final Map<String, String> WITHOUT_USER = Map.of(
            "ForwardSession.deliver",
            "only admins set forwards",
            "InboundMessages.store",
            "only admins set bridges",
            "Fingerprint.of",
            "only compares messages");

    /** The methods that a denied message would pass, as {@link MessageCalls} names them. */
    @Retention(RetentionPolicy.RUNTIME)
    private @interface Way {
        String[] value();
    }

    @Test
    void hasATestForEveryWay() throws IOException {
        Stream<String> tested = Stream.of(EveryWayTest.class.getDeclaredMethods())
                .filter(test -> test.isAnnotationPresent(Test.class) && test.isAnnotationPresent(Way.class))
                .flatMap(test -> Stream.of(test.getAnnotation(Way.class).value()));
        assertThat(MessageCalls.callers())
                .as("a new way must ask the authorizer, and needs a test with @Way in this class")
                .hasSameElementsAs(
                        Stream.concat(tested, WITHOUT_USER.keySet().stream()).toList());
    }

    private static String denied(String action) {
        return "mqtt_denied_total{action=\"" + action + "\"}";
    }

    private PacketClient stored(String user, String answer) throws IOException {
        PacketClient client = socket(gateway);
        assertThat(client.resume(id, user, PASSWORD)).isEqualTo(answer);
        return client;
    }

    @Test
    @Way({
        "PublishFlow.retainAhead",
        "PublishFlow.store",
        "PublishFlow.storeOnce",
        "PublishStore.append",
        "PublishStore.retain",
        "RetainedOrder.put",
        "LateRetained.write",
        "PublishStore.retainByTime",
        "PublishStore.retainUnlessStored",
        "OwnRetainedMessages.put",
        "StoreLatency.append",
        "StoreLatency.appendOnce"
    })
    void publish() throws Exception {
        denySecret();
        PacketClient watcher = subscribed(connect(SERVICE), all);
        PacketClient device = connect(USER);
        device.send(Bytes.publish(secret, PAYLOAD));
        device.send(Bytes.publish(secret, PAYLOAD, 1, 1));
        assertThat(device.receive().text()).isEqualTo("PUBACK");
        device.publish(secret, PAYLOAD);
        device.publish("$delayed/1/" + secret, PAYLOAD);
        device.send(
                Bytes.joined(Bytes.subscribe(1, open, 0), Bytes.frame(0x31, Bytes.text(secret), Bytes.utf8(PAYLOAD))));
        device.leave(); // retains what waits behind the SUBSCRIBE
        assertThat(admin("GET", "/delayed", "").toString()).doesNotContain(secret);
        assertGetsNothing(watcher);
        assertGetsNothing(subscribed(connect(SERVICE), all));
    }

    @Test
    @Way({"SubscribeSteps.deliver", "RetainedSender.sendNext"})
    void subscriptionsAndRetainedMessages() throws Exception {
        service.retain(secret, PAYLOAD);
        denySecret();
        PacketClient device = subscribed(stored(USER, "CONNACK 0"), open);
        for (String filter : List.of(secret, all, "$share/g/" + secret, "$queue/" + secret, "$s/earliest/" + secret)) {
            assertThat(device.subscribe(filter, 1)).as(filter).isEqualTo(REFUSED);
        }
        assertThat(request(
                                gateway.localToken(),
                                "PUT",
                                "/clients/" + id + "/subscriptions",
                                "{\"filter\":\"" + secret + "\",\"qos\":1}")
                        .join()
                        .body())
                .contains("denied");
        service.publish(secret, PAYLOAD);
        assertGetsNothing(device);
    }

    @Test
    @Way({"QueueDelivery.send", "RecordedAhead.sendAtMostOnce", "SessionOutput.send", "SessionHandler.newDelivery"})
    void liveSubscription() throws Throwable {
        PacketClient device = subscribed(connect(USER), secret, open);
        counted(denied("resume"), this::denySecret);
        service.publish(secret, PAYLOAD);
        assertGetsNothing(device);
    }

    @Test
    @Way("OfferedMessages.send")
    void messageBeforeItsEntry() throws Exception {
        rules("allow partial user=" + USER, "deny both user=" + USER + " topic=" + secret);
        PacketClient device = subscribed(connect(USER), all);
        PacketClient teller = connect(SERVICE);
        String offered = "mqtt_deliver_before_entry_total";
        double before = gateway.metric(offered);

        // Only messages of QoS 1 from quiet publishers are offered.
        await().atMost(FrontUnderTest.PATIENCE)
                .pollInterval(Duration.ofMillis(300))
                .until(() -> {
                    service.send(Bytes.publish(open, "end", 1, 1));
                    assertThat(device.receiveUntil(text -> text.endsWith(" end")))
                            .hasSize(1);
                    teller.send(Bytes.publish(secret, PAYLOAD, 1, 1));
                    teller.receiveUntil(text -> text.startsWith("PUBACK"));
                    return gateway.metric(offered) >= before + 2;
                });
        assertGetsNothing(device);
    }

    @Test
    @Way({
        "SubscribeSteps.join",
        "FilterSession.resume",
        "FilterSession.subscribe",
        "GroupOwnership.servicesOf",
        "GroupSession.begin",
        "SharedSubscription.send",
        "SharedSubscription.write"
    })
    void group() throws Throwable {
        String filter = "$share/billing/" + secret;
        PacketClient device = subscribed(connect(USER), filter, open);
        PacketClient member = subscribed(connect(SERVICE), filter);
        counted(denied("join"), () -> rules("deny join group=billing user=" + USER));
        assertThat(device.subscribe(filter, 1)).isEqualTo(REFUSED);
        for (String payload : List.of("one", "two")) {
            service.publish(secret, payload);
            assertThat(member.receiveUntil(text -> text.endsWith(payload))).isNotEmpty();
        }
        assertGetsNothing(subscribed(device, "$share/another/" + secret));
    }

    @Test
    @Way({"SubscribeSteps.replay", "ReplaySource.send"})
    void replay() throws Throwable {
        service.publish(secret, PAYLOAD);
        PacketClient device = subscribed(stored(USER, "CONNACK 0"), open, "$s/earliest/" + secret);
        assertThat(device.receive().text()).endsWith(PAYLOAD);
        counted(denied("replay"), () -> rules("deny replay user=" + USER));
        assertThat(admin("GET", "/clients/" + id, "").get("subscriptions").toString())
                .contains(open)
                .doesNotContain(secret);
        assertGetsNothing(stored(USER, "CONNACK session present 0"));
    }

    @Test
    @Way({"Session.continueStored", "Session.resume", "SubscriptionResume.resume", "InflightResender.send"})
    void resendToADeviceWhoseRightsWereNarrowed() throws Exception {
        service.retain(secret, PAYLOAD);
        PacketClient device = subscribed(stored(USER, "CONNACK 0"), open, secret);
        assertThat(device.receive().text()).contains("retained");
        service.publish(secret, PAYLOAD);
        assertThat(device.receive().text()).endsWith(PAYLOAD);
        device.leave();
        service.publish(secret, PAYLOAD);
        denySecret();
        assertGetsNothing(stored(USER, "CONNACK session present 0"));
    }

    @Test
    @Way({"Session.begin", "RetryQueue.sendAgain", "DeadLetterResource.list", "DeadLetterResource.redeliver"})
    void retryAndDeadLetter() throws Throwable {
        PacketClient device = subscribed(stored(USER, "CONNACK 0"), open, secret);
        String letters = "/clients/" + id + "/deadletters";
        service.publish(secret, PAYLOAD);
        assertThat(device.receive().text()).endsWith(PAYLOAD);
        assertGetsNothing(device);
        eventually(() -> {
            device.send(Bytes.publish(open + "/alive", ""));
            return admin("GET", letters, "").toString().contains(PAYLOAD);
        });
        admin("POST", letters + "/redeliver", "");
        assertThat(device.receive().text()).endsWith(PAYLOAD);

        counted(DROPPED, this::denySecret); // instead of the retry
        counted(DROPPED, () -> admin("POST", letters + "/redeliver", ""));
        assertGetsNothing(device);
        assertHidden(operatorToken(), letters);
    }

    @Test
    @Way({"WillPublisher.storeIfDue"})
    void will() throws Throwable {
        PacketClient watcher = subscribed(connect(SERVICE), all);
        PacketClient lost = socket(gateway);
        assertThat(lost.beginWithWill(id + "-lost", USER, PASSWORD, secret, PAYLOAD))
                .isEqualTo("CONNACK 0");
        assertThat(socket(other).beginWithWill(id, USER, PASSWORD, secret, PAYLOAD))
                .isEqualTo("CONNACK 0");
        denySecret();
        PacketClient withoutWill = socket(gateway);
        assertThat(withoutWill.beginWithWill(id + "-denied", USER, PASSWORD, secret, PAYLOAD))
                .isEqualTo("CONNACK 0");
        withoutWill.close();
        counted(DROPPED, lost::close);
        counted(DROPPED, () -> stored(USER, "CONNACK 0")); // this gateway knows the will only from the metadata
        assertGetsNothing(watcher);
    }

    @Test
    @Way({"PublishStore.delay", "DelayedMessages.publish"})
    void delayedMessage() throws Exception {
        PacketClient device = connect(USER);
        double before = gateway.metric(DROPPED) + other.metric(DROPPED);
        String topic;
        int seconds = 0;
        do { // until the rules are faster than the message
            topic = secret + ++seconds;
            device.retain("$delayed/" + seconds + "/" + topic, PAYLOAD);
            rules("deny publish user=" + USER + " topic=" + topic);
        } while (!admin("GET", "/delayed", "").toString().contains(topic));
        eventually(() -> gateway.metric(DROPPED) + other.metric(DROPPED) > before);
        assertGetsNothing(subscribed(connect(SERVICE), topic, open));
    }

    @Test
    @Way({"PublishWaits.forAnswer"})
    void reply() throws Throwable {
        rules("deny publish user=" + USER);
        PacketClient device = socket(gateway);
        assertThat(device.resume5(id, USER, PASSWORD)).isEqualTo("CONNACK 0");
        CompletableFuture<HttpResponse<String>> asked = request(
                gateway.localToken(),
                "POST",
                "/publish?wait=answer&timeoutSeconds=60&topic=" + open.replaceFirst("/.*", "/p2p/" + id),
                "question");
        String topic = device.receive().text().replaceFirst(".* response=(\\S+) .*", "$1");
        String unproven = topic.substring(0, topic.lastIndexOf('/'));
        counted(denied("publish"), () -> device.send(Bytes5.publish(unproven, "invented")));
        counted("mqtt_discard_total{reason=\"reply_unwanted\"}", () -> service.publish(unproven, "invented"));

        PacketClient returned = socket(other);
        assertThat(returned.begin(id, USER, PASSWORD)).isEqualTo("CONNACK 0");
        returned.publish(topic, "genuine");
        assertThat(asked.join().body()).contains("genuine");
    }

    private void withholdSecret() {
        rules("deny both user=" + USER + " topic=" + secret, "deny subscribe filter=+/#", "allow partial");
    }

    @Test
    void partialSubscription() throws Exception {
        service.retain(secret, PAYLOAD);
        service.retain(open, "kept");
        withholdSecret();
        PacketClient device = subscribed(connect(USER), all);
        assertThat(device.receive().text()).endsWith("kept");

        for (String filter : List.of(
                secret,
                "$share/g/" + all,
                "$oshare/g/" + all,
                "$queue/" + all,
                "$s/earliest/" + all,
                "$SYS/brokers/#",
                "+/#")) {
            assertThat(device.subscribe(filter, 1)).as(filter).isEqualTo(REFUSED);
        }
        declareQueue();
        assertRefused(() -> amqp(USER).basicGet(id, true));
        service.publish(secret, PAYLOAD);
        assertGetsNothing(device);

        String check = "/rules/decision?client=c&action=subscribe&user=" + USER + "&topic=";
        assertThat(admin("GET", check + all.replace("#", "%23"), "").toString()).contains("Allowed", "allow partial");
        assertThat(admin("GET", check + secret, "").toString()).contains("Denied", "deny both");
    }

    @Test
    void partialSubscriptionFollowsTheRules() throws Throwable {
        PacketClient device = subscribed(connect(USER), all, "$share/g/" + secret);

        counted(denied("resume"), this::withholdSecret); // ends the membership
        service.publish(secret, PAYLOAD);
        assertGetsNothing(device);

        rules();
        service.publish(secret, "allowed");
        assertThat(device.receiveUntil(text -> text.endsWith("allowed"))).hasSize(1);
    }

    @Test
    void partialSubscriptionOfAStoredSession() throws Exception {
        service.retain(secret, PAYLOAD);
        PacketClient device = subscribed(stored(USER, "CONNACK 0"), all);
        assertThat(device.receive().text()).contains("retained");
        service.publish(secret, PAYLOAD);
        assertThat(device.receive().text()).endsWith(PAYLOAD);
        device.leave();
        service.publish(secret, PAYLOAD);

        withholdSecret();

        assertGetsNothing(stored(USER, "CONNACK session present 0"));
    }

    @Test
    void partialSubscriptionOfAnotherUser() throws Exception {
        rules("allow both topic=" + all.replace("#", "%u"), "allow partial", "deny both");
        subscribed(stored(SERVICE, "CONNACK 0"), all).leave();
        PacketClient clean = socket(gateway);
        assertThat(clean.begin(id + "-clean", SERVICE, PASSWORD)).isEqualTo("CONNACK 0");
        subscribed(clean, all);

        assertForeign(id);
        assertForeign(id + "-clean");
    }

    private void assertForeign(String client) throws IOException {
        for (GatewayUnderTest at : List.of(gateway, other)) {
            assertThat(socket(at).resume(client, USER, PASSWORD)).isEqualTo("CONNACK 5");
            assertThat(socket(at).begin(client, USER, PASSWORD)).isEqualTo("CONNACK 5");
        }
    }

    @Test
    @Way({"ConnectHandler.acquireSession"})
    void storedSessionOfAnotherUser() throws Exception {
        denySecret();
        PacketClient owner = subscribed(stored(SERVICE, "CONNACK 0"), open, secret);
        assertForeign(id);
        assertGetsNothing(owner);
        owner.leave();
        service.publish(secret, PAYLOAD);
        assertForeign(id);
        assertThat(stored(SERVICE, "CONNACK session present 0").receive().text())
                .endsWith(PAYLOAD);
    }

    @Test
    void directMessagesOfASessionWithoutSubscriptions() throws Exception {
        rules("deny both user=" + USER);
        stored(SERVICE, "CONNACK 0").leave();
        service.publish(open.replaceFirst("/.*", "/p2p/" + id), PAYLOAD);
        assertForeign(id);
        assertThat(stored(SERVICE, "CONNACK session present 0").receive().text())
                .endsWith(PAYLOAD);
    }

    @Test
    void theSessionOfARemovedUserKeepsNoDeviceOutEvenIfTheNameReturns() throws Exception {
        denySecret();
        String user = "user-" + id;
        addUser(user);
        subscribed(stored(user, "CONNACK 0"), open, secret).leave();
        service.publish(open, PAYLOAD);
        assertForeign(id);
        admin("DELETE", "/users/" + user, "");
        addUser(user);
        assertGetsNothing(subscribed(stored(USER, "CONNACK 0"), open));
    }

    @Test
    void queueOverHttp() throws Exception {
        Channel owner = declareQueue();
        String token = operatorToken();
        String queue = "/queues/" + id;
        service.publish(secret, PAYLOAD);
        rules("deny purge", "deny delete");
        for (String path : List.of(queue + "/messages", queue)) {
            assertThat(request(token, "DELETE", path, "").join().statusCode()).isEqualTo(403);
        }
        eventually(() -> owner.messageCount(id) == 1);
        rules("deny delete");
        assertThat(request(token, "DELETE", queue + "/messages", "").join().statusCode())
                .isEqualTo(200);
        admin("DELETE", queue, "");
    }

    @Test
    void cleanSessionOfAnotherUser() throws Exception {
        denySecret();
        PacketClient owner = socket(gateway);
        assertThat(owner.begin(id, SERVICE, PASSWORD)).isEqualTo("CONNACK 0");
        subscribed(owner, open, secret);
        assertThat(socket(gateway).beginWithWill(id + "-sensor", SERVICE, PASSWORD, secret, PAYLOAD))
                .isEqualTo("CONNACK 0");
        assertForeign(id);
        assertForeign(id + "-sensor");
        assertGetsNothing(owner);

        rules();
        assertThat(socket(other).begin(id, USER, PASSWORD)).isEqualTo("CONNACK 0");
        assertThatThrownBy(owner::receive).isInstanceOf(EOFException.class);
    }

    @Test
    void clientIdThatIsTheNameOfAnotherUser() throws Exception {
        addUser(id);
        denySecret();
        assertForeign(id);

        PacketClient owner = socket(gateway);
        assertThat(owner.begin(id, id, PASSWORD)).isEqualTo("CONNACK 0");
        assertForeign(id);
        service.publish(all.substring(0, all.indexOf('/')) + "/p2p/" + id, PAYLOAD);
        assertThat(owner.receiveUntil(text -> text.endsWith(PAYLOAD))).hasSize(1);
    }

    @Test
    void aDeviceWithANewNameKeepsItsSessionEvenWithFewerRights() throws Exception {
        subscribed(stored(SERVICE, "CONNACK 0"), open, secret).leave();
        service.publish(secret, PAYLOAD);
        rules("deny both client=" + id + " topic=" + secret);
        assertGetsNothing(stored(USER, "CONNACK session present 0"));
    }

    @Test
    @Way({"Arrival.unpark", "ServiceLogin.open"})
    void movedConnectionOfAUserWhoIsRemoved() throws Throwable {
        addUser(id);
        front.awaitMetric("mqtt_front_gateways", 2);
        PacketClient device = socket(front.address("mqtt").getPort());
        assertThat(device.beginWithWill(id, id, PASSWORD, open, "will")).isEqualTo("CONNACK 0");
        subscribed(device, secret, open);
        String first = gatewayOfDevice();
        service.leave();
        admin("PUT", "/gateways/" + first + "/draining", "");
        eventually(() -> gatewayOfDevice().equals(otherThan(first)));
        admin("DELETE", "/gateways/" + first + "/draining", "");
        device.publish(open + "/arrived", "");

        GatewayUnderTest present = first.equals("gateway-0") ? other : gateway;
        service = socket(present);
        assertThat(service.begin(id + "-service", SERVICE, PASSWORD)).isEqualTo("CONNACK 0");
        rules("deny both user=" + id + " topic=" + secret);
        eventually(() -> !admin("GET", "/clients/" + id, "").toString().contains(secret));
        service.publish(secret, PAYLOAD);
        assertGetsNothing(device);

        Channel channel = amqp(id);
        double before = gateway.metric(DROPPED) + other.metric(DROPPED);
        admin("DELETE", "/users/" + id, "");
        assertThatThrownBy(device::receive).isInstanceOf(IOException.class);
        eventually(() -> !channel.isOpen() && gateway.metric(DROPPED) + other.metric(DROPPED) > before);
    }

    @Test
    void movedConnectionStaysInItsTenant() throws Exception {
        Team team = new Team(gateway, "acme");
        front.awaitMetric("mqtt_front_gateways", 2);
        PacketClient device = socket(front.address("mqtt").getPort());
        assertThat(device.begin(id, team.login(), Team.PASSWORD)).isEqualTo("CONNACK 0");
        subscribed(device, open);
        Supplier<String> place =
                () -> team.request("GET", "/clients/" + id, "").join().replaceFirst("(?s).*?(gateway-\\d).*", "$1");
        String first = place.get();
        service.leave();
        admin("PUT", "/gateways/" + first + "/draining", "");
        eventually(() -> place.get().equals(otherThan(first)));
        admin("DELETE", "/gateways/" + first + "/draining", "");
        service = socket(first.equals("gateway-0") ? other : gateway);
        assertThat(service.begin(id, SERVICE, PASSWORD)).isEqualTo("CONNACK 0");
        subscribed(service, secret, open);

        subscribed(device, secret);
        for (String topic : List.of(secret, open)) {
            device.send(Bytes.publish(topic, "of acme"));
            assertThat(device.receive().text()).isEqualTo("PUBLISH qos=0 " + topic + " of acme");
        }
        service.send(Bytes.publish(open, "end"));
        assertThat(service.receive().text()).endsWith(" end");
    }

    private static String otherThan(String name) {
        return name.equals("gateway-0") ? "gateway-1" : "gateway-0";
    }

    private String gatewayOfDevice() {
        return admin("GET", "/clients/" + id, "").toString().replaceFirst(".*?(gateway-\\d).*", "$1");
    }

    private static void assertRefused(ThrowingCallable call) {
        assertThatThrownBy(call).hasStackTraceContaining("ACCESS_REFUSED");
    }

    private Channel declareQueue() throws Exception {
        Channel owner = amqp(SERVICE);
        owner.queueDeclare(id, true, false, false, Map.of());
        owner.queueBind(id, "amq.topic", secret.replace('/', '.'));
        return owner;
    }

    @Test
    @Way({
        "amqp.PublishFlow.store",
        "amqp.ConsumeFlow.answer",
        "amqp.ConsumeFlow.sendOne",
        "amqp.Deliveries.send",
        "ServicePublisher.store",
        "QueueReader.<init>",
        "QueueReader.start",
        "QueueSession.read",
        "QueueSession.resume"
    })
    void amqpTopics() throws Exception {
        Channel owner = declareQueue();
        Channel consumer = amqp(USER);
        consumer.basicConsume(id, true, (tag, message) -> {}, tag -> {});
        denySecret();
        eventually(() -> !consumer.isOpen());
        assertThat(consumer.getCloseReason()).hasMessageContaining("ACCESS_REFUSED");
        service.publish(secret, PAYLOAD);

        Channel publisher = amqp(USER);
        publisher.confirmSelect();
        publisher.basicPublish("amq.topic", secret.replace('/', '.'), null, new byte[1]);
        assertRefused(publisher::waitForConfirms);
        assertRefused(() -> amqp(USER).basicGet(id, true));
        assertRefused(() -> amqp(USER).basicConsume(id, true, (tag, message) -> {}, tag -> {}));
        assertRefused(() -> amqp(USER).queuePurge(id));
        assertRefused(() -> amqp(USER).queueDelete(id));
        eventually(() -> owner.messageCount(id) == 1);
    }

    @Test
    @Way("DeadLetterPublisher.store")
    void amqpDeadLetterExchange() throws Exception {
        String key = secret.replace('/', '.');
        Map<String, Object> arguments =
                Map.of("x-dead-letter-exchange", "amq.topic", "x-dead-letter-routing-key", key, "x-message-ttl", 0);
        PacketClient watcher = subscribed(connect(SERVICE), all);
        amqp(USER).queueDeclare(id, true, false, false, arguments);
        denySecret();

        assertRefused(() -> amqp(USER).queueDeclare(id + "-later", true, false, false, arguments));
        amqp(SERVICE).basicPublish("", id, null, Bytes.utf8(PAYLOAD));

        eventually(() -> admin("GET", "/queues/" + id, "").toString().contains("\"deadLetters\":1"));
        assertGetsNothing(watcher);
    }

    @Test
    void amqpLoginOfAStoredUser() throws Exception {
        assertRefused(() -> amqp(id));
        addUser(id);
        Channel channel = amqp(id);
        PacketClient watcher = subscribed(connect(SERVICE), open);
        channel.basicPublish(
                "amq.topic",
                open.replace('/', '.'),
                new AMQP.BasicProperties.Builder().userId(id).build(),
                Bytes.utf8("hello"));
        assertThat(watcher.receive().text()).endsWith("hello");

        admin("PUT", "/users/" + id, "{\"password\":\"another password\"}");
        eventually(() -> !channel.isOpen());
        assertRefused(() -> amqp(id));

        addUser(id);
        assertThat(amqp(id).isOpen()).isTrue();
        admin("DELETE", "/users/" + id, "");
        assertRefused(() -> amqp(id));
    }

    @Test
    void amqpQueue() throws Exception {
        Channel owner = declareQueue();
        owner.exchangeDeclare(id, "topic");
        owner.queueBind(id, id, "key");
        rules("deny purge user=" + USER, "deny delete user=" + USER + " queue=" + id);
        service.publish(secret, PAYLOAD);
        assertRefused(() -> amqp(USER).queuePurge(id));
        assertRefused(() -> amqp(USER).queueDelete(id));
        assertRefused(() -> amqp(USER).queueUnbind(id, id, "key"));
        assertRefused(() -> amqp(USER).exchangeDelete(id));
        Channel consumer = amqp(USER);
        CompletableFuture<byte[]> received = new CompletableFuture<>();
        consumer.basicConsume(id, true, (tag, message) -> received.complete(message.getBody()), tag -> {});
        assertThat(received).succeedsWithin(FrontUnderTest.PATIENCE).isEqualTo(Bytes.utf8(PAYLOAD));

        rules("deny consume user=" + USER + " queue=" + id);
        eventually(() -> !consumer.isOpen());
        assertRefused(() -> amqp(USER).basicGet(id, true));
    }

    @Test
    @Way({
        "PublishResource.publish",
        "PublishWaits.forReceipt",
        "Publisher.store",
        "RetainedResource.delete",
        "RetainedResource.put",
        "RetainedResource.restore"
    })
    void httpIn() throws Exception {
        service.retain(secret, "kept");
        denySecret();
        String token = operatorToken();
        String message = "{\"topic\":\"" + secret + "\",\"payload\":\"x\",\"qos\":1}";
        for (String call : List.of(
                "POST /publish?topic=" + secret,
                "POST /publish?topic=$delayed/1/" + secret,
                "POST /publish?wait=receipt&topic=" + secret,
                "POST /publish?wait=answer&topic=" + secret,
                "PUT /retained/message?topic=" + secret,
                "DELETE /retained/message?topic=" + secret)) {
            String[] words = call.split(" ", 2);
            assertThat(request(token, words[0], words[1], message).join().body())
                    .as(call)
                    .contains("access rule");
        }
        assertThat(request(token, "POST", "/publish/bulk", "{\"messages\":[" + message + "]}")
                        .join()
                        .body())
                .contains("access rule");
        assertThat(request(
                                token,
                                "POST",
                                "/publish?wait=answer",
                                "{\"topic\":\"" + open + "\",\"payload\":\"x\",\"responseTopic\":\"" + secret + "\"}")
                        .join()
                        .body())
                .contains("access rule");
        assertThat(admin("GET", "/retained/message?topic=" + secret, "").toString())
                .contains("kept");
    }

    @Test
    @Way({
        "DelayedResource.cancel",
        "DelayedResource.list",
        "DelayedResource.show",
        "MessageList.view",
        "MessageResource.view",
        "RetainedLevels.add",
        "RetainedResource.deleted",
        "RetainedResource.list",
        "RetainedResource.routes",
        "SubscriptionResource.view"
    })
    void httpOut() throws Exception {
        denySecret();
        String token = operatorToken();
        String live =
                admin("POST", "/subscriptions?filter=" + secret, "").get("id").getAsString();
        String message = admin(
                        "POST",
                        "/publish",
                        "{\"topic\":\"" + secret + "\",\"retain\":true,\"payload\":\"" + PAYLOAD
                                + "\",\"userProperties\":[{\"name\":\"n\",\"value\":\"" + PAYLOAD + "\"}]}")
                .get("id")
                .getAsString();
        String delayed = admin("POST", "/publish?topic=$delayed/600/" + secret, PAYLOAD)
                .get("id")
                .getAsString();
        for (String path : List.of(
                "/subscriptions/" + live,
                "/messages/" + message,
                "/messages?topic=" + secret,
                "/retained?filter=" + secret,
                "/retained/message?topic=" + secret,
                "/topics?prefix=" + all.replace("#", ""),
                "/delayed",
                "/delayed/" + delayed)) {
            assertHidden(token, path);
        }
        assertThat(request(token, "DELETE", "/delayed/" + delayed, "").join().body())
                .contains(secret)
                .doesNotContain(PAYLOAD);
        admin("DELETE", "/retained/message?topic=" + secret, "");
        assertHidden(token, "/retained/deleted?topic=" + secret);
        service.retain(open, "public");
        assertThat(request(token, "GET", "/retained/message?topic=" + open, "")
                        .join()
                        .body())
                .contains("public");
    }

    private void assertHidden(String token, String path) {
        eventually(() ->
                request(gateway.localToken(), "GET", path, "").join().body().contains(PAYLOAD));
        assertThat(request(token, "GET", path, "").join().body())
                .as(path)
                .contains(secret, "payloadBytes")
                .doesNotContain(PAYLOAD);
    }
}
