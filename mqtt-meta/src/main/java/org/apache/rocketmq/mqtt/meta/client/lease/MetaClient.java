// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the commands of a node to the Raft log, in order. Only one entry is in transit; it contains the commands that
 * arrived during the previous one, up to its {@link EntrySize}, so a busy node shares the cost of an entry. An unanswered entry is repeated
 * unchanged. The state recognizes it by its sequence number and applies it once.
 *
 * <p>Safe for any thread. Owns the thread {@code mqtt-meta-client}, which sends entries and completes stages. When the
 * queue is full, commands fail with category RETRY and are counted.
 */
public final class MetaClient implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MetaClient.class);

    /** The maximum total size of the commands in an entry. A single larger command gets its own entry. */
    static final int ENTRY_BYTES = 1 << 18;

    /** The maximum size of a command. Members of all releases take log entries of 8 MB. */
    static final int COMMAND_BYTES = 7 << 20;

    /** The maximum number and total size of waiting commands. */
    static final int QUEUE_COMMANDS = 100_000;

    static final long QUEUE_BYTES = 32L << 20;

    /**
     * The separate limit for large messages, so that a few of them cannot keep clients from connecting. It is above the
     * limit at which the gateway slows their publishers.
     */
    private static final long QUEUE_BYTES_OF_MESSAGES = Runtime.getRuntime().maxMemory() / 2;

    /** The time after which a command fails with an unknown result. */
    public static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final long EXPIRY_CHECK_MILLIS = 500;
    private static final long RETRY_MILLIS = 100;
    private static final long FATAL_RETRY_MILLIS = 10_000;

    private final Host host;
    private final Transport transport;
    private final String sender;
    private final Duration patience;
    private final Consumer<Throwable> failure;
    private final Scheduler scheduler;
    private final Scheduler.RepeatingTask expiryCheck;
    private final ExecutorService thread;
    private final LogThrottle warnings;
    private final Counter entries;
    private final Counter refused;
    private final Counter retries;
    private final Meters.Timer latency;
    private final Map<Class<?>, Counter> counters = new HashMap<>(); // not changed after the constructor

    // guarded by queue
    private final ArrayDeque<PendingCommand> queue = new ArrayDeque<>();
    private long queuedBytes;
    private long queuedMessageBytes;
    private boolean isSending;
    private boolean closed;

    // used by the thread mqtt-meta-client only
    private List<PendingCommand> batch = List.of();
    private final EntrySize entrySize = new EntrySize();
    private long sentAt;
    private long sequence;
    private long lateSinceWarning;

    /**
     * @param sender unique name of this client, never used before
     * @param failure receives answers that this process cannot decode, after which it must stop
     */
    public MetaClient(
            Transport transport,
            String sender,
            Duration patience,
            Consumer<Throwable> failure,
            Meters meters,
            Scheduler scheduler,
            Host host) {
        this.host = host;
        this.thread = host.newPool("mqtt-meta-client", 1, Integer.MAX_VALUE);
        this.warnings = LogThrottle.everyTenSeconds(host::nanos);
        this.transport = transport;
        this.sender = sender;
        this.patience = patience;
        this.failure = failure;
        this.scheduler = scheduler;
        this.entries = meters.counter("mqtt_meta_entries");
        this.retries = meters.counter("mqtt_meta_entry_retries");
        this.refused = meters.discard("meta_queue_full");
        this.latency = meters.timer("mqtt_meta_latency");
        count(meters, "mqtt_meta_commands", Command.class);
        count(meters, "mqtt_meta_queries", Query.class);
        this.expiryCheck = scheduler.every(EXPIRY_CHECK_MILLIS, () -> onThread(this::expire));
    }

    private void count(Meters meters, String name, Class<?> family) {
        for (Class<?> kind : family.getPermittedSubclasses()) {
            counters.put(kind, meters.counter(name, "kind", kind.getSimpleName()));
        }
    }

    private void count(Class<?> kind) {
        Objects.requireNonNull(counters.get(kind)).increment();
    }

    /** Returns the result; fails with category RETRY if it is unknown, FATAL if the command is too large. */
    public CompletionStage<Outcome> send(Command command) {
        return send(command, () -> true);
    }

    /** @param isWanted asked before the command enters an entry; if not, it fails with RETRY and has no effect */
    public CompletionStage<Outcome> send(Command command, BooleanSupplier isWanted) {
        byte[] encoded;
        try {
            encoded = MetaCodec.COMMAND.encode(command);
        } catch (RuntimeException e) {
            // encode in the caller's thread, so that a failure does not affect other commands
            return CompletableFuture.failedStage(
                    new GatewayException(Category.FATAL, "command cannot be encoded: " + e, e));
        }
        if (encoded.length > COMMAND_BYTES) {
            return CompletableFuture.failedStage(GatewayException.tooLarge(
                    Category.FATAL,
                    "metadata, such as a retained message, of " + encoded.length + " bytes (expected: at most "
                            + COMMAND_BYTES + ")"));
        }
        if (isLargeMessage(command.getClass(), encoded.length)) {
            // the caller holds the payload, and a waiting copy would double its memory
            return send(command.getClass(), () -> MetaCodec.COMMAND.encode(command), encoded.length);
        }
        return send(command.getClass(), () -> encoded, encoded.length, isWanted);
    }

    /**
     * Sends a command that the client's thread gets when it composes the log entry, so that the command can include
     * what arrives until then.
     *
     * @param command returns the encoded command, of at most {@value #COMMAND_BYTES} bytes
     */
    public CompletionStage<Outcome> send(Class<? extends Command> kind, Supplier<byte[]> command, int weight) {
        return send(kind, command, weight, () -> true);
    }

    private CompletionStage<Outcome> send(
            Class<? extends Command> kind, Supplier<byte[]> command, int weight, BooleanSupplier isWanted) {
        PendingCommand pending =
                new PendingCommand(kind, command, weight, isWanted, host.nanos(), new CompletableFuture<>());
        count(kind);
        boolean begins;
        synchronized (queue) {
            boolean isFull = queue.size() >= QUEUE_COMMANDS
                    || (isLargeMessage(kind, weight)
                            ? queuedMessageBytes >= QUEUE_BYTES_OF_MESSAGES
                            : queuedBytes >= QUEUE_BYTES);
            if (closed || (isFull && !pending.isNeverRefused())) {
                refused.increment();
                return CompletableFuture.failedStage(new GatewayException(
                        Category.RETRY,
                        closed
                                ? "closed"
                                : queue.size() + " commands, " + (queuedBytes + queuedMessageBytes)
                                        + " bytes wait for the metadata"));
            }
            if (pending.isOfLease() && !wouldOvertakeLeave(pending)) {
                queue.addFirst(pending); // a high load must not delay the lease of the node
            } else {
                queue.addLast(pending);
            }
            addQueued(pending, weight);
            begins = !isSending;
            isSending = true;
        }
        if (begins) {
            onThread(this::next);
        }
        return pending.outcome();
    }

    /** A node that joins before its last run has left keeps the wills of that run, which the leave passes to other nodes. */
    private boolean wouldOvertakeLeave(PendingCommand pending) {
        return pending.kind() != Command.RenewNode.class
                && queue.stream().anyMatch(each -> each.kind() == Command.LeaveNode.class);
    }

    private static boolean isLargeMessage(Class<? extends Command> kind, int weight) {
        return weight > ENTRY_BYTES && (kind == Command.Retain.class || kind == Command.AddTimed.class);
    }

    private void addQueued(PendingCommand pending, int bytes) {
        if (isLargeMessage(pending.kind(), pending.weight())) {
            queuedMessageBytes += bytes;
        } else {
            queuedBytes += bytes;
        }
    }

    /** Answers a query. The answer includes every change that was acknowledged to any node before. */
    public CompletionStage<Answer> ask(Query query) {
        count(query.getClass());
        return transport.ask(query);
    }

    private void onThread(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed", e);
        }
    }

    /** Sends an entry with the waiting commands. */
    private void next() {
        batch = take();
        if (batch.isEmpty()) {
            return;
        }
        List<byte[]> commands = new ArrayList<>(batch.size());
        batch.forEach(pending -> commands.add(pending.command().get()));
        entries.increment();
        sentAt = host.nanos();
        attempt(MetaCodec.ENCODED_ENTRY.encode(new Entry.Encoded(0, sender, ++sequence, commands)));
    }

    private List<PendingCommand> take() {
        List<PendingCommand> taken = new ArrayList<>();
        List<PendingCommand> unwanted = new ArrayList<>(0);
        int bytes = 0;
        synchronized (queue) {
            PendingCommand first = queue.peek();
            while (first != null
                    && taken.size() < entrySize.commands()
                    && (taken.isEmpty() || bytes + first.weight() <= ENTRY_BYTES)) {
                (first.isWanted().getAsBoolean() ? taken : unwanted).add(queue.remove());
                addQueued(first, -first.weight());
                bytes += first.weight();
                first = queue.peek();
            }
            isSending = !taken.isEmpty();
        }
        fail(unwanted, "given up before it was sent");
        return taken;
    }

    private void attempt(byte[] entry) {
        // The entry must be repeated even if the transport throws.
        CompletionStage<Reply> reply = Stages.invoke(() -> transport.write(entry));
        CompletionStage<Reply> _ = reply.whenComplete((done, fault) -> onThread(() -> answered(entry, done, fault)));
    }

    private void answered(byte[] entry, @Nullable Reply reply, @Nullable Throwable fault) {
        if (reply == null) {
            retries.increment();
            boolean isFatal = fault != null && GatewayException.of(fault).category() == Category.FATAL;
            // the entry took effect, but its results are lost, for example a claim that no session would use
            if (isFatal) {
                LOG.error(
                        "the answer to an entry cannot be decoded, this gateway cannot continue sequence={}",
                        sequence,
                        fault);
                failure.accept(fault);
            }
            logUnanswered(fault);
            scheduler.after(isFatal ? FATAL_RETRY_MILLIS : RETRY_MILLIS, () -> onThread(() -> attempt(entry)));
            return;
        }
        List<PendingCommand> answered = batch;
        entrySize.onAnswer(answered.size(), host.nanos() - sentAt);
        next();
        if (reply.results().size() != answered.size()) {
            LOG.error("{} results for {} commands", reply.results().size(), answered.size());
            fail(answered, "the metadata did not answer every command");
            return;
        }
        long now = host.nanos();
        for (int i = 0; i < answered.size(); i++) {
            PendingCommand pending = answered.get(i);
            latency.recordNanos(now - pending.atNanos());
            pending.outcome().complete(new Outcome(reply.results().get(i), reply.revision()));
        }
    }

    /** Logs a warning at intervals, because the metadata can be unreachable for a long time. */
    private void logUnanswered(@Nullable Throwable fault) {
        if (warnings.isDue(Entry.class)) {
            LOG.warn(
                    "no answer to an entry, it is repeated until there is one sequence={}: {}",
                    sequence,
                    String.valueOf(fault));
        } else {
            LOG.debug("no answer to an entry, retrying sender={} sequence={}", sender, sequence, fault);
        }
    }

    /** Fails commands that waited too long. An entry in transit continues, because later ones build on its number. */
    private void expire() {
        long before = host.nanos() - patience.toNanos();
        List<PendingCommand> late = new ArrayList<>();
        synchronized (queue) {
            queue.removeIf(pending -> pending.isLate(before) && late.add(pending));
            late.forEach(pending -> addQueued(pending, -pending.weight()));
        }
        batch.stream()
                .filter(pending -> pending.isLate(before) && !pending.outcome().isDone())
                .forEach(late::add);
        if (!late.isEmpty()) {
            lateSinceWarning += late.size();
            if (warnings.isDue(Command.class)) {
                LOG.warn("commands not answered in time count={} sender={}", lateSinceWarning, sender);
                lateSinceWarning = 0;
            }
            fail(
                    late,
                    "no answer from the metadata in " + patience.toMillis()
                            + " ms; whether it took place is not known");
        }
    }

    private static void fail(List<PendingCommand> all, String why) {
        all.forEach(pending -> pending.outcome().completeExceptionally(new GatewayException(Category.RETRY, why)));
    }

    /** Fails all unanswered commands with category RETRY. */
    @Override
    public void close() {
        expiryCheck.stop();
        List<PendingCommand> left;
        synchronized (queue) {
            closed = true;
            left = new ArrayList<>(queue);
            queue.clear();
        }
        onThread(() -> {
            fail(batch, "closed; whether it took place is not known");
            fail(left, "closed");
        });
        thread.shutdown();
    }

    /**
     * A command without an answer.
     *
     * @param command the encoded command; called once, for the log entry
     * @param weight size in bytes, which may be estimated
     * @param atNanos when the command was queued
     */
    private record PendingCommand(
            Class<? extends Command> kind,
            Supplier<byte[]> command,
            int weight,
            BooleanSupplier isWanted,
            long atNanos,
            CompletableFuture<Outcome> outcome) {

        private static final Set<Class<? extends Command>> RETRIED_BY_CALLER = Set.of(
                Command.WriteSession.class,
                Command.WriteProgress.class,
                Command.Subscribe.class,
                Command.Retain.class,
                Command.SaveOfDuty.class,
                Command.SaveBookmarksIf.class,
                Command.WriteAccess.class,
                Command.Divide.class,
                Command.AddRoutes.class);

        /**
         * Whether the caller should stop waiting and retry. Claims, duties and leases always wait, because without the
         * caller they would have no owner if they took effect later. Releases also wait, because the caller would not
         * repeat them.
         */
        boolean isLate(long beforeNanos) {
            return RETRIED_BY_CALLER.contains(kind) && atNanos - beforeNanos <= 0;
        }

        /** Whether a full queue accepts the command, because it keeps the lease or lets other nodes continue. */
        boolean isNeverRefused() {
            return isOfLease() || kind == Command.ReleaseDuty.class || kind == Command.LeaveNode.class;
        }

        /** Whether the command keeps the lease of the node. */
        boolean isOfLease() {
            return kind == Command.RenewNode.class || kind == Command.JoinNode.class || kind == Command.JoinGroup.class;
        }
    }
}
