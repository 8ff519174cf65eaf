// SPDX-License-Identifier: Apache-2.0
package plugin;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Its class file does not lead to the narrow store. */
@Configuration(proxyBeanMethods = false)
public class WrapsByName {
    @Bean
    static BeanPostProcessor wrapper() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                try {
                    return name.equals("sessionStore")
                            ? Class.forName("plugin.Narrow$Wrapper").getConstructors()[0].newInstance(bean)
                            : bean;
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException(e);
                }
            }
        };
    }
}
