// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The link of gateway {@code one} to gateway {@code two}, with sockets in memory and a manual clock. */
final class PeerLinkTest {

    private static final String SECRET = "a secret";
    private static final Payload HELLO = Payload.ofUtf8("hello");
    private static final PeerSettings SETTINGS =
            new PeerSettings("127.0.0.1", 0, "127.0.0.1", SECRET, null).withLease(Duration.ofSeconds(30));
    private static final Duration SEVERAL_PAUSES = Duration.ofSeconds(10);

    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final CountingMeters meters = new CountingMeters();
    private final List<TestSocket> sockets = new ArrayList<>();
    private final List<Runnable> lookUps = new ArrayList<>();
    private final List<String> announced = new ArrayList<>();
    private final LinkContext context = new LinkContext(
            "one",
            SETTINGS,
            new PeerMeters(Host.system(), meters),
            Map.of(),
            new Random(1),
            clock.eventLoop(),
            lookUps::add,
            null,
            () -> false);
    private final PeerLink link = linkTo("127.0.0.1");
    private @Nullable Throwable connectFault;

    @BeforeEach
    void freezeTime() {
        clock.freezeTime();
    }

    @AfterEach
    void close() {
        link.close();
        clock.finishAndReleaseAll();
    }

    private PeerLink linkTo(String host) {
        ChannelFactory<Channel> factory = () -> {
            sockets.add(new TestSocket(connectFault));
            return socket();
        };
        Bootstrap bootstrap =
                new Bootstrap().group(clock.eventLoop()).disableResolver().channelFactory(factory);
        return new PeerLink("two", new PeerAddress(host, 1), context, bootstrap, announced::add);
    }

    private TestSocket socket() {
        return sockets.get(sockets.size() - 1);
    }

    private void pass(Duration time) {
        for (long millis = 0; millis < time.toMillis(); millis += 50) {
            clock.advanceTimeBy(50, TimeUnit.MILLISECONDS);
            clock.runPendingTasks();
        }
    }

    private void open() {
        link.open();
        clock.runPendingTasks();
    }

    private void connect() {
        open();
        welcome();
        assertThat(link.isConnected()).isTrue();
    }

    private void welcome() {
        Payload nonce = PeerHandshake.nonce(new Random(2));
        Payload ofOne = socket().lastSent(PeerFrame.Hello.class).nonce();
        socket().receive(new PeerFrame.Challenge(nonce));
        socket().receive(new PeerFrame.Welcome(
                new PeerHandshake("one", "two", ofOne, nonce, Payload.EMPTY).calledProof(SECRET)));
    }

    private void fallSilent() {
        pass(SETTINGS.silence().multipliedBy(2));
        assertThat(link.isConnected()).isFalse();
    }

    private void breakConnection() {
        socket().finishAndReleaseAll();
    }

    private CompletableFuture<Payload> ask(Service service, Payload request) {
        CompletableFuture<Payload> answer = link.ask(service, request).toCompletableFuture();
        clock.runPendingTasks();
        return answer;
    }

    private void answerLastRequest() {
        socket().receive(new PeerFrame.Answer(
                socket().lastSent(PeerFrame.Request.class).number(), true, HELLO));
    }

    private static void assertFailed(CompletableFuture<Payload> answer, String words) {
        assertThat(answer).isCompletedExceptionally();
        assertThatThrownBy(answer::join).hasMessageContaining(words);
    }

    @Test
    void onlyARefusedConnectionShowsThatAGatewayHasStopped() {
        connectFault = new ConnectTimeoutException();
        open();
        assertThat(link.isRefused).isFalse();

        connectFault = new NoRouteToHostException();
        pass(SEVERAL_PAUSES);
        assertThat(link.isRefused).isFalse();

        connectFault = new ConnectException();
        pass(SEVERAL_PAUSES);
        assertThat(link.isRefused).isTrue();

        connectFault = null;
        pass(SEVERAL_PAUSES);
        assertThat(link.isRefused).isFalse();
    }

    @Test
    void aFailedHandshakeDoesNotCountAsALostLink() {
        open();

        socket().receive(new PeerFrame.Refused(PeerMeters.Rejection.SECRET));

        assertThat(socket().isOpen()).isFalse();
        assertThat(meters.gauge("mqtt_peer_links")).isZero();
    }

    @Test
    void aLinkThatIsClosedDuringALookUpDoesNotConnect() {
        PeerLink byName = linkTo("localhost");
        byName.open();

        byName.close();
        assertThat(lookUps).hasSize(1);
        lookUps.forEach(Runnable::run);
        clock.runPendingTasks();

        assertThat(sockets).isEmpty();
    }

    @Test
    void aLinkThatIsClosedDuringItsHandshakeIsNotUsed() {
        open();
        socket().delaysClose = true;

        link.close();
        welcome();

        assertThat(link.isConnected()).isFalse();
        assertThat(meters.gauge("mqtt_peer_links")).isZero();
    }

    @Test
    void announcesASilentGatewayAgainWhenItAnswers() {
        connect();
        fallSilent();

        socket().receive(new PeerFrame.Pong());

        assertThat(link.isConnected()).isTrue();
        assertThat(announced).containsExactly("two", "two");
    }

    @Test
    void doesNotAnnounceAGatewayWithoutALease() {
        connect();
        link.retire();
        fallSilent();

        socket().receive(new PeerFrame.Pong());

        assertThat(announced).containsExactly("two");
    }

    @Test
    void doesNotConnectAgainToAGatewayWithoutALease() {
        connect();
        link.retire();

        breakConnection();
        pass(SEVERAL_PAUSES);

        assertThat(sockets).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"TAKEOVER", "GROUPS", "QUEUES", "LEASE", "ROUTED_SENDS"})
    void requestsWithoutADeadlineWaitForASilentGateway(Service service) {
        connect();
        CompletableFuture<Payload> before = ask(service, HELLO);
        fallSilent();

        CompletableFuture<Payload> during = ask(service, HELLO);
        assertFailed(ask(Service.FIGURES, HELLO), "cannot be reached");
        pass(SETTINGS.askTimeout().multipliedBy(2));
        answerLastRequest();

        assertThat(before).isNotDone();
        assertThat(during).isCompleted();
    }

    @Test
    void replacesAConnectionThatIsSilentForALease() {
        connect();
        CompletableFuture<Payload> takeover = ask(Service.TAKEOVER, HELLO);
        pass(SETTINGS.lease().minusSeconds(1));
        assertThat(takeover).isNotDone();

        pass(Duration.ofSeconds(2));

        assertFailed(takeover, "connection lost");
        assertThat(sockets).hasSize(2);
    }

    @Test
    void eachRequestExpiresAtItsOwnDeadline() {
        Duration half = SETTINGS.askTimeout().dividedBy(2);
        connect();
        CompletableFuture<Payload> first = ask(Service.FIGURES, HELLO);
        pass(half);
        CompletableFuture<Payload> second = ask(Service.FIGURES, HELLO);

        pass(half);
        assertFailed(first, "no answer in time");
        assertThat(second).isNotDone();

        pass(half);
        assertFailed(second, "no answer in time");
    }

    @Test
    void anAnswerAfterItsDeadlineDoesNotEndTheConnection() {
        connect();
        CompletableFuture<Payload> late = ask(Service.FIGURES, HELLO);
        pass(SETTINGS.askTimeout());
        assertFailed(late, "no answer in time");

        answerLastRequest();

        assertThat(link.isConnected()).isTrue();
    }

    @Test
    void aTakeoverFailsIfItsConnectionEndsBeforeItIsSent() {
        connect();
        PeerClientHandler seenByCaller = socket().pipeline().get(PeerClientHandler.class);
        breakConnection();

        CompletableFuture<Payload> takeover =
                seenByCaller.ask(Service.TAKEOVER, HELLO).toCompletableFuture();
        clock.runPendingTasks();

        assertFailed(takeover, "connection lost");
    }

    @Test
    void expiredRequestsCountUntilTheyAreWritten() {
        Payload large = Payload.of(new byte[PeerFrame.MAX_BYTES]);
        connect();
        socket().delaysWrites = true;
        List<CompletableFuture<Payload>> asked = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            asked.add(ask(Service.FIGURES, large));
        }
        pass(SETTINGS.askTimeout());
        asked.forEach(each -> assertFailed(each, "no answer in time"));

        assertFailed(ask(Service.FIGURES, large), "too many pending requests");
        socket().finishWrites();

        assertThat(ask(Service.FIGURES, large)).isNotDone();
    }

    @Test
    void aRequestOfTheEventLoopWaitsBehindItsOtherTasks() {
        connect();

        CompletableFuture<Payload> queued = link.ask(Service.GROUPS, HELLO).toCompletableFuture();

        assertThat(socket().sent).noneMatch(PeerFrame.Request.class::isInstance);
        clock.runPendingTasks();
        answerLastRequest();
        assertThat(queued).isCompleted();
    }
}
