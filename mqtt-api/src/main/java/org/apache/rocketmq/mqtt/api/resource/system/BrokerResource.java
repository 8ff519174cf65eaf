// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.system;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;

/** Tells all gateways that a broker of RocketMQ was removed for good, so that they do not report it as missing. */
public final class BrokerResource {

    private final Predicate<String> forgetHere;
    private final Operation<Name, Done> forget;

    record Name(String name) {}

    record Done(boolean existed) {}

    record ForgottenBroker(String name, List<Unreached> unreached) {}

    /** @param forgetHere false if this gateway does not know the broker; fails if the broker still exists */
    public BrokerResource(Predicate<String> forgetHere, GatewayCalls calls) {
        this.forgetHere = forgetHere;
        forget = calls.defineSync(
                "brokers.forget", Name.class, Done.class, broker -> new Done(forgetHere.test(broker.name())));
    }

    public List<Route> routes() {
        return List.of(Route.delete("/brokers/{name}", Role.OPERATOR, this::forget));
    }

    private CompletionStage<ForgottenBroker> forget(Request request) {
        String name = request.path("name");
        boolean isKnown = Request.parse("broker", name, forgetHere::test, "a broker that was removed");
        return forget.askOthers(new Name(name)).thenApply(answers -> {
            if (!isKnown && answers.answers().stream().noneMatch(Done::existed)) {
                throw ApiException.notFound("broker: " + name + " (expected: one that a gateway has used)");
            }
            return new ForgottenBroker(name, answers.unreached());
        });
    }
}
