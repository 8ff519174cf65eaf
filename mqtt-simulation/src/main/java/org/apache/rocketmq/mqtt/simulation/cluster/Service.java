// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a server running on its machine, as systemd does: it starts a new process when one has ended. Each operation is
 * valid at any time.
 */
public final class Service<T> {
    private static final Duration RESTART_PAUSE = Duration.ofSeconds(1);
    private static final int EXIT_UNREACHABLE = 4;

    private final World world;
    private final Machine machine;
    private final Start<T> start;
    private final Consumer<T> stop;
    private Runnable startOthers = () -> {};
    private Supplier<List<SimProcess>> others = List::of;
    private @Nullable SimProcess process;
    private @Nullable T server; // null unless the process has started and is not stopping

    interface Start<T> {
        /** Blocks until the server listens. */
        T in(SimProcess process) throws InterruptedException;
    }

    Service(World world, Machine machine, Start<T> start, Consumer<T> stop) {
        this.world = world;
        this.machine = machine;
        this.start = start;
        this.stop = stop;
    }

    public Machine machine() {
        return machine;
    }

    /** Empty between two processes. */
    public Optional<SimProcess> process() {
        return Optional.ofNullable(process);
    }

    /** Empty unless the server runs. */
    public Optional<T> server() {
        return Optional.ofNullable(server);
    }

    /** Other parts of the model start and end with this server, as if they were in its process. */
    void shareProcess(Runnable startParts, Supplier<List<SimProcess>> parts) {
        startOthers = startParts;
        others = parts;
    }

    /** Has no effect between two processes. */
    public void forEachPart(Consumer<SimProcess> action) {
        if (process != null) {
            others.get().forEach(action);
            action.accept(process);
        }
    }

    void start() {
        startOthers.run();
        SimProcess starting = machine.newProcess(machine.name());
        process = starting;
        afterwards(starting, starting.runBlocking("main", () -> start.in(starting)), started -> {
            server = started;
            world.note(machine.name() + " has started");
        });
    }

    /** Runs an action inside the process, if the server runs. */
    public void tell(Consumer<T> action) {
        T running = server;
        if (process != null && running != null) {
            process.loop().execute(() -> action.accept(running));
        }
    }

    /** SIGTERM. It has no effect while the server starts or stops. */
    public void stop(Duration down) {
        T running = server;
        if (process != null && running != null) {
            server = null;
            afterwards(
                    process,
                    process.runBlocking("stop", () -> {
                        stop.accept(running);
                        return running;
                    }),
                    stopped -> crash(down));
        }
    }

    /** The process ends, and its kernel closes its connections. */
    public void crash(Duration down) {
        end(SimProcess::crash, down);
    }

    /** The process ends, and the other ends of its connections are not told. */
    public void powerOff(Duration down) {
        end(SimProcess::powerOff, down);
    }

    private void end(Consumer<SimProcess> how, Duration down) {
        if (process != null) {
            forEachPart(how);
            process = null;
            server = null;
            world.after(down, this::start);
        }
    }

    /** Continues outside the process, unless it has ended meanwhile. */
    private void afterwards(SimProcess working, CompletionStage<T> work, Consumer<T> next) {
        CompletionStage<?> _ = work.handle((result, fault) -> world.after(Duration.ZERO, () -> {
            if (!working.isAlive()) {
                return;
            }
            if (fault == null) {
                next.accept(result);
            } else {
                failed(fault);
            }
        }));
    }

    private void failed(Throwable fault) {
        if (fault instanceof StartException e && e.exitStatus() == EXIT_UNREACHABLE) {
            world.note(machine.name() + " cannot start: " + fault.getMessage());
        } else {
            world.fail("start-or-stop", machine.name(), fault);
        }
        crash(RESTART_PAUSE);
    }
}
