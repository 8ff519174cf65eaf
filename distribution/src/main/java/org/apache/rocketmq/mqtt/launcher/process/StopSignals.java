// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;

/** Runs a task at SIGTERM and SIGINT, before the shutdown hooks. Java starts those all at once, and a broker stops in one. */
public final class StopSignals {
    /** The exit code of a process that a signal has ended is this plus its number. */
    private static final int EXIT_BY_SIGNAL = 128;

    private StopSignals() {}

    /**
     * By reflection, because the compiler's warning about {@code sun.misc.Signal} cannot be suppressed.
     *
     * @throws ReflectiveOperationException if this Java leaves no signals to programs, as with {@code -Xrs}
     */
    public static void beforeHooks(Runnable task) throws ReflectiveOperationException {
        Class<?> signalType = Class.forName("sun.misc.Signal");
        Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
        MethodHandle run =
                MethodHandles.publicLookup().findVirtual(Runnable.class, "run", MethodType.methodType(void.class));
        for (String name : List.of("TERM", "INT")) {
            Object signal = signalType.getConstructor(String.class).newInstance(name);
            int number = (int) signalType.getMethod("getNumber").invoke(signal);
            Runnable stop = () -> exitAfter(task, EXIT_BY_SIGNAL + number);
            Object handler = MethodHandleProxies.asInterfaceInstance(
                    handlerType, MethodHandles.dropArguments(run.bindTo(stop), 0, signalType));
            signalType.getMethod("handle", signalType, handlerType).invoke(null, signal, handler);
        }
    }

    private static void exitAfter(Runnable task, int status) {
        try {
            task.run();
        } finally {
            Runtime.getRuntime().exit(status);
        }
    }
}
