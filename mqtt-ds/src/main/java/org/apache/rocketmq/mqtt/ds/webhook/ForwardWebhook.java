// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer.Kind;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.state.Forward.Mode;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.ds.webhook.WebhookClient.Result;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP receiver of a forward. A message that it cannot read is offered once more in a simpler request. Any thread. */
public final class ForwardWebhook implements ForwardTarget {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardWebhook.class);

    /** Shorter than the time for which callers of the API wait. */
    private static final Duration TEST_LIMIT = Duration.ofSeconds(10);

    private static final Set<Integer> UNREAD_BINARY = Set.of(400, 415, 431);

    private final Forward forward;
    private final MessageEvents events;
    private final WebhookClient client;
    private final Host host;
    /** Many receivers cannot read a batch, and the owner of a legacy forward has not asked for batches. */
    private final Substitute singleEvents = new Substitute(Set.of(400, 413, 415, 422));
    /** Google's Functions Framework 5 answers each body of the type text/plain with status 500. */
    private final Substitute textAsBytes = new Substitute(Set.of());

    public ForwardWebhook(Forward forward, Meters meters, Host host) {
        this.forward = forward;
        this.events = new MessageEvents(forward.name(), forward.mode() == Mode.LEGACY);
        this.host = host;
        this.client = new WebhookClient(
                new WebhookSettings(forward.url(), forward.secret(), false, forward.token()),
                new WebhookClient.Purpose(
                        forward.toString(),
                        result -> meters.counter("mqtt_forward_requests", "result", result),
                        "until the forward is saved again",
                        "the token or the secret"),
                host);
    }

    @Override
    public CompletionStage<List<Answer>> send(List<Item> messages, Duration limit) {
        return post(messages, limit).thenApply(result -> List.of(result.answer()));
    }

    private CompletionStage<Result> post(List<Item> items, Duration limit) {
        Item first = items.get(0);
        return switch (forward.mode()) {
            case STRUCTURED -> structured(first, limit);
            case BINARY -> binary(first, limit);
            case BATCHED -> client.send(() -> events.batch(items), limit);
            case LEGACY -> forward.batchSize() == 1 ? structured(first, limit) : legacyBatch(items, limit);
        };
    }

    private CompletionStage<Result> structured(Item item, Duration limit) {
        return client.send(() -> events.structured(item), limit);
    }

    private CompletionStage<Result> asBytes(Item item, Duration limit) {
        return client.send(() -> events.binaryAsBytes(item), limit);
    }

    private CompletionStage<Result> binary(Item item, Duration limit) {
        if (textAsBytes.isNeeded() && EventData.of(item.message()).isPlainText()) {
            return asBytes(item, limit);
        }
        return client.send(() -> events.binary(item), limit).thenCompose(result -> {
            EventData data = EventData.of(item.message());
            if (data.isPlainText() && textAsBytes.offerAfter(result.status())) {
                return offer(textAsBytes, result, () -> asBytes(item, limit), "text/plain, and gets text as bytes");
            }
            if (UNREAD_BINARY.contains(result.status()) && events.hasLargeHeaders(item)) {
                return afterPause(result).thenCompose(over -> structured(item, limit));
            }
            return UNREAD_BINARY.contains(result.status()) && data.isUnusualBody()
                    ? afterPause(result).thenCompose(over -> asBytes(item, limit))
                    : CompletableFuture.completedStage(result);
        });
    }

    private CompletionStage<Result> legacyBatch(List<Item> items, Duration limit) {
        if (singleEvents.isNeeded()) {
            return items.size() == 1
                    ? structured(items.get(0), limit)
                    : CompletableFuture.completedStage(new Result(Answer.refused("it reads no batches"), null));
        }
        return client.send(() -> events.batch(items), limit)
                .thenCompose(result ->
                        (items.size() == 1 || isAccepted(result)) && singleEvents.offerAfter(result.status())
                                ? offer(
                                        singleEvents,
                                        result,
                                        () -> structured(items.get(0), limit),
                                        "batches, and gets single events")
                                : CompletableFuture.completedStage(result));
    }

    /** A receiver that reads only the usual request refuses the substitute, which must not make a dead letter. */
    private CompletionStage<Result> offer(
            Substitute substitute, Result usual, Supplier<CompletionStage<Result>> request, String lesson) {
        return afterPause(usual).thenCompose(over -> request.get()).thenApply(result -> {
            if (isAccepted(result) && substitute.wasAccepted()) {
                LOG.warn("{} cannot read {} (expected: mode structured)", forward, lesson);
            }
            return result.answer().kind() == Kind.REFUSED ? usual : result;
        });
    }

    /** Keeps to the rate that the receiver allows. */
    private CompletionStage<Void> afterPause(Result result) {
        Duration pause = result.answer().pause();
        return pause.isZero() ? CompletableFuture.completedStage(null) : host.delay(pause);
    }

    private static boolean isAccepted(Result result) {
        return result.answer().kind() == Kind.ACCEPTED;
    }

    @Override
    public CompletionStage<Trial> test(Item message) {
        textAsBytes.offerAfterNextError();
        return host.within(TEST_LIMIT.plusSeconds(1), post(List.of(message), TEST_LIMIT))
                .handle((result, late) -> {
                    Reply reply = late == null ? result.reply() : null;
                    if (reply != null) {
                        return new Trial(isAccepted(result), reply.status(), shown(reply.text()));
                    }
                    String silence = "no answer within " + TEST_LIMIT.toSeconds() + " seconds";
                    return new Trial(
                            false, null, late == null ? shown(result.answer().reason()) : silence);
                });
    }

    /** Some receivers repeat the request in their answer. */
    private String shown(String text) {
        String safe = text;
        for (String secret : List.of(forward.token(), forward.secret())) {
            safe = secret.isEmpty() ? safe : withoutCutEnd(safe.replace(secret, "(hidden)"), secret);
        }
        return safe.replace('\t', ' ')
                .lines()
                .map(line -> PlainText.of(line, '\uFFFD'))
                .collect(Collectors.joining("\n"));
    }

    /** The limit for the text can cut a secret in two. */
    private static String withoutCutEnd(String text, String secret) {
        for (int length = secret.length(); length >= 8; length--) {
            if (text.regionMatches(text.length() - length, secret, 0, length)) {
                return text.substring(0, text.length() - length);
            }
        }
        return text;
    }

    @Override
    public void close() {
        client.close();
    }
}
