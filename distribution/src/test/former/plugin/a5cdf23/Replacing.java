// SPDX-License-Identifier: Apache-2.0
package plugin;

import java.io.IOException;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Stalls;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.net.MqttServer;
import org.apache.rocketmq.mqtt.ds.DataServer;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.Metadata;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Replaces the beans whose types are classes. */
@Configuration(proxyBeanMethods = false)
public class Replacing {

    @Bean(destroyMethod = "close")
    Metadata metadata(Settings settings, Meters meters, ThreadScheduler scheduler)
            throws IOException, InterruptedException {
        MetaSettings own = MetaSettings.alone(settings.metadata().nodeDirectory().resolveSibling("own"))
                .with(settings.metadata().own().terms());
        Metadata metadata = Metadata.embedded(own, "own", meters, scheduler);
        metadata.start(settings.metadata().patience());
        return metadata;
    }

    @Bean
    Stalls stalls() {
        return new Stalls(() -> Used.nanoTime("stalls"));
    }

    @Bean
    DataServer.Gateways gateways(Nodes nodes, Peers peers, Duties duties) {
        if (nodes.self().equals("own")) {
            Used.PARTS.add("metadata");
        }
        return new DataServer.Gateways(nodes, peers, Used.noting("gateways", Duties.class, duties));
    }

    @Bean(destroyMethod = "close")
    DataServer dataServer(
            Settings settings,
            RouteTable routes,
            Bookmarks bookmarks,
            RetainedStore retained,
            DataServer.Gateways gateways,
            ThreadScheduler scheduler,
            Stalls stalls,
            Meters meters) {
        Scheduler own = new Scheduler() {
            @Override
            public void after(long delayMillis, Runnable task) {
                scheduler.after(delayMillis, task);
            }

            @Override
            public Repetition every(long pauseMillis, Runnable task) {
                Used.PARTS.add("scheduler");
                return ((Scheduler) scheduler).every(pauseMillis, task);
            }
        };
        DataServer.Metadata metadata = new DataServer.Metadata(routes, bookmarks, retained, gateways);
        DataServer server = new DataServer(settings.store(), metadata, own, stalls, meters);
        server.start(settings.nameServerTimeout());
        return server;
    }

    @Bean
    Ports ports(
            MessageStore store,
            LightQueues queues,
            RouteTable routes,
            SessionStore sessions,
            WillStore wills,
            RetainedStore retained,
            RetryStore retries,
            Authenticator authenticator,
            Authorizer authorizer,
            Meters meters,
            Peers peers,
            Nodes nodes,
            Stalls stalls) {
        Authenticator own = Used.noting("ports", Authenticator.class, authenticator);
        return new Ports(
                store, queues, routes, sessions, wills, retained, retries, own, authorizer, meters, peers, nodes, stalls);
    }

    @Bean(initMethod = "start", destroyMethod = "close")
    MqttServer mqttServer(Settings settings, Ports ports) {
        return new MqttServer(settings.connect(), ports);
    }
}
