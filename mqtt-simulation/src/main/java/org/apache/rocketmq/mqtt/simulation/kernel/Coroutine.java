// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Owns a real thread for code that blocks. It runs only inside a task of its loop, while the world's thread waits. */
final class Coroutine {
    private static final int STUCK_SECONDS = 20;

    private final World world;
    private final SimLoop loop;
    private final Semaphore resumed = new Semaphore(0);
    private final Semaphore suspended = new Semaphore(0);
    private @Nullable Thread thread;
    private boolean unwinding;

    Coroutine(World world, SimLoop loop) {
        this.world = world;
        this.loop = loop;
    }

    /** Suspends the running coroutine. For a caller outside all events, such as a test, it runs the world. */
    static boolean block(World world, CompletableFuture<?> until, Duration limit) {
        if (until.isDone()) {
            return true;
        }
        Coroutine running = world.runningCoroutine;
        return running == null ? world.runUntil(until::isDone, limit) : running.suspend(until, limit);
    }

    <T> CompletableFuture<T> start(Callable<T> code) {
        CompletableFuture<T> result = new CompletableFuture<>();
        loop.execute(() -> {
            thread = new Thread(() -> run(code, result), loop.toString());
            thread.setDaemon(true);
            thread.start();
            resume();
        });
        return result;
    }

    /** Ends the thread when the world closes. A crash must not do this, because it runs finally blocks. */
    void unwind() {
        unwinding = true;
        resume();
    }

    private <T> void run(Callable<T> code, CompletableFuture<T> result) {
        resumed.acquireUninterruptibly();
        world.log().attach();
        try {
            T value = code.call();
            loop.execute(() -> result.complete(value));
        } catch (Throwable e) {
            if (e instanceof Error && !unwinding) {
                world.fail(Failure.UNCAUGHT, loop.toString(), e);
            }
            loop.execute(() -> result.completeExceptionally(e));
        } finally {
            thread = null;
            suspended.release();
        }
    }

    private boolean suspend(CompletableFuture<?> until, Duration limit) {
        if (!unwinding) {
            Future<?> timeout = loop.schedule(this::resume, TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
            Future<?> _ = until.whenComplete((value, fault) -> {
                if (timeout.cancel(false)) {
                    loop.execute(this::resume);
                }
            });
            suspended.release();
            resumed.acquireUninterruptibly();
        }
        if (unwinding) {
            throw new AssertionError("the world is closed");
        }
        return until.isDone();
    }

    private void resume() {
        Thread own = thread;
        if (own == null) {
            return;
        }
        world.runningCoroutine = this;
        world.passTo(own);
        resumed.release();
        try {
            awaitSuspension(own);
        } finally {
            world.passTo(Thread.currentThread());
            world.runningCoroutine = null;
        }
    }

    private void awaitSuspension(Thread own) {
        int idleSeconds = 0;
        while (!Uninterruptibles.tryAcquireUninterruptibly(suspended, 1, TimeUnit.SECONDS)) {
            idleSeconds = own.getState() == Thread.State.RUNNABLE ? 0 : idleSeconds + 1;
            if (idleSeconds == STUCK_SECONDS) {
                thread = null;
                AssertionError stuck = new AssertionError(loop + " blocks without its Host");
                stuck.setStackTrace(own.getStackTrace());
                throw stuck;
            }
        }
    }
}
