// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.api.access.Bans;
import org.apache.rocketmq.mqtt.api.history.History;
import org.apache.rocketmq.mqtt.api.history.Traces;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.ds.DataServer;
import org.apache.rocketmq.mqtt.ds.Gateways;
import org.apache.rocketmq.mqtt.ds.event.EventPublisher;
import org.apache.rocketmq.mqtt.launcher.compat.PluginNodes;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;

/** Lets an extension take and replace beans with the types that they had in a5cdf23, and completes its ports. */
@SuppressWarnings("deprecation")
final class FormerBeans implements BeanFactoryPostProcessor {

    static final List<Retyped<?, ?>> RETYPED = List.of(
            new Retyped<>(
                    "metadata",
                    org.apache.rocketmq.mqtt.meta.Metadata.class,
                    Metadata.class,
                    org.apache.rocketmq.mqtt.meta.Metadata::new,
                    org.apache.rocketmq.mqtt.meta.Metadata::present),
            new Retyped<>(
                    "gateways",
                    DataServer.Gateways.class,
                    Gateways.class,
                    present -> new DataServer.Gateways(present.nodes(), present.peers(), present.duties()),
                    DataServer.Gateways::present));

    /** A bean that exists with two types. The bean of this name has one of them, and a second bean forwards to it. */
    record Retyped<F, P>(
            String name, Class<F> former, Class<P> present, Function<P, F> toFormer, Function<F, P> toPresent) {

        private void addOtherType(ConfigurableListableBeanFactory beans) {
            RootBeanDefinition other = beans.isTypeMatch(name, former)
                    ? new RootBeanDefinition(present, () -> toPresent.apply(beans.getBean(name, former)))
                    : new RootBeanDefinition(former, () -> toFormer.apply(beans.getBean(name, present)));
            other.setDependsOn(name);
            other.setDestroyMethodName(""); // the owner of the first bean closes it
            other.addQualifier(new AutowireCandidateQualifier(Qualifier.class, name));
            ((BeanDefinitionRegistry) beans).registerBeanDefinition(name + "Forwarded", other);
        }
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        RETYPED.forEach(bean -> bean.addOtherType(beans));
        beans.addBeanPostProcessor(new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof Ports ports) {
                    return PluginNodes.complete(
                            ports.isIncomplete() ? completed(ports, name, beans) : ports,
                            beans.getBean(Metadata.class).nodes());
                }
                return bean instanceof Gateways gateways
                        ? PluginNodes.complete(
                                gateways, beans.getBean(Metadata.class).nodes())
                        : bean;
            }
        });
    }

    /** Without this, bans would not apply and events would be missing if an extension of a5cdf23 creates the ports. */
    private static Ports completed(Ports ports, String name, ConfigurableListableBeanFactory beans) {
        ClientEvents events = beans.getBean("clientEvents", ClientEvents.class);
        beans.registerDependentBean("clientEvents", name); // so that it is closed after the MQTT server
        return beans.getBean(GatewayBeans.class)
                .ports(
                        ports.store(),
                        ports.queues(),
                        ports.routes(),
                        ports.sessions(),
                        ports.wills(),
                        ports.retained(),
                        ports.retries(),
                        ports.authenticator(),
                        ports.authorizer(),
                        ports.meters(),
                        ports.peers(),
                        ports.nodes(),
                        ports.pauses(),
                        beans.getBean(Bans.class),
                        beans.getBean(Tenants.class),
                        events,
                        beans.getBean(History.class),
                        Optional.ofNullable(
                                beans.getBeanProvider(EventPublisher.class).getIfAvailable()),
                        beans.getBean(Traces.class));
    }
}
