// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.compat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.port.LeaseRenewals;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.ds.Gateways;

/** The nodes of an extension, which cannot know the formats of the cluster. The metadata still tells them. */
public record PluginNodes(Nodes own, Nodes ofMetadata) implements Nodes {

    public static Nodes complete(Nodes nodes, Nodes ofMetadata) {
        return nodes instanceof LeaseRenewals || nodes instanceof PluginNodes
                ? nodes
                : new PluginNodes(nodes, ofMetadata);
    }

    public static Gateways complete(Gateways all, Nodes ofMetadata) {
        return new Gateways(complete(all.nodes(), ofMetadata), all.peers(), all.duties());
    }

    public static Ports complete(Ports all, Nodes ofMetadata) {
        return new Ports(
                all.store(),
                all.queues(),
                all.routes(),
                all.sessions(),
                all.wills(),
                all.retained(),
                all.retries(),
                all.authenticator(),
                all.authorizer(),
                all.meters(),
                all.peers(),
                complete(all.nodes(), ofMetadata),
                all.pauses(),
                all.events(),
                all.tracer());
    }

    @Override
    public boolean allSupport(Feature feature) {
        return own.allSupport(feature) || ofMetadata.allSupport(feature);
    }

    @Override
    public String self() {
        return own.self();
    }

    @Override
    public List<Node> living() {
        return own.living();
    }

    @Override
    public Optional<Node> find(String name) {
        return own.find(name);
    }

    @Override
    public boolean isLeaseSure() {
        return own.isLeaseSure();
    }

    @Override
    public void listen(Runnable changed) {
        own.listen(changed);
    }

    @Override
    public CompletionStage<Void> leave() {
        return own.leave();
    }
}
