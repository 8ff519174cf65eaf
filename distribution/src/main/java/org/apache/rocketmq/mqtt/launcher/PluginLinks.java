// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.springframework.util.ClassUtils;

/**
 * Finds where a compiled plug-in does not fit this release. The JVM links a class or a call only at its first use, which
 * can be days after the start. So this class reads the class files: that of the plug-in, and all that it leads to in
 * the jars of its folder. It runs none of their code. One thread uses it, for one plug-in.
 */
final class PluginLinks {

    private static final String OURS = "org.apache.rocketmq.mqtt.";
    private static final String ADVICE = " (expected: a jar that is compiled against this release, or uses only the API"
            + " for plug-ins; see docs/start/installation.md)";

    /** A class in a descriptor, a generic signature or an annotation. */
    private static final Pattern NAMED_TYPE = Pattern.compile("L((?:[\\w$]+/)+[\\w$]+)[;<]");

    private final ClassLoader loader;

    /** The URL of the plug-in's jar, and that of the folder with the jar. */
    private final String jar;

    private final String folder;

    private final Set<String> seen = new HashSet<>();
    private final Queue<String> unread = new ArrayDeque<>();
    private final Set<String> missing = new TreeSet<>();
    private final List<String> incomplete = new ArrayList<>();

    private PluginLinks(ClassLoader loader, String jar) {
        this.loader = loader;
        this.jar = jar;
        this.folder = jar.substring(0, jar.lastIndexOf('/', jar.length() - 2) + 1);
    }

    /**
     * Accepts a class that does not exist, because loading it gives the better message.
     *
     * @throws ConfigurationException with the types and members that the gateway lacks, and the methods that the plug-in
     *     lacks
     */
    static void check(String className, ClassLoader loader) {
        String file = fileOf(className);
        String url = String.valueOf(loader.getResource(file));
        if (!url.endsWith(file) || url.startsWith("jrt:")) {
            return;
        }
        PluginLinks links = new PluginLinks(loader, url.substring(0, url.length() - file.length()));
        links.follow(className);
        while (!links.unread.isEmpty()) {
            links.read(links.unread.remove());
        }
        List<String> faults = new ArrayList<>(links.incomplete);
        if (!links.missing.isEmpty()) {
            faults.add("class " + className + ": uses what this release does not have: "
                    + String.join(", ", links.missing) + ADVICE);
        }
        if (!faults.isEmpty()) {
            throw new ConfigurationException(faults);
        }
    }

    /** Explains a link to the gateway that has failed in a class which {@link #check} could not reach. */
    static RuntimeException explained(RuntimeException fault) {
        return Stages.causesOf(fault)
                .filter(cause -> cause instanceof NoClassDefFoundError || cause instanceof IncompatibleClassChangeError)
                .map(cause -> String.valueOf(cause.getMessage()).replace('/', '.'))
                .filter(link -> link.contains(OURS))
                .findFirst()
                .<RuntimeException>map(link ->
                        new ConfigurationException("extension: uses what this release does not have: " + link + ADVICE))
                .orElse(fault);
    }

    static boolean isOurs(String className) {
        return className.startsWith(OURS);
    }

    private static String fileOf(String className) {
        return className.replace('.', '/') + ".class";
    }

    private void follow(String className) {
        if (!seen.add(className)) {
            return;
        }
        URL file = loader.getResource(fileOf(className));
        if (file == null) {
            if (isOurs(className)) { // libraries often name classes that they can do without
                missing.add(className);
            }
        } else if (file.toString().startsWith(isOurs(className) ? jar : folder)) {
            unread.add(className);
        }
    }

    private void read(String className) {
        ClassModel model;
        try (InputStream file = loader.getResourceAsStream(fileOf(className))) {
            model = ClassFile.of().parse(file.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException("class " + className + " cannot be read", e);
        } catch (IllegalArgumentException _) {
            return; // such as a class for a later Java; the JVM says so if the plug-in needs it
        }
        for (PoolEntry entry : model.constantPool()) {
            if (entry instanceof ClassEntry type && type.asSymbol().isClassOrInterface()) {
                follow(nameOf(type));
            } else if (entry instanceof Utf8Entry text) {
                NAMED_TYPE
                        .matcher(text.stringValue())
                        .results()
                        .forEach(type -> follow(type.group(1).replace('/', '.')));
            } else if (entry instanceof MemberRefEntry member && isOurs(nameOf(member.owner()))) {
                checkUse(member, className);
            }
        }
        if (model.interfaces().stream().anyMatch(type -> isOurs(nameOf(type)))) {
            load(className).flatMap(CompleteBeans::faultOf).ifPresent(incomplete::add);
        }
    }

    private static String nameOf(ClassEntry type) {
        return type.asInternalName().replace('/', '.');
    }

    private void checkUse(MemberRefEntry used, String user) {
        String owner = nameOf(used.owner());
        String name = used.name().stringValue();
        String signature = name + used.type().stringValue();
        boolean isNeighbour = ClassUtils.getPackageName(owner).equals(ClassUtils.getPackageName(user));
        load(owner)
                .filter(type ->
                        !String.valueOf(loader.getResource(fileOf(owner))).startsWith(jar))
                .filter(type -> membersOf(type)
                        .filter(member -> signatureOf(member).equals(signature))
                        .noneMatch(member ->
                                isNeighbour || (isOffered(type.getModifiers()) && isOffered(member.getModifiers()))))
                .ifPresent(
                        type -> missing.add(name.equals("<init>") ? "a constructor of " + owner : owner + "." + name));
    }

    private static boolean isOffered(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    /** Empty if the class or one of its supertypes is missing, which {@link #follow} reports. */
    private Optional<Class<?>> load(String className) {
        try {
            return Optional.of(Class.forName(className, false, loader));
        } catch (ClassNotFoundException | NoClassDefFoundError _) {
            return Optional.empty();
        }
    }

    private static Stream<Member> membersOf(Class<?> type) {
        return Stream.concat(Stream.of(type.getDeclaredConstructors()), inheritedBy(type));
    }

    private static Stream<Member> inheritedBy(Class<?> type) {
        Class<?> base = type.isInterface() ? Object.class : type.getSuperclass();
        return Stream.<Stream<? extends Member>>of(
                        Stream.of(type.getDeclaredFields()),
                        Stream.of(type.getDeclaredMethods()),
                        Stream.concat(Stream.<Class<?>>ofNullable(base), Stream.of(type.getInterfaces()))
                                .flatMap(PluginLinks::inheritedBy))
                .flatMap(members -> members);
    }

    /** The name and the descriptor, as in a class file. */
    private static String signatureOf(Member member) {
        return switch (member) {
            case Field field -> field.getName() + field.getType().descriptorString();
            case Method method -> method.getName() + descriptorOf(method.getReturnType(), method.getParameterTypes());
            default -> "<init>" + descriptorOf(void.class, ((Constructor<?>) member).getParameterTypes());
        };
    }

    private static String descriptorOf(Class<?> result, Class<?>[] parameters) {
        return MethodType.methodType(result, parameters).descriptorString();
    }
}
