// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.history.History;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations.Ids;
import org.apache.rocketmq.mqtt.common.internal.access.RulesOfClients;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;

/** Finds the user and the address of a client. One that the rules deny is often disconnected for it. */
public final class KnownPersons {

    private final ClientOperations clients;
    private final Operation<Question, Login> last;
    private final Operation<Question, Rules> rules;

    record Question(String client) {}

    record Rules(String text) {}

    /** @param epoch of its connection; 0 if none is known */
    record Login(String user, String address, long epoch) {}

    private static final Login UNKNOWN = new Login("", "", 0);

    public KnownPersons(
            ClientOperations clients, Supplier<ConnectedClients> local, History history, GatewayCalls calls) {
        this.clients = clients;
        rules = calls.defineSync(
                "rules.login",
                Question.class,
                Rules.class,
                question -> new Rules(
                        local.get() instanceof RulesOfClients own
                                ? own.rulesOf(new ClientId(question.client)).text()
                                : ""));
        last = calls.defineSync(
                "history.login",
                Question.class,
                Login.class,
                question -> latest(history.events().of(new ClientId(question.client)).stream()
                        .map(KnownPersons::loginOf)));
    }

    private static Login loginOf(ClientEvent event) {
        return event.change() instanceof ClientEvent.Disconnected end
                ? new Login(end.connection().user(), end.connection().address(), event.epoch())
                : UNKNOWN;
    }

    private static Login latest(Stream<Login> logins) {
        return logins.max(Comparator.comparingLong(Login::epoch)).orElse(UNKNOWN);
    }

    /** The rules from the login of the present connection; empty if there are none. */
    CompletionStage<String> rulesOf(ClientId client) {
        return rules.askLiving(new Question(client.value()))
                .thenApply(all -> all.answers().stream()
                        .map(Rules::text)
                        .filter(text -> !text.isEmpty())
                        .findAny()
                        .orElse(""));
    }

    /** The present connection, or the last one that a gateway remembers. Empty texts if there is none. */
    CompletionStage<Login> find(ClientId client) {
        return clients.find
                .askLiving(new Ids(List.of(client.value())))
                .thenCombine(
                        last.askLiving(new Question(client.value())),
                        (connected, ended) -> latest(Stream.concat(
                                connected.answers().stream()
                                        .flatMap(part -> part.connections().stream())
                                        .map(each -> new Login(
                                                Objects.requireNonNullElse(
                                                        each.connection().user(), ""),
                                                each.connection().address(),
                                                each.epoch())),
                                ended.answers().stream())));
    }
}
