// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;

/** @deprecated use {@link SingleNode} */
@Deprecated
public final class LoneNode implements Nodes, Duties {

    private final SingleNode node;

    public LoneNode(String name) {
        node = new SingleNode(name);
    }

    @Override
    public String self() {
        return node.self();
    }

    @Override
    public List<Node> living() {
        return node.living();
    }

    @Override
    public boolean allSupport(Feature feature) {
        return node.allSupport(feature);
    }

    @Override
    public boolean isLeaseSure() {
        return node.isLeaseSure();
    }

    @Override
    public void listen(Runnable changed) {
        node.listen(changed);
    }

    @Override
    public CompletionStage<Void> leave() {
        return node.leave();
    }

    @Override
    public void join(String name, Duty duty) {
        node.join(name, duty);
    }

    @Override
    public void ready() {
        node.ready();
    }
}
