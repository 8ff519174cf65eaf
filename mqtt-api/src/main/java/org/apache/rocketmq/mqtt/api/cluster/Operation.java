// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.cluster;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.jspecify.annotations.Nullable;

/** Something that each gateway does for its own clients, and that other gateways can ask it to do. Any thread. */
public final class Operation<Q extends Record, A extends Record> {

    private final GatewayCalls calls;
    private final String name;
    final Class<Q> request;
    private final Class<A> answer;
    final Function<Q, CompletionStage<A>> local;

    Operation(
            GatewayCalls calls, String name, Class<Q> request, Class<A> answer, Function<Q, CompletionStage<A>> local) {
        this.calls = calls;
        this.name = name;
        this.request = request;
        this.answer = answer;
        this.local = local;
    }

    /**
     * The answers of several gateways, and those that did not answer.
     *
     * @param hasAllLiving whether only gateways that have left the cluster are unreached
     */
    public record Answers<A>(List<A> answers, List<Unreached> unreached, boolean hasAllLiving) {}

    /** A gateway that did not answer, and the reason. */
    public record Unreached(String gateway, String reason) {}

    private record Result<A>(@Nullable A answer, @Nullable Unreached unreached) {}

    /** Asks one gateway, which may be this one. Fails if it does not answer. */
    public CompletionStage<A> ask(String gateway, Q question) {
        return calls.ask(gateway, this, name, question, answer);
    }

    /** Also names the gateways that have failed recently: what they knew is missing, and they miss a change. */
    public CompletionStage<Answers<A>> askAll(Q question) {
        return askLiving(question).thenApply(this::withFailed);
    }

    private Answers<A> withFailed(Answers<A> answers) {
        Map<String, Unreached> unreached = new TreeMap<>();
        answers.unreached.forEach(each -> unreached.put(each.gateway, each));
        calls.lost().failed().forEach(each -> unreached.put(each.gateway, each));
        return new Answers<>(answers.answers, List.copyOf(unreached.values()), answers.hasAllLiving);
    }

    /** For questions about connected clients: a gateway that has left the cluster has none. */
    public CompletionStage<Answers<A>> askLiving(Q question) {
        return askEach(calls.nodes().living().stream().map(Node::name).toList(), gateway -> question);
    }

    /** Like {@link #askAll}, without this gateway. */
    public CompletionStage<Answers<A>> askOthers(Q question) {
        String self = calls.nodes().self();
        return askEach(
                        calls.nodes().living().stream()
                                .map(Node::name)
                                .filter(name -> !name.equals(self))
                                .toList(),
                        gateway -> question)
                .thenApply(this::withFailed);
    }

    /** Asks several gateways at once, each its own question. Never fails. */
    public CompletionStage<Answers<A>> askEach(Collection<String> gateways, Function<String, Q> question) {
        List<CompletionStage<Result<A>>> results = new ArrayList<>();
        for (String gateway : gateways) {
            results.add(CompletableFuture.completedFuture(gateway)
                    .thenCompose(name -> ask(name, question.apply(name)))
                    .handle((answered, fault) -> fault == null
                            ? new Result<>(answered, null)
                            : new Result<A>(null, new Unreached(gateway, GatewayCalls.reasonOf(fault)))));
        }
        return Stages.results(results).thenApply(all -> {
            List<A> answers = new ArrayList<>();
            List<Unreached> unreached = new ArrayList<>();
            for (Result<A> result : all) {
                if (result.answer != null) {
                    answers.add(result.answer);
                } else if (result.unreached != null) {
                    unreached.add(result.unreached);
                }
            }
            return new Answers<>(answers, unreached, unreached.isEmpty());
        });
    }
}
