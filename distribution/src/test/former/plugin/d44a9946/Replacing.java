// SPDX-License-Identifier: Apache-2.0
package plugin;

import org.apache.rocketmq.mqtt.api.access.BanCheck;
import org.apache.rocketmq.mqtt.api.access.Bans;
import org.apache.rocketmq.mqtt.api.history.Traces;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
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
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.ds.Gateways;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Takes and replaces the beans whose types are classes. */
@Configuration(proxyBeanMethods = false)
public class Replacing {

    @Bean
    SessionStore sessionStore(Metadata metadata, ThreadScheduler scheduler) {
        scheduler.every(100, () -> Used.PARTS.add("scheduler"));
        return Used.noting("sessionStore", SessionStore.class, metadata.sessions());
    }

    @Bean
    PauseDetector stalls() {
        return new PauseDetector(() -> Used.nanoTime("stalls"));
    }

    @Bean
    Gateways gateways(Nodes nodes, Peers peers, Duties duties) {
        return new Gateways(nodes, peers, Used.noting("gateways", Duties.class, duties));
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
            PauseDetector stalls,
            Bans bans,
            ClientEvents events,
            Traces traces) {
        Authenticator own = Used.noting("ports", Authenticator.class, authenticator);
        return new Ports(
                store, queues, routes, sessions, wills, retained, retries, new BanCheck(bans, own), authorizer, meters,
                peers, nodes, stalls, events, traces);
    }
}
