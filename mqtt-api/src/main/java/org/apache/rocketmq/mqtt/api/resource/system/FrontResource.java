// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.system;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.FrontWatch;
import org.apache.rocketmq.mqtt.api.cluster.Fronts.Front;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;

/** Lists the fronts, and forgets those that are gone for good. */
public record FrontResource(FrontWatch watch) {
    record FrontPage(List<Front> items, List<Unreached> unreached) {}

    record ForgottenFront(String name) {}

    public List<Route> routes() {
        return List.of(
                Route.get(
                        "/fronts",
                        Role.VIEWER,
                        request -> watch.check().thenApply(found -> new FrontPage(found.items(), found.unreached()))),
                Route.delete("/fronts/{name}", Role.OPERATOR, this::forget));
    }

    private CompletionStage<ForgottenFront> forget(Request request) {
        String name = request.path("name");
        return watch.forget(name).thenApply(result -> switch (result) {
            case DONE -> new ForgottenFront(name);
            case NOT_KNOWN -> throw ApiException.notFound("front: " + name + " (expected: a lost one of /fronts)");
            case LINKED -> throw ApiException.conflict("front: " + name + " runs (expected: a lost one)");
        });
    }
}
