// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;

/** Finds in the class files each method that stores a message, hands one out, or opens a session. */
final class MessageCalls {

    /** They have no clients. Every other module is searched, also a new one. */
    private static final Set<String> OTHER_MODULES =
            Set.of("mqtt-ds", "mqtt-meta", "mqtt-embedded", "mqtt-example", "mqtt-bench", "mqtt-simulation");

    /** None of these asks the authorizer, so their callers must. */
    private static final List<String> UNCHECKED = List.of(
            "MessageStore.append",
            "MessageStore.appendOnce",
            "RetainedStore.put",
            "RetainedOrder.newWrite",
            "Redelivery.deliverAgain",
            "Delays.add",
            "PublishStore.store",
            "PublishStore.retainAhead",
            "PublishStore.storeRetained",
            "ServiceSession.publish",
            "Publisher.publish",
            "Publisher.plan",
            "Outlet.send",
            "SessionOutput.write",
            "SessionOutput.writeWhenMoved",
            "SessionOutput.repeat",
            "SessionDelivery.<init>",
            "SessionDelivery.subscribe",
            "SessionDelivery.resume",
            "SessionDelivery.share",
            "SessionDelivery.replay",
            "FrameWriter.deliver",
            "ChannelOutput.deliver",
            "Deliveries.deliver",
            "Deliveries.answerGet",
            "MessageView.of",
            "MessageView.shortened",
            "MessageView.described",
            "Payloads.encode",
            "SessionOwnership.<init>");

    private static final Pattern LAMBDA = Pattern.compile("lambda\\$(.*)\\$\\d+");

    private final Set<String> callers = new TreeSet<>();
    private final Set<String> unseen = new TreeSet<>(UNCHECKED);

    private MessageCalls() {}

    /** As {@code Class.method}. A lambda counts as the method around it. */
    static Set<String> callers() throws IOException {
        MessageCalls found = new MessageCalls();
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            for (Path module : modules.toList()) {
                if (Files.isDirectory(module.resolve("src/main/java"))
                        && !OTHER_MODULES.contains(module.getFileName().toString())) {
                    found.search(module.resolve("target/classes"));
                }
            }
        }
        if (!found.unseen.isEmpty()) {
            throw new IllegalStateException(found.unseen + ": never called (expected: their new names in this class)");
        }
        return found.callers;
    }

    private void search(Path classes) throws IOException {
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).toList()) {
                ClassReader reader = new ClassReader(Files.readAllBytes(file));
                reader.accept(
                        new ClassVisitor(Opcodes.ASM9) {
                            @Override
                            public MethodVisitor visitMethod(
                                    int access, String name, String type, String generic, String[] thrown) {
                                return new Calls(
                                        reader.getClassName(),
                                        LAMBDA.matcher(name).replaceAll("$1"));
                            }
                        },
                        ClassReader.SKIP_DEBUG);
            }
        }
    }

    private static String nameOf(String type, String method) {
        return type.substring(type.lastIndexOf('/') + 1).replaceFirst("\\$.*", "") + '.' + method;
    }

    private final class Calls extends MethodVisitor {
        private final String caller;
        private final String protocol;

        Calls(String type, String method) {
            super(Opcodes.ASM9);
            this.caller = nameOf(type, method);
            this.protocol = type.contains("/amqp/") ? "amqp." : "";
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
            String called = owner.substring(owner.lastIndexOf('/') + 1) + '.' + name;
            if (UNCHECKED.contains(called)) {
                unseen.remove(called);
                if (!UNCHECKED.contains(caller)) {
                    callers.add(protocol + caller);
                }
            }
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String type, Handle factory, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle reference) {
                    visitMethodInsn(0, reference.getOwner(), reference.getName(), reference.getDesc(), false);
                }
            }
        }
    }
}
