// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls.NoDetails;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.api.report.AccessSource.Certificate;
import org.apache.rocketmq.mqtt.api.report.AccessSource.Listener;
import org.apache.rocketmq.mqtt.api.report.AccessSource.Setting;

/** The configuration of a gateway: its listeners, certificates and settings. Each gateway has its own. */
public final class SetupResource {

    private final GatewayCalls calls;
    private final Operation<NoDetails, Setup> setup;
    private final Operation<NoDetails, SettingPage> settings;

    record Setup(
            String gateway, List<String> authentication, List<Listener> listeners, List<Certificate> certificates) {}

    /** A listener, with what a client needs to know of its gateway. */
    record Endpoint(String gateway, Listener listener, List<String> authentication) {}

    record EndpointPage(List<Endpoint> items, List<Unreached> unreached) {}

    record SettingPage(String gateway, List<Setting> items) {}

    public SetupResource(AccessSource source, GatewayCalls calls) {
        this.calls = calls;
        String self = calls.nodes().self();
        setup = calls.defineSync(
                "setup.listeners",
                NoDetails.class,
                Setup.class,
                question -> new Setup(self, source.authentication(), source.listeners(), source.certificates()));
        settings = calls.defineSync(
                "setup.settings",
                NoDetails.class,
                SettingPage.class,
                question -> new SettingPage(self, source.settings()));
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/listeners", Role.VIEWER, request -> setup.ask(gateway(request, calls), new NoDetails())),
                Route.get("/endpoints", Role.VIEWER, request -> endpoints(request.scope())),
                Route.get("/settings", Role.ADMIN, request -> settings.ask(gateway(request, calls), new NoDetails())));
    }

    /** A tenant learns neither the listeners of other tenants nor the files of certificates. */
    private CompletionStage<EndpointPage> endpoints(Scope scope) {
        return setup.askLiving(new NoDetails())
                .thenApply(answers -> new EndpointPage(
                        answers.answers().stream()
                                .sorted(Comparator.comparing(Setup::gateway))
                                .flatMap(each -> each.listeners.stream()
                                        .filter(listener -> admits(listener, scope))
                                        .map(listener -> new Endpoint(each.gateway, listener, each.authentication)))
                                .toList(),
                        answers.unreached()));
    }

    private static boolean admits(Listener listener, Scope scope) {
        return scope.isCluster()
                || listener.tenant() == null
                || listener.tenant().equals(scope.name());
    }

    /** The gateway that a request names, or this one. */
    static String gateway(Request request, GatewayCalls calls) {
        String name = request.query("gateway");
        if (name != null && calls.nodes().find(name).isEmpty()) {
            throw ApiException.notFound("gateway: " + name + " (expected: a live one of /gateways)");
        }
        return name == null ? calls.nodes().self() : name;
    }
}
