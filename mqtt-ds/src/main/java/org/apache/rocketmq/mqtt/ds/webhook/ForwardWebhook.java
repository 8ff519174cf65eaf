// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
    private final ArraySupport arrays;
    private final TextSupport plainText = new TextSupport();

    public ForwardWebhook(Forward forward, Meters meters, Host host) {
        this.forward = forward;
        this.events = new MessageEvents(forward.name());
        this.host = host;
        this.arrays = new ArraySupport(forward.toString());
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
        CompletionStage<Result> result = post(messages, limit);
        CompletionStage<Answer> answer = forward.mode() == Mode.BATCHED
                ? result.thenCompose(ofBatch -> answerToBatch(messages, ofBatch, limit))
                : result.thenApply(Result::answer);
        return answer.thenApply(List::of);
    }

    /** The session halves a refused batch, and makes a dead letter of a single message. So that refusal is checked. */
    private CompletionStage<Answer> answerToBatch(List<Item> items, Result result, Duration limit) {
        if (result.answer().kind() != Kind.REFUSED || items.size() > 1) {
            return CompletableFuture.completedStage(arrays.afterBatch(result));
        }
        return afterPause(result)
                .thenCompose(over -> client.send(() -> events.emptyBatch(items.getFirst()), limit))
                .thenApply(ofEmpty -> arrays.afterEmptyBatch(result, ofEmpty));
    }

    private CompletionStage<Result> post(List<Item> items, Duration limit) {
        Item first = items.get(0);
        return switch (forward.mode()) {
            case STRUCTURED -> structured(first, limit);
            case BINARY -> binary(first, limit);
            case BATCHED -> client.send(() -> events.batch(items), limit);
        };
    }

    private CompletionStage<Result> structured(Item item, Duration limit) {
        return client.send(() -> events.structured(item), limit);
    }

    private CompletionStage<Result> asBytes(Item item, Duration limit) {
        return client.send(() -> events.binaryAsBytes(item), limit);
    }

    private CompletionStage<Result> binary(Item item, Duration limit) {
        if (plainText.needsBytes() && EventData.of(item.message()).isPlainText()) {
            return asBytes(item, limit);
        }
        return client.send(() -> events.binary(item), limit).thenCompose(result -> {
            EventData data = EventData.of(item.message());
            if (data.isPlainText() && plainText.offersBytesAfter(result.status())) {
                return offerAsBytes(item, result, limit);
            }
            if (UNREAD_BINARY.contains(result.status()) && events.hasLargeHeaders(item)) {
                return afterPause(result).thenCompose(over -> structured(item, limit));
            }
            return UNREAD_BINARY.contains(result.status()) && data.isUnusualBody()
                    ? afterPause(result).thenCompose(over -> asBytes(item, limit))
                    : CompletableFuture.completedStage(result);
        });
    }

    /** A receiver that reads only text refuses the bytes, which must not make a dead letter. */
    private CompletionStage<Result> offerAsBytes(Item item, Result asText, Duration limit) {
        return afterPause(asText).thenCompose(over -> asBytes(item, limit)).thenApply(result -> {
            if (isAccepted(result) && plainText.acceptedBytes()) {
                LOG.warn("{} cannot read text/plain, and gets text as bytes (expected: mode structured)", forward);
            }
            return result.answer().kind() == Kind.REFUSED ? asText : result;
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
        plainText.offerBytesAfterNextError();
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
