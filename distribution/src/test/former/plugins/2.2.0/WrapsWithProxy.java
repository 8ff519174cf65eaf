// SPDX-License-Identifier: Apache-2.0
package plugin;

import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** A dynamic proxy has all methods of the interface that it finds when it runs. */
@Configuration(proxyBeanMethods = false)
public class WrapsWithProxy {

    /** The names of the called methods, with the number of their parameters. */
    public static final Set<String> CALLS = ConcurrentHashMap.newKeySet();

    @Bean
    static BeanPostProcessor wrapper() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return !name.equals("sessionStore")
                        ? bean
                        : Proxy.newProxyInstance(
                                SessionStore.class.getClassLoader(),
                                new Class<?>[] {SessionStore.class},
                                (proxy, method, arguments) -> {
                                    CALLS.add(method.getName() + "/" + method.getParameterCount());
                                    return method.invoke(bean, arguments);
                                });
            }
        };
    }
}
