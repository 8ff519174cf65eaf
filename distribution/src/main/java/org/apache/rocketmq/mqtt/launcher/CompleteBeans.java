// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Creates the beans of a gateway, and refuses a bean that lacks a method of the gateway's interfaces. Such a bean was
 * compiled against another release. The JVM would accept the bean, and fail at the first call of the missing method.
 */
@SuppressWarnings("serial")
final class CompleteBeans extends DefaultListableBeanFactory {

    CompleteBeans() {
        setAllowBeanDefinitionOverriding(true); // beans of the user replace ours
    }

    /** Sees the bean after all post-processors, with which an extension may have wrapped it. */
    @Override
    protected Object initializeBean(String name, Object created, @Nullable RootBeanDefinition definition) {
        Object bean = super.initializeBean(name, created, definition);
        faultOf(bean.getClass(), "bean " + name).ifPresent(fault -> {
            throw new ConfigurationException(fault);
        });
        return bean;
    }

    /** Says which methods a class lacks, and which beans it would replace: each has the name of its interface. Empty if it lacks none. */
    static Optional<String> faultOf(Class<?> type) {
        String beans = portsOf(type)
                .map(port -> StringUtils.uncapitalize(port.getSimpleName()))
                .sorted()
                .collect(Collectors.joining(", "));
        return faultOf(type, "bean " + beans);
    }

    private static Stream<Class<?>> portsOf(Class<?> type) {
        return ClassUtils.getAllInterfacesForClassAsSet(type).stream()
                .filter(port -> PluginLinks.isOurs(port.getName()));
    }

    private static Optional<String> faultOf(Class<?> type, String role) {
        if (Modifier.isAbstract(type.getModifiers())) {
            return Optional.empty();
        }
        List<String> lacking = portsOf(type)
                .flatMap(port -> Stream.of(port.getMethods()))
                .filter(method -> Modifier.isAbstract(method.getModifiers()) && !implementsMethod(type, method))
                .map(method -> method.getDeclaringClass().getSimpleName() + "." + method.getName())
                .distinct()
                .sorted()
                .toList();
        return lacking.isEmpty()
                ? Optional.empty()
                : Optional.of(role + ": class " + type.getName() + " was compiled against another release, and lacks "
                        + String.join(", ", lacking)
                        + " (expected: all methods of the interface; remove the class, or add them and compile it against"
                        + " this release; see docs/start/installation.md)");
    }

    private static boolean implementsMethod(Class<?> type, Method method) {
        return Stream.of(type.getMethods())
                .anyMatch(own -> !Modifier.isAbstract(own.getModifiers())
                        && own.getName().equals(method.getName())
                        && own.getReturnType() == method.getReturnType()
                        && List.of(own.getParameterTypes()).equals(List.of(method.getParameterTypes())));
    }
}
