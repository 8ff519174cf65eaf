// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import com.hivemq.client.internal.mqtt.MqttClientConnectionConfig;
import com.hivemq.client.mqtt.MqttClientTransportConfig;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import com.hivemq.client.mqtt.lifecycle.MqttDisconnectSource;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5RxClient;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.hivemq.client.mqtt.mqtt5.lifecycle.Mqtt5ClientConnectedContext;
import com.hivemq.client.mqtt.mqtt5.message.auth.Mqtt5SimpleAuth;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5Connect;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAck;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAckRestrictions;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5Disconnect;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.publish.puback.Mqtt5PubAck;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5RetainHandling;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5Subscribe;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5Subscription;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.suback.Mqtt5SubAck;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.suback.Mqtt5SubAckReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.unsubscribe.Mqtt5Unsubscribe;
import io.netty.channel.Channel;
import io.reactivex.Flowable;
import io.reactivex.Single;
import io.reactivex.disposables.CompositeDisposable;
import io.reactivex.disposables.SerialDisposable;
import io.reactivex.schedulers.Schedulers;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.http.Urls;
import org.apache.rocketmq.mqtt.common.internal.Bridge;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection, with a client of the library and a thread of its own, which both end with it. So the library keeps no
 * session, and its look-ups of names and its handshakes delay no event loop. Any thread.
 */
final class HiveMqConnection implements RemoteClient.Connection {
    private static final Logger LOG = LoggerFactory.getLogger(HiveMqConnection.class);
    private static final int PORT = 1883;
    private static final int TLS_PORT = 8883;
    private static final int CONNECT_SECONDS = 10;
    private static final int KEEP_ALIVE_SECONDS = 30;
    private static final Duration SESSION_EXPIRY = Duration.ofDays(7);
    /** mosquitto exceeds a smaller one with the backlog of a session, and the library then disconnects. */
    private static final int RECEIVE_MAXIMUM = 65_000;
    /** The weight of the received messages that are not done. A server drops a burst of QoS 0 that is not read. */
    private static final int MOST_BYTES = 16 << 20;
    /** The library keeps a message until it is acknowledged. This weight also keeps their number below the Receive Maximum. */
    private static final int UNACKNOWLEDGED_BYTES = 400;

    private final Host host;
    private final Bridge bridge;
    private final RemoteClient.Listener listener;
    private final ExecutorService thread;
    private final boolean isForRetained;
    private final PacketScreen.Marks marks;
    /** The library keeps its thread for as long as one of these is open. */
    private final CompositeDisposable requests = new CompositeDisposable();

    // guarded by this
    private @Nullable Mqtt5RxClient client;
    private @Nullable Mqtt5ConnAckRestrictions server;
    private @Nullable Mqtt5Disconnect farewell;
    private @Nullable String failure;
    private @Nullable Channel channel;
    private long heldBytes;

    private boolean hasEnded;

    HiveMqConnection(Host host, Bridge bridge, RemoteClient.Listener listener, boolean isForRetained) {
        this.host = host;
        this.isForRetained = isForRetained;
        long secret = host.random().nextLong();
        this.marks = new PacketScreen.Marks("invalid-" + secret, "large-" + secret);
        this.bridge = bridge;
        this.listener = listener;
        this.thread = host.newThread("mqtt-bridge");
    }

    void open(URI url, int maxPacketSize) {
        thread.execute(() -> {
            try {
                connect(newClient(url, maxPacketSize), connectPacket());
            } catch (GeneralSecurityException
                    | IOException
                    | RuntimeException
                    | LinkageError e) { // the executor would hide it
                ended(e, false);
            }
        });
    }

    private Mqtt5RxClient newClient(URI url, int maxPacketSize) throws GeneralSecurityException, IOException {
        boolean hasTls = url.getScheme().equals("mqtts");
        int port = Urls.portOf(url);
        return Mqtt5Client.builder()
                .identifier(bridge.clientId().value())
                .transportConfig(MqttClientTransportConfig.builder()
                        .serverHost(Objects.requireNonNull(Urls.hostOf(url)))
                        .serverPort(port >= 0 ? port : hasTls ? TLS_PORT : PORT)
                        .sslConfig(hasTls ? HiveMqTls.of(bridge.credentials()) : null)
                        .socketConnectTimeout(CONNECT_SECONDS, TimeUnit.SECONDS)
                        .mqttConnectTimeout(CONNECT_SECONDS, TimeUnit.SECONDS)
                        .build())
                .executorConfig()
                .nettyExecutor(thread)
                .nettyThreads(1)
                .applicationScheduler(Schedulers.from(Runnable::run)) // keeps all events in one order
                .applyExecutorConfig()
                .addConnectedListener(begin -> connected((Mqtt5ClientConnectedContext) begin, maxPacketSize))
                .addDisconnectedListener(end -> ended(end.getCause(), end.getSource() == MqttDisconnectSource.SERVER))
                .buildRx();
    }

    /** Has no Maximum Packet Size, because the server would drop larger messages unnoticed [MQTT5-3.1.2-25]. */
    private Mqtt5Connect connectPacket() {

        return Mqtt5Connect.builder()
                .cleanStart(false)
                .sessionExpiryInterval(isForRetained || bridge.inbound().isEmpty() ? 0 : SESSION_EXPIRY.toSeconds())
                .keepAlive(KEEP_ALIVE_SECONDS)
                .simpleAuth(login())
                .restrictions()
                .receiveMaximum(RECEIVE_MAXIMUM)
                .sendTopicAliasMaximum(0)
                .applyRestrictions()
                .build();
    }

    private @Nullable Mqtt5SimpleAuth login() {
        String user = bridge.credentials().user();
        byte[] password = bridge.credentials().password().getBytes(StandardCharsets.UTF_8);
        if (password.length == 0) {
            return user.isEmpty()
                    ? null
                    : Mqtt5SimpleAuth.builder().username(user).build();
        }
        return user.isEmpty()
                ? Mqtt5SimpleAuth.builder().password(password).build()
                : Mqtt5SimpleAuth.builder().username(user).password(password).build();
    }

    private synchronized void connect(Mqtt5RxClient created, Mqtt5Connect packet) {
        client = created;
        // before CONNECT, because the messages of the session follow the CONNACK at once
        requests.add(created.publishes(MqttGlobalPublishFilter.ALL, true).subscribe(this::received, this::fail));
        request(created.connect(packet), answer -> {});
    }

    /** The library has no public way to its channel. */
    private synchronized void connected(Mqtt5ClientConnectedContext context, int maxPacketSize) {
        try {
            connected(context.getConnAck());
            channel = ((MqttClientConnectionConfig)
                            context.getClientConfig().getConnectionConfig().orElseThrow())
                    .getChannel();
            new PacketScreen(maxPacketSize, marks).insertInto(channel.pipeline());
        } catch (RuntimeException e) { // the library would only log it
            fail(e);
        }
    }

    private void connected(Mqtt5ConnAck answer) {
        server = answer.getRestrictions();
        if (farewell != null) {
            disconnect(farewell);
        } else if (server.getMaximumQos().getCode() < bridge.qos().level()) {
            failure = "the server has only QoS 0 (expected: a bridge with qos 0)";
            close(false);
        } else {
            listener.connected(answer.isSessionPresent());
        }
    }

    private synchronized void received(Mqtt5Publish packet) {
        if (hasEnded || farewell != null) {
            return;
        }
        try {
            String tooLarge = HiveMqMessages.valueOf(packet, marks.tooLarge());
            if (isForRetained && !packet.isRetain()) {
                packet.acknowledge();
            } else if (tooLarge != null) {
                listener.dropped("topic=" + LogText.of(packet.getTopic().toString()) + " was not stored: " + tooLarge);
                packet.acknowledge();
            } else {
                pass(packet);
            }
        } catch (RuntimeException e) { // the library would acknowledge all further messages by itself
            fail(e);
        }
    }

    private void pass(Mqtt5Publish packet) {
        Message message = HiveMqMessages.messageOf(packet, marks.invalid(), host.millis());
        String invalid = HiveMqMessages.valueOf(packet, marks.invalid());
        Mqtt5Publish open = packet.getQos() == MqttQos.AT_MOST_ONCE ? null : packet;
        long weight = open == null ? message.weight() : 2L * message.weight() + UNACKNOWLEDGED_BYTES;
        hold(weight);
        listener.received(
                message, invalid != null ? invalid : HiveMqMessages.faultOf(packet), () -> done(open, weight));
    }

    private synchronized void done(@Nullable Mqtt5Publish packet, long weight) {
        if (!hasEnded) {
            if (packet != null) {
                packet.acknowledge();
            }
            hold(-weight);
        }
    }

    private void hold(long change) {
        boolean wasFull = heldBytes >= MOST_BYTES;
        heldBytes += change;
        if (channel != null && wasFull != (heldBytes >= MOST_BYTES)) {
            channel.config().setAutoRead(wasFull);
        }
    }

    @Override
    public synchronized CompletionStage<List<String>> subscribe(RemoteClient.Retained retained) {
        CompletableFuture<List<String>> problems = new CompletableFuture<>();
        if (client == null || hasEnded) {
            return problems;
        }

        if (bridge.inbound().isEmpty()) {
            problems.complete(List.of());
        } else {
            Single<Mqtt5SubAck> answer = client.subscribe(Mqtt5Subscribe.builder()
                            .addSubscriptions(bridge.inbound().stream().map(filter -> subscriptionTo(filter, retained)))
                            .build())
                    .onErrorResumeNext(fault -> fault instanceof Mqtt5SubAckException refused
                            ? Single.just(refused.getMqttMessage())
                            : Single.error(fault));
            request(answer, granted -> problems.complete(problemsOf(granted)));
        }
        leaveFormerFilters(client);
        return problems;
    }

    private Mqtt5Subscription subscriptionTo(TopicFilter filter, RemoteClient.Retained retained) {
        Mqtt5RetainHandling handling = switch (bridge.retain() ? retained : RemoteClient.Retained.NONE) {
            case ALL -> Mqtt5RetainHandling.SEND;
            case OF_NEW_FILTERS -> Mqtt5RetainHandling.SEND_IF_SUBSCRIPTION_DOES_NOT_EXIST;
            case NONE -> Mqtt5RetainHandling.DO_NOT_SEND;
        };
        return Mqtt5Subscription.builder()
                .topicFilter(filter.value())
                .qos(HiveMqMessages.qosOf(bridge.qos()))
                .noLocal(true) // [MQTT5-3.8.3-3]
                .retainAsPublished(!isForRetained)
                .retainHandling(handling)
                .build();
    }

    /** A filter that stays does no harm, because the bridge drops its messages. */
    private void leaveFormerFilters(Mqtt5RxClient connected) {
        if (!isForRetained && !bridge.former().isEmpty()) {
            Mqtt5Unsubscribe packet = Mqtt5Unsubscribe.builder()
                    .addTopicFilters(bridge.former().stream().map(filter -> MqttTopicFilter.of(filter.value())))
                    .build();
            requests.add(connected
                    .unsubscribe(packet)
                    .subscribe(
                            answer -> {},
                            fault -> LOG.debug("client={} former filters stay", bridge.clientId(), fault)));
        }
    }

    private List<String> problemsOf(Mqtt5SubAck answer) {
        List<String> problems = new ArrayList<>();
        for (int i = 0; i < bridge.inbound().size(); i++) {
            Mqtt5SubAckReasonCode code = answer.getReasonCodes().get(i);
            if (code.isError() || code.getCode() < bridge.qos().level()) {
                problems.add("the server answers the filter "
                        + LogText.of(bridge.inbound().get(i).value()) + " with: "
                        + HiveMqFailures.textOf(code, answer.getReasonString()));
            }
        }
        return problems;
    }

    @Override
    public synchronized CompletionStage<Optional<String>> publish(Message message) {
        CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();
        if (client == null || server == null || hasEnded) {
            return refusal;
        }
        long size = HiveMqMessages.packetSize(message);
        if (size > server.getMaximumPacketSize()) { // the library would omit the user properties
            refusal.complete(Optional.of("packet of " + size + " bytes (expected: at most "
                    + server.getMaximumPacketSize() + ", the limit of the server)"));
        } else if (message.retain() && !server.isRetainAvailable()) {
            refusal.complete(Optional.of("the server has no retained messages (expected: a bridge with retain false)"));
        } else {
            request(
                    client.publish(Flowable.just(HiveMqMessages.packetOf(message, host.millis())))
                            .singleOrError(),
                    result -> result.getError()
                            .ifPresentOrElse(
                                    fault -> notAccepted(fault, refusal), () -> refusal.complete(Optional.empty())));
        }
        return refusal;
    }

    private void notAccepted(Throwable fault, CompletableFuture<Optional<String>> refusal) {
        if (fault instanceof Mqtt5PubAckException refused) {
            Mqtt5PubAck answer = refused.getMqttMessage();
            refusal.complete(Optional.of(
                    "the server answered: " + HiveMqFailures.textOf(answer.getReasonCode(), answer.getReasonString())));
        } else {
            fail(fault);
        }
    }

    private <T> void request(Single<T> request, Consumer<T> onAnswer) {
        SerialDisposable open = new SerialDisposable();
        requests.add(open);
        open.set(request.subscribe(
                answer -> {
                    requests.delete(open);
                    try {
                        onAnswer.accept(answer);
                    } catch (RuntimeException e) {
                        fail(e);
                    }
                },
                this::fail));
    }

    private synchronized void fail(Throwable fault) {
        if (failure == null) {
            failure = HiveMqFailures.ofEnd(fault, false, server != null);
        }
        close(false);
    }

    @Override
    public synchronized void close(boolean endsSession) {
        if (farewell != null || hasEnded) {
            return;
        }
        farewell = endsSession
                ? Mqtt5Disconnect.builder().sessionExpiryInterval(0).build()
                : Mqtt5Disconnect.builder().build();
        hold(-heldBytes); // the library waits for the server to close
        if (server != null) { // the library cannot interrupt an attempt
            disconnect(farewell);
        }
    }

    private void disconnect(Mqtt5Disconnect packet) {
        requests.add(Objects.requireNonNull(client)
                .disconnect(packet)
                .subscribe(
                        () -> {},
                        fault -> LOG.debug("client={} had ended before DISCONNECT", bridge.clientId(), fault)));
    }

    private synchronized void ended(Throwable cause, boolean isOfServer) {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        requests.dispose();
        thread.shutdown();
        listener.ended(
                failure != null ? failure : HiveMqFailures.ofEnd(cause, isOfServer, server != null),
                HiveMqFailures.blamesMessage(cause, isOfServer));
    }
}
