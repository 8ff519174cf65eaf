// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.common.internal.RulesOfClients;
import org.apache.rocketmq.mqtt.common.internal.RulesOfClients.Draft;
import org.apache.rocketmq.mqtt.common.internal.RulesOfClients.Loss;
import org.apache.rocketmq.mqtt.common.internal.RulesOfClients.Preview;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.jspecify.annotations.Nullable;

/** Asks all gateways which of their clients would lose a right by a draft of the stored rules. Any thread. */
public final class RulePreviews {

    private final Operation<Question, Preview> preview;

    /** @param deflated the text in Base64. Uncompressed, it could be too large for a request between gateways */
    record Question(@Nullable String tenant, String deflated, boolean isFirst) {
        Draft draft() {
            byte[] text = bytesOf(new InflaterInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(deflated))));
            return new Draft(Scope.of(tenant).tenant(), new String(text, StandardCharsets.UTF_8), isFirst);
        }
    }

    record RulePreview(long connected, long unchecked, long affected, List<Loss> items, List<String> warnings, List<Unreached> unreached) {}

    public RulePreviews(Supplier<ConnectedClients> local, GatewayCalls calls) {
        preview = calls.define("rules.preview", Question.class, Preview.class, question -> {
            if (local.get() instanceof RulesOfClients own) {
                return own.preview(question.draft());
            }
            throw new GatewayException(GatewayException.Category.RETRY, "its clients are not known");
        });
    }

    CompletionStage<RulePreview> of(Scope scope, String text, boolean isFirst) {
        byte[] deflated = bytesOf(new DeflaterInputStream(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8))));
        return preview.askLiving(new Question(scope.name(), Base64.getEncoder().encodeToString(deflated), isFirst))
                .thenApply(all -> {
                    Preview sum = sum(all.answers());
                    return new RulePreview(sum.connected(), sum.unchecked(), sum.affected(), sum.items(), sum.warnings(), all.unreached());
                });
    }

    private static Preview sum(List<Preview> parts) {
        return new Preview(
                parts.stream().mapToLong(Preview::connected).sum(),
                parts.stream().mapToLong(Preview::unchecked).sum(),
                parts.stream().mapToLong(Preview::affected).sum(),
                parts.stream().flatMap(each -> each.items().stream()).toList(),
                parts.stream().flatMap(each -> each.warnings().stream()).toList());
    }

    private static byte[] bytesOf(InputStream in) {
        try (in) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
