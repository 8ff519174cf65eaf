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
import java.util.stream.Stream;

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
        classesIn(type).filter(PublicTypes::isOffered).forEach(found -> {
            if (types.add(found.getName())) {
                addMembers(found);
            }
        });
        return this;
    }

    /** Adds a type by the name that its lines have. */
    void add(String name) throws ClassNotFoundException {
        add(Class.forName(OURS + name, false, PublicTypes.class.getClassLoader()));
    }

    /** Whether this is a type of the project that plug-ins can name. */
    static boolean isOffered(Class<?> type) {
        Class<?> outer = type.getDeclaringClass();
        return type.getName().startsWith(OURS)
                && Modifier.isPublic(type.getModifiers())
                && !type.getName().contains(".internal.")
                && (outer == null || isOffered(outer));
    }

    private static boolean usesInternalType(Type... signature) {
        return classesIn(signature).anyMatch(type -> type.getName().startsWith(OURS) && !isOffered(type));
    }

    private static Stream<Class<?>> classesIn(Type... signature) {
        return Arrays.stream(signature).flatMap(type -> {
            return switch (type) {
                case ParameterizedType generic ->
                    Stream.concat(classesIn(generic.getRawType()), classesIn(generic.getActualTypeArguments()));
                case WildcardType wildcard ->
                    Stream.concat(classesIn(wildcard.getUpperBounds()), classesIn(wildcard.getLowerBounds()));
                case GenericArrayType array -> classesIn(array.getGenericComponentType());
                case Class<?> found ->
                    found.isArray() ? classesIn(found.getComponentType()) : Stream.<Class<?>>of(found);
                case null, default -> Stream.empty();
            };
        });
    }

    private void addMembers(Class<?> type) {
        Arrays.stream(type.getClasses()).forEach(this::add);
        members.add(name(type) + (type.isInterface() ? " is an interface" : " is a class"));
        Class<?> base = type.getSuperclass();
        if (base != null && base != Object.class && base != Record.class) {
            addMember(name(type) + " extends " + shown(base), base);
        }
        for (Type parent : type.getGenericInterfaces()) {
            String line = name(type) + " is a " + shown(parent);
            if (parent.getTypeName().equals(OURS + "meta.command.Answer")) {
                members.add(line); // its other types are promised only if a method leads to them
            } else {
                addMember(line, parent);
            }
        }
        for (Constructor<?> constructor : type.getConstructors()) {
            Type[] parameters = constructor.getGenericParameterTypes();
            addMember(name(type) + shown(parameters), parameters);
        }
        for (Field field : type.getFields()) {
            if (field.getDeclaringClass().getName().startsWith(OURS) && !usesInternalType(field.getGenericType())) {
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
        Type[] signature = Stream.concat(
                        Stream.of(method.getGenericReturnType()), Stream.of(method.getGenericParameterTypes()))
                .toArray(Type[]::new);
        addMember(line, signature);
        if (Modifier.isAbstract(method.getModifiers()) && !type.isSealed()) {
            toImplement.add(line);
        } else if (method.isDefault() && type.isInterface()) {
            addMember(line + " has a default", signature);
        }
    }

    /** A member that needs an internal type is not promised, because that type can change with each release. */
    private void addMember(String line, Type... signature) {
        if (!usesInternalType(signature)) {
            members.add(line);
        }
        Arrays.stream(signature).forEach(this::add);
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
