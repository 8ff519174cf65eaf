// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.common.internal.access.RulesOfClients;
import org.apache.rocketmq.mqtt.common.internal.access.RulesOfClients.Draft;
import org.apache.rocketmq.mqtt.common.internal.access.RulesOfClients.Loss;
import org.apache.rocketmq.mqtt.common.internal.access.RulesOfClients.Preview;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.jspecify.annotations.Nullable;

/** Asks all gateways which of their clients would lose a right by a draft of the stored rules. Any thread. */
public final class RulePreviews {

    /** A comparison can outlast a request between gateways. So the answer comes after this time, and the request is repeated. */
    private static final Duration POLL = Duration.ofMillis(500);

    private static final int MAX_RUNNING = 4;

    private final Supplier<ConnectedClients> local;
    private final GatewayCalls calls;
    private final Executor thread;
    private final Operation<Question, Answer> preview;
    /** By the id of the question. A result stays until its room is needed. Guarded by this. */
    private final Map<String, CompletableFuture<Preview>> comparisons = new HashMap<>();

    /** @param result null while the gateway compares */
    record Answer(String gateway, @Nullable Preview result) {}

    /** @param deflated the text in Base64. Uncompressed, it could be too large for a request between gateways */
    record Question(String id, @Nullable String tenant, String deflated) {
        Draft draft() {
            byte[] text = bytesOf(new InflaterInputStream(
                    new ByteArrayInputStream(Base64.getDecoder().decode(deflated))));
            return new Draft(Scope.of(tenant).tenant(), new String(text, StandardCharsets.UTF_8));
        }
    }

    record RulePreview(
            long connected,
            long unchecked,
            long affected,
            List<Loss> items,
            List<String> warnings,
            List<Unreached> unreached) {}

    public RulePreviews(Supplier<ConnectedClients> local, GatewayCalls calls) {
        this.local = local;
        this.calls = calls;
        thread = calls.host().newPool("mqtt-rule-preview", 1, MAX_RUNNING);
        preview = calls.define("rules.preview", Question.class, Answer.class, this::answer);
    }

    private synchronized CompletionStage<Answer> answer(Question question) {
        if (!(local.get() instanceof RulesOfClients own)) {
            throw new GatewayException(GatewayException.Category.RETRY, "its clients are not known");
        } else if (!comparisons.containsKey(question.id)
                && comparisons.size() >= MAX_RUNNING
                && !comparisons.values().removeIf(CompletableFuture::isDone)) {
            throw new GatewayException(GatewayException.Category.RETRY, "busy with other previews");
        }
        CompletableFuture<Preview> result = comparisons.computeIfAbsent(
                question.id,
                id -> CompletableFuture.supplyAsync(() -> own.preview(question.draft(), thread), thread)
                        .thenCompose(stage -> stage));
        return calls.host()
                .within(POLL, result)
                .handle((done, late) -> new Answer(calls.nodes().self(), result.getNow(null)));
    }

    CompletionStage<RulePreview> of(Scope scope, String text) {
        String id = calls.nodes().self() + "/" + calls.host().nanos();
        String deflated = Base64.getEncoder()
                .encodeToString(bytesOf(
                        new DeflaterInputStream(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)))));
        return collect(
                new Question(id, scope.name(), deflated),
                calls.nodes().living().stream().map(Node::name).toList(),
                new ArrayList<>(),
                new ArrayList<>());
    }

    private CompletionStage<RulePreview> collect(
            Question question, List<String> gateways, List<Preview> parts, List<Unreached> unreached) {
        return preview.askEach(gateways, gateway -> question).thenCompose(all -> {
            unreached.addAll(all.unreached());
            all.answers().stream()
                    .flatMap(each -> Stream.ofNullable(each.result))
                    .forEach(parts::add);
            List<String> busy = all.answers().stream()
                    .filter(each -> each.result == null)
                    .map(Answer::gateway)
                    .toList();
            return busy.isEmpty()
                    ? CompletableFuture.completedStage(sum(parts, unreached))
                    : collect(question, busy, parts, unreached);
        });
    }

    private static RulePreview sum(List<Preview> parts, List<Unreached> unreached) {
        Preview sum = new Preview(
                parts.stream().mapToLong(Preview::connected).sum(),
                parts.stream().mapToLong(Preview::unchecked).sum(),
                parts.stream().mapToLong(Preview::affected).sum(),
                parts.stream().flatMap(each -> each.items().stream()).toList(),
                parts.stream().flatMap(each -> each.warnings().stream()).toList());
        return new RulePreview(
                sum.connected(), sum.unchecked(), sum.affected(), sum.items(), sum.warnings(), unreached);
    }

    private static byte[] bytesOf(InputStream in) {
        try (in) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
