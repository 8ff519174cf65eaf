// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Gives each task to one of a few threads at random, so that tasks overtake each other. */
final class SimPool extends AbstractExecutorService {
    private static final int MAX_THREADS = 2;

    private final List<SimLoop> workers;
    private final RandomGenerator random;
    private final long capacity;
    private int waiting;

    SimPool(SimProcess process, String name, int threads, int maxWaiting) {
        this.workers = IntStream.range(0, Math.min(threads, MAX_THREADS))
                .mapToObj(i -> process.newLoop(name + "-" + i))
                .toList();
        this.random = process.random("pool " + name);
        this.capacity = (long) threads + maxWaiting;
    }

    @Override
    public void execute(Runnable task) {
        if (waiting >= capacity) {
            throw new RejectedExecutionException(waiting + " tasks wait");
        }
        workers.get(random.nextInt(workers.size())).execute(() -> {
            waiting--;
            task.run();
        });
        waiting++;
    }

    @Override
    public void shutdown() {
        workers.forEach(ExecutorService::shutdown);
    }

    @Override
    public List<Runnable> shutdownNow() {
        List<Runnable> dropped = new ArrayList<>();
        for (ExecutorService worker : workers) {
            dropped.addAll(worker.shutdownNow());
        }
        return dropped;
    }

    @Override
    public boolean isShutdown() {
        return workers.stream().allMatch(SimLoop::isShutdown);
    }

    @Override
    public boolean isTerminated() {
        return workers.stream().allMatch(SimLoop::isTerminated);
    }

    @Override
    public boolean awaitTermination(long limit, TimeUnit unit) {
        return workers.stream().allMatch(worker -> worker.awaitTermination(limit, unit));
    }
}
