// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Lists the public members of types, and of all types of this project that these members use. Each member has one line. */
final class PublicTypes {

    private static final String OURS = "org.apache.rocketmq.mqtt.";
    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals", "hashCode", "toString");

    private final Set<String> types = new TreeSet<>();
    private final Set<String> members = new TreeSet<>();
    private final Set<String> toImplement = new TreeSet<>();

    /** The members of all added types. */
    Set<String> members() {
        return members;
    }

    /** The abstract methods among them, which classes of users have to implement. */
    Set<String> toImplement() {
        return toImplement;
    }

    PublicTypes add(Type type) {
        if (type instanceof ParameterizedType generic) {
            add(generic.getRawType());
            addAll(generic.getActualTypeArguments());
        } else if (type instanceof WildcardType wildcard) {
            addAll(wildcard.getUpperBounds());
            addAll(wildcard.getLowerBounds());
        } else if (type instanceof GenericArrayType array) {
            add(array.getGenericComponentType());
        } else if (type instanceof Class<?> found) {
            Class<?> plain = found.isArray() ? found.getComponentType() : found;
            if (isOffered(plain) && types.add(plain.getName())) {
                addMembers(plain);
            }
        }
        return this;
    }

    /** Whether this is a type of the project that plug-ins can name. */
    static boolean isOffered(Class<?> type) {
        return type.getName().startsWith(OURS)
                && Modifier.isPublic(type.getModifiers())
                && !type.getName().contains(".internal.");
    }

    private void addAll(Type... more) {
        Arrays.stream(more).forEach(this::add);
    }

    private void addMembers(Class<?> type) {
        // Two results of a bean implement Answer. Its other types are the protocol of the metadata, which no bean
        // shows.
        Arrays.stream(type.getGenericInterfaces())
                .filter(parent -> !parent.getTypeName().equals(OURS + "meta.command.Answer"))
                .forEach(this::add);
        addAll(type.getClasses());
        members.add(name(type) + (type.isInterface() ? " is an interface" : " is a class"));
        for (Type parent : type.getGenericInterfaces()) {
            members.add(name(type) + " is a " + shown(parent));
        }
        for (Constructor<?> constructor : type.getConstructors()) {
            members.add(name(type) + shown(constructor.getGenericParameterTypes()));
            addAll(constructor.getGenericParameterTypes());
        }
        for (Field field : type.getFields()) {
            if (isOffered(field.getDeclaringClass())) {
                members.add(name(type) + "." + field.getName() + ": " + shown(field.getGenericType()));
            }
        }
        for (Method method : type.getMethods()) {
            if (method.getDeclaringClass().getName().startsWith(OURS) && !OF_EVERY_OBJECT.contains(method.getName())) {
                addMethod(type, method);
            }
        }
    }

    private void addMethod(Class<?> type, Method method) {
        String line = name(type) + "." + method.getName() + shown(method.getGenericParameterTypes()) + ": "
                + shown(method.getGenericReturnType());
        members.add(line);
        if (Modifier.isAbstract(method.getModifiers()) && !type.isSealed()) {
            toImplement.add(line);
        }
        addAll(method.getGenericParameterTypes());
        add(method.getGenericReturnType());
    }

    static String name(Class<?> type) {
        return type.getName().substring(OURS.length());
    }

    private static String shown(Type... parameters) {
        return Arrays.stream(parameters).map(PublicTypes::shown).collect(Collectors.joining(", ", "(", ")"));
    }

    /** Without packages, because the types of this project have their own lines. */
    private static String shown(Type type) {
        return type.getTypeName().replaceAll("([a-z]\\w*\\.)+", "");
    }
}
