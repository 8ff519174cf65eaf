// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.meta.command.Answer.ClusterView;
import org.apache.rocketmq.mqtt.meta.command.Answer.StatusCounts;
import org.jspecify.annotations.Nullable;

/** @deprecated use {@link org.apache.rocketmq.mqtt.meta.client.Metadata} */
@Deprecated
public final class Metadata implements AutoCloseable {

    private final org.apache.rocketmq.mqtt.meta.client.Metadata present;

    public Metadata(org.apache.rocketmq.mqtt.meta.client.Metadata present) {
        this.present = present;
    }

    public static Metadata embedded(
            MetaSettings settings, String node, String peerAddress, Meters meters, Scheduler scheduler)
            throws IOException {
        return new Metadata(org.apache.rocketmq.mqtt.meta.client.Metadata.embedded(
                settings, node, peerAddress, meters, Scheduler.ofFormer(scheduler)));
    }

    public static Metadata embedded(MetaSettings settings, String node, Meters meters, Scheduler scheduler)
            throws IOException {
        return embedded(settings, node, "", meters, scheduler);
    }

    public static Metadata remote(
            List<String> members,
            @Nullable TlsFiles tls,
            String node,
            String peerAddress,
            MetaSettings.Terms terms,
            Meters meters,
            Scheduler scheduler) {
        return new Metadata(org.apache.rocketmq.mqtt.meta.client.Metadata.remote(
                members, tls, node, peerAddress, terms.timing(), meters, Scheduler.ofFormer(scheduler)));
    }

    public static Metadata remote(
            List<String> members, String node, MetaSettings.Terms terms, Meters meters, Scheduler scheduler) {
        return remote(members, null, node, "", terms, meters, scheduler);
    }

    public org.apache.rocketmq.mqtt.meta.client.Metadata present() {
        return present;
    }

    public void start(Duration patience) throws IOException, InterruptedException {
        present.start(patience);
    }

    public void onFailure(Consumer<Throwable> listener) {
        present.onFailure(listener);
    }

    public boolean isReady() {
        return present.isReady();
    }

    public String status() {
        return present.status();
    }

    public CompletionStage<StatusCounts> counts() {
        return present.counts();
    }

    public CompletionStage<ClusterView> cluster() {
        return present.cluster();
    }

    public Nodes nodes() {
        return present.nodes();
    }

    public Duties duties() {
        return present.duties();
    }

    public SessionStore sessions() {
        return present.sessions();
    }

    public WillStore wills() {
        return present.wills();
    }

    public RetainedStore retained() {
        return present.retained();
    }

    public Bookmarks bookmarks() {
        return present.bookmarks();
    }

    public RouteTable routes() {
        return present.routes();
    }

    @Override
    public void close() throws IOException {
        present.close();
    }
}
