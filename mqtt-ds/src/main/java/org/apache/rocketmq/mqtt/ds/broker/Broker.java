// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.runtime.AtomicValue;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.health.Outage;
import org.apache.rocketmq.mqtt.ds.broker.health.RefusedRequests;
import org.apache.rocketmq.mqtt.ds.broker.health.Symptoms;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState;
import org.apache.rocketmq.mqtt.ds.broker.log.Downtime;
import org.apache.rocketmq.mqtt.ds.broker.log.LogDoubts;
import org.apache.rocketmq.mqtt.ds.broker.log.LogEndRequest;
import org.apache.rocketmq.mqtt.ds.broker.log.LogStart;
import org.apache.rocketmq.mqtt.ds.broker.log.MasterTerm;
import org.apache.rocketmq.mqtt.ds.broker.log.Restoration;
import org.apache.rocketmq.mqtt.ds.broker.queue.Boundary;
import org.apache.rocketmq.mqtt.ds.broker.queue.BoundaryState;
import org.apache.rocketmq.mqtt.ds.broker.queue.IndexLag;
import org.apache.rocketmq.mqtt.ds.broker.queue.LightQueueUse;
import org.apache.rocketmq.mqtt.ds.broker.topology.BrokerServers;
import org.apache.rocketmq.mqtt.ds.broker.topology.Replica;
import org.apache.rocketmq.mqtt.ds.broker.topology.ReplicaChoice;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueBudget;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One broker of the cluster: a master and its slaves. Exists as long as the data server, even while the broker is down.
 * Any thread can read and update the state, which consists of immutable records.
 *
 * <p>A <em>log position</em> is a commit-log offset that keeps its order when the broker loses part of its log: see
 * {@link CommitLogState}. A <em>mark</em> is a log position that separates known messages from new ones.
 */
public final class Broker {

    /** Greater than all log positions. */
    public static final long NOWHERE = Long.MAX_VALUE;

    /** A controller needs longer to make a master a slave, wait until it is in sync, and elect it again. */
    static final long EPOCH_LEASE_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);
    private static final long REMOVED_AFTER_NANOS = 600_000_000_000L;

    /** A broker answers this many searches in much less time than their time-out. */
    private static final int MAX_OFFSET_SEARCHES = 256;

    /** A busy broker answers this many pulls before they count as overdue. */
    private static final int MAX_QUEUE_PULLS = 64;

    private static final int MAX_SKIP_PULLS = 16;

    final AtomicValue<Outage> outage = new AtomicValue<>(Outage.NONE);
    final AtomicValue<BrokerCapabilities> capabilities = new AtomicValue<>(BrokerCapabilities.UNKNOWN);
    final LogDoubts doubts = new LogDoubts();
    volatile LogEndRequest logEndRequest = LogEndRequest.RUNTIME_INFO;
    final Symptoms symptoms = new Symptoms();
    final IndexLag index = new IndexLag();
    final LightQueueUse lightQueues;
    final ReplicaChoice replicas;
    final RefusedRequests refusals;
    final RefusedRequests refusalsOfSlaves;
    volatile long generationWithoutLoss; // the latest one in which this node misses no known message
    volatile boolean isRocketMq; // it has told its version; the broker in memory has none, and no consume queues
    volatile boolean hidesConfiguration; // it has refused the last request for it
    volatile boolean mayUseDLedger = true; // until its configuration is known
    volatile boolean hasQueuesInRocksDb;
    volatile boolean hasDuplication;
    volatile @Nullable GatewayException denial;
    volatile @Nullable Long unansweredSendNanos; // when the latest send failed that the master may still store
    volatile boolean rebuildsQueues; // as the last QueueRebuildCheck found
    volatile @Nullable OutdatedMaster outdatedMaster;

    final AtomicLong safeEnd = new AtomicLong();

    private final Host host;
    private final String name;
    private final long lastRunMark;
    private final InterruptedSends interruptedSends;
    private final BoundaryState boundaryState = new BoundaryState();
    private final Downtime downtime;
    private final LogStart logStart = new LogStart();
    private final RequestQueue offsetSearches = new RequestQueue(MAX_OFFSET_SEARCHES);
    private final RequestQueue queuePulls = new RequestQueue(MAX_QUEUE_PULLS);
    private final RequestQueue backlogReads = new RequestQueue(MAX_QUEUE_PULLS);
    private final RequestQueue referenceReads = new RequestQueue(MAX_OFFSET_SEARCHES);
    private final RequestQueue skipPulls = new RequestQueue(MAX_SKIP_PULLS);
    private final AtomicValue<CommitLogState> commitLog;
    private final AtomicValue<BrokerServers> servers;
    private final Restoration restoration = new Restoration();
    private volatile boolean changesOrder;
    private volatile boolean hadSlave;
    private volatile boolean hasFlushedLate;
    private volatile boolean isForgotten;
    private volatile long listedGeneration;
    private volatile @Nullable BrokerProgress progress;
    private volatile @Nullable LogEnd logEnd;

    private volatile @Nullable Checked checked;

    private record Checked(MasterTerm term, String address, boolean wasSlave) {}

    /** What the broker answered to the latest request. */
    private record LogEnd(long askedAtNanos, long mark) {}

    /** @param stored the state that this or another gateway stored; null if there is none */
    Broker(Host host, String name, String address, @Nullable CommitLogState stored) {
        this.host = host;

        this.lightQueues = new LightQueueUse(host);
        this.replicas = new ReplicaChoice(host);
        this.refusals = new RefusedRequests(host::nanos);
        this.refusalsOfSlaves = new RefusedRequests(host::nanos);
        this.interruptedSends = new InterruptedSends(host);
        this.downtime = new Downtime(host::nanos);
        this.name = name;
        this.servers = new AtomicValue<>(new BrokerServers(address, true, true, List.of(), host.nanos(), host.nanos()));
        this.commitLog = new AtomicValue<>(stored == null ? CommitLogState.UNKNOWN : stored);
        this.lastRunMark = stored == null ? -1 : stored.mark();
        if (stored != null) {
            doubts.wasAway();
        }
    }

    public Host host() {
        return host;
    }

    public String name() {
        return name;
    }

    /** {@code host:port} of the master; empty if it was never listed. */
    public String address() {
        return servers.get().master();
    }

    void moveTo(String newAddress) {
        servers.update(now -> now.withMaster(newAddress));
        wasAway();
    }

    void listed(Map<Long, String> addresses, boolean masterAnswers) {
        if (!addresses.isEmpty()) {
            isForgotten = false;
        }
        servers.update(now -> now.listed(addresses, masterAnswers, host.nanos()));
        listedGeneration = logGeneration();
        hadSlave |= hasSlave();
    }

    void listFailed() {
        servers.update(now -> now.withoutList(host.nanos()));
    }

    /** Whether the name server lists the master or a slave. */
    public boolean isListed() {
        BrokerServers now = servers.get();
        return now.hasMaster() || !now.slaves().isEmpty();
    }

    /** Whether the master is listed, or answers although the name server does not list it. */
    public boolean hasMaster() {
        return servers.get().hasMaster();
    }

    boolean isMasterListed() {
        return servers.get().isMasterListed();
    }

    /** Does not count the time in which no name server has answered. */
    long nanosSinceListed() {
        return host.nanos() - servers.get().masterListedNanos();
    }

    /** Whether the master is down and expected back. After ten minutes it counts as removed from the cluster. */
    public boolean isMissing() {
        return !hasMaster() && !isForgotten && nanosSinceListed() < REMOVED_AFTER_NANOS;
    }

    /** Whether the master is not expected back. It is not searched, so it gets no messages until it is listed again. */
    public boolean isRemoved() {
        return !hasMaster() && !isMissing();
    }

    /** The master was missing before this gateway started. */
    void missingFor(long nanos) {
        servers.update(now -> new BrokerServers(
                now.master(), now.hasMaster(), false, now.slaves(), host.nanos() - nanos, host.nanos()));
    }

    /** Whether the name server lists a slave. */
    public boolean hasSlave() {
        return !slaves().isEmpty();
    }

    /** Whether one failure could still lose messages before a mark, as far as {@link SafeEnd} has found. */
    public boolean mayLoseBefore(long mark) {
        return mayLoseConfirmed() && mark > safeEnd.get();
    }

    /** Whether one failure can take messages away that the master has confirmed: a failover, or a loss of power. */
    public boolean mayLoseConfirmed() {
        return isRocketMq
                && !showsOnlyCopiedMessages()
                && (hadSlave || hasFlushedLate || !capabilities().indexesAfterFlush());
    }

    /** Despite {@code SYNC_FLUSH}, the broker has confirmed a message that its disk did not have. */
    public void flushedLate() {
        hasFlushedLate = true;
    }

    public Restoration restoration() {
        return restoration;
    }

    /** Whether the name server has listed a slave at any time since this gateway started. */
    public boolean hadSlave() {
        return hadSlave;
    }

    List<Replica> slaves() {
        return servers.get().slaves();
    }

    /** A list from before a log generation can name the former master, whose queues have other offsets. */
    private List<Replica> readableSlaves() {
        return listedGeneration == logGeneration() ? slaves() : List.of();
    }

    /** Does not use a slave that failed until the name server lists it again. */
    void slaveFailed(long id) {
        servers.update(now -> now.withoutSlave(id));
    }

    /** A slave to use while the master is down; null if there is none. */
    @Nullable
    Replica anySlave() {
        List<Replica> slaves = readableSlaves();
        return slaves.isEmpty() ? null : slaves.get(0);
    }

    Replica master() {
        return new Replica(MixAll.MASTER_ID, address());
    }

    /** The master, or a slave while the master is down. A master that only refuses to store can be read. */
    Replica reachable() {
        Replica slave = answers() ? null : anySlave();
        return slave == null ? master() : slave;
    }

    /** Like {@link #reachable}, but avoids slaves that refuse pulls if there is another server. */
    Replica forPulls() {
        if (answers()) {
            return master();
        }
        Replica willing = replicas.willing(readableSlaves());
        return willing != null ? willing : hasMaster() ? master() : reachable();
    }

    /** Whether a controller elects its master. */
    public boolean hasController() {
        return epoch() > 0;
    }

    /** Whether a controller elects its master, and checks of its log are cheap. */
    boolean hasEpochLease() {
        return hasController() && logEndRequest == LogEndRequest.REPLICATION_STATUS;
    }

    /** Whether the master may have been a slave since its last check, and so write at the offsets of lost messages. */
    boolean isEpochOverdue() {
        return hasEpochLease() && logEndSince(host.nanos() - EPOCH_LEASE_MILLIS * 1_000_000) == StartPoint.UNKNOWN;
    }

    /** The number of the master's election; 0 without a controller. */
    public long epoch() {
        return logState().term().epoch();
    }

    /** Whether the broker has lately refused a message that needed a new light queue. */
    public boolean hasReachedQuota() {
        return lightQueues.hasReachedQuota();
    }

    /** Where {@link BrokerCalls#pullLatest} reads now. */
    public ReadSource readSource() {
        Replica server = forPulls();
        return new ReadSource(server.id(), server.address(), logGeneration());
    }

    /** The slave that the broker suggested recently for old messages, or else {@link #forPulls}. */
    Replica suggested() {
        Replica slave = replicas.suggested(servers.get());
        return slave == null ? forPulls() : slave;
    }

    /** Whether no messages are sent to the broker for now if there is another one: see {@link UnavailableBrokers}. */
    boolean isLeftOut() {
        return outage.get().isLeftOut();
    }

    /** Whether the broker is not used, and an operator should look after it. */
    boolean isAway() {
        return isLeftOut() && !isForgotten;
    }

    public boolean isForgotten() {
        return isForgotten;
    }

    /** An operator removed the broker for good, unless the name server lists it again. */
    void forget() {
        isForgotten = true;
    }

    /** Whether messages can be sent to the broker, as far as is known. */
    public boolean takesMessages() {
        return hasMaster()
                && !isLeftOut()
                && !rebuildsQueues
                && !hasOutdatedMaster()
                && denial == null
                && !logState().isExhausted();
    }

    record OutdatedMaster(String address, String how) {}

    /** Whether the listed master has an old epoch or old queue offsets, so that it can be neither read nor written. */
    boolean hasOutdatedMaster() {
        OutdatedMaster outdated = outdatedMaster;
        return outdated != null && outdated.address().equals(address());
    }

    /** Why the broker refuses to tell where its log ends, without which nothing is sent there; null if it tells. */
    public @Nullable GatewayException denial() {
        return denial;
    }

    /** Whether subscribers can read the messages that the broker stores now, as far as is known. */
    public boolean delivers() {
        return capabilities().hasLightQueues()
                && !index.isStalled()
                && !logState().isExhausted();
    }

    /** With RocksDB, the queues get the messages of a write batch one after another, not in the order of the log. */
    public boolean fillsQueuesInOrder() {
        return !hasQueuesInRocksDb;
    }

    /** With RocksDB, a single message in a topic for batches enters the light queues that it names. */
    public boolean fillsQueuesFromBatchTopics() {
        return hasQueuesInRocksDb;
    }

    /** With {@code duplicationEnable}, the master indexes only what a plug-in has confirmed, and does not report how much. */
    public boolean indexesAfterPlugIn() {
        return hasDuplication;
    }

    /** Whether the master needs a file for each light queue. It drops the entries of one that it cannot open. */
    public boolean opensFilesForLightQueues() {
        LightQueueBudget budget = lightQueues.budget();
        return budget != null && budget.isInFiles() && isRocketMq;
    }

    /** For operators; empty unless its light queues are files. */
    public String describeFiles() {
        LightQueueBudget budget = lightQueues.budget();
        return budget == null || budget.fileSetting().isEmpty()
                ? ""
                : ", each light queue is a sparse file of " + budget.fileSetting() + " bytes";
    }

    public LogStart logStart() {
        return logStart;
    }

    public BoundaryState boundaryState() {
        return boundaryState;
    }

    /** Null while none is known. */
    public @Nullable Boundary boundary() {
        return boundaryState.boundary();
    }

    /** Whether the broker remembers each name of a light queue, and has no known boundary. */
    public boolean mayGetBoundary() {
        return keepsLightQueuesInRocksDb() && boundary() == null;
    }

    /** False for the embedded broker, which has an index of its own. */
    public boolean keepsLightQueuesInRocksDb() {
        LightQueueBudget budget = lightQueues.budget();
        return budget != null && budget.keepsNames();
    }

    /** False if the known boundary hides a message from the readers of the light queues that it names. */
    public boolean countsEntriesOf(MessageExt stored) {
        Boundary boundary = boundary();
        return boundary == null
                || boundary.counts(
                        positionOf(stored.getCommitLogOffset()), stored.getProperty(MessageProperties.DISPATCH_LIST));
    }

    /**
     * Readers of light queues keep their offsets while this number stays the same. It changes with the log generation, and is
     * negative with a boundary.
     */
    public long offsetGeneration() {
        return offsetGeneration(logGeneration(), boundary());
    }

    public static long offsetGeneration(long logGeneration, @Nullable Boundary boundary) {
        return boundary == null ? logGeneration : ~logGeneration;
    }

    /** Whether the master answers, as far as is known. It may refuse to store messages. */
    public boolean answers() {
        return hasMaster() && !outage.get().isSilent();
    }

    /** See {@link Downtime}; zero for a broker that has been working. It notices a failure only if it is asked regularly. */
    public Duration restartLeft() {
        if (answers()) {
            return downtime.whileUp();
        }
        return isForgotten ? Duration.ZERO : downtime.whileDown(hasMaster() ? 0 : nanosSinceListed());
    }

    /** Whether the master has refused the latest pull from a light queue, a short time ago. */
    public boolean refusesPulls() {
        return replicas.refuses(master());
    }

    /** Like {@link #refusesPulls}, but also if the master has served other queues since. */
    public boolean refusesSomePulls() {
        return replicas.hasMasterRefusedAny();
    }

    /** What the name server and the broker's own answers show to be wrong. */
    public List<BrokerProblem> problems() {
        return BrokerDiagnosis.of(this, host.nanos());
    }

    public BrokerCapabilities capabilities() {
        return capabilities.get();
    }

    /** Whether the broker stores the messages of one connection in the order in which they were sent. */
    public boolean keepsOrder() {
        // Sends before the first mark wait for it, and then leave in any order.
        return capabilities().sends().keepsOrder() && hasFirstMark() && !isSuspect() && !changesOrder;
    }

    /** The broker stored a message before one that was sent earlier: its configuration changed after its start. */
    public void changedOrder() {
        changesOrder = true;
        LOG.error(
                "broker={} changed the order of messages (expected: sendMessageThreadPoolNums=1 since its start)."
                        + " Messages of one publisher and topic are now sent as to a broker with default settings",
                this);
    }

    /** A message was acknowledged. Some brokers report an earlier end of their log for a short time. */
    public void acknowledgedAt(long position) {
        if (!capabilities().sends().showsLate()) {
            sawMessageAt(position);
        }
    }

    public InterruptedSends interruptedSends() {
        return interruptedSends;
    }

    /** For the searches in all queues, of which thousands start when a fleet of clients returns. */
    public RequestQueue offsetSearches() {
        return offsetSearches;
    }

    /** For the pulls from subscribed queues that the broker should answer at once. */
    public RequestQueue queuePulls() {
        return queuePulls;
    }

    /** For the pulls of entries that are only skipped, so that they delay no others and take little memory. */
    public RequestQueue skipPulls() {
        return skipPulls;
    }

    /** For the messages of clients that are behind, which would all be late if a fleet asked at once. */
    public RequestQueue backlogReads() {
        return backlogReads;
    }

    /** For the messages that references name. Live deliveries need them, so they do not wait behind searches. */
    public RequestQueue referenceReads() {
        return referenceReads;
    }

    /** Whether the broker may have lost messages: it was unreachable since it last reported the end of its log. */
    boolean isSuspect() {
        return doubts.isAny();
    }

    /** Whether the master has changed or lost its connection, and its log is not yet compared with the known one. */
    public boolean mayHaveOtherLog() {
        return doubts.mayHaveOtherMaster();
    }

    /** Whether a message could damage the queues, until the log is checked: see {@link QueueRebuildCheck}. */
    boolean mayRebuildQueues() {
        return rebuildsQueues
                || (doubts.mayHaveOtherMaster() && hasFirstMark() && (hasQueuesInRocksDb || progress == null));
    }

    /** Whether a slave has each message that can be read at the master, as with DLedger. */
    public boolean showsOnlyCopiedMessages() {
        return mayUseDLedger && capabilities().waitsForSlave();
    }

    void wasAway() {
        doubts.wasAway();
    }

    /** What the broker last reported; null if it has not since the gateway started. */
    public @Nullable BrokerProgress progress() {
        return progress;
    }

    /** Only for the owner of the log checks, like {@link #toldLogEnd}. */
    void reported(BrokerProgress now) {
        BrokerProgress before = progress;
        if (before == null || now.askedAtNanos() - before.askedAtNanos() >= 0) {
            progress = now;
        }
        toldLogEnd(now.askedAtNanos());
    }

    /** The broker has told the end of its log, and {@link #mark} is not before it. */
    void toldLogEnd(long askedAtNanos) {
        LogEnd before = logEnd;
        if (before == null || askedAtNanos - before.askedAtNanos > 0) {
            logEnd = new LogEnd(askedAtNanos, mark());
        }
    }

    /** The end of the log, if the broker was asked for it after a time and has answered; otherwise unknown. */
    long logEndSince(long nanos) {
        LogEnd known = logEnd;
        return known != null && known.askedAtNanos - nanos >= 0 ? known.mark : StartPoint.UNKNOWN;
    }

    /** Whether the end of the log is known: from the broker itself, or from the metadata while only slaves are up. */
    public boolean isKnown() {
        return progress != null || (!hasMaster() && isListed() && mark() >= 0);
    }

    /** The state to store in the metadata; null if the broker never reported the end of its commit log. */
    @Nullable
    CommitLogState commitLog() {
        CommitLogState now = commitLog.get();
        return now.firstMark() < 0 ? null : now;
    }

    public CommitLogState logState() {
        return commitLog.get();
    }

    /** Takes over the state that another gateway stored. Returns whether that started a new log generation. */
    boolean adopt(CommitLogState stored) {
        boolean hasOwnKnowledge = progress != null;
        if (mark() >= 0) {
            restoration.begin(logGeneration());
        }
        CommitLogState before =
                commitLog.update(now -> !hasOwnKnowledge && !stored.term().equals(now.term()) && stored.isNewerThan(now)
                        ? stored
                        : now.adopt(stored));
        if (before.mark() < 0 || !before.term().equals(commitLog.get().term())) {
            wasAway();
        }
        if (stored.generation() == before.generation() + 1
                && before.positionOf(stored.starts().get(0)) >= before.mark()) {
            generationWithoutLoss = stored.generation();
        }
        return before.mark() >= 0 && stored.generation() > before.generation();
    }

    /** Starts the log generation of this state. False if it is not a new one. */
    boolean begin(CommitLogState next) {
        restoration.begin(logGeneration());
        CommitLogState before = commitLog.update(now -> next.generation() > now.generation() ? next : now);
        return next.generation() > before.generation();
    }

    /** The log of this master was checked. */
    void enter(MasterTerm term) {
        checked = new Checked(term, address(), false);
        commitLog.update(now -> now.inTerm(term, host.millis()));
    }

    /** The server at this address has answered as a slave. Only for the owner of the log checks. */
    void sawSlaveAt(String address) {
        Checked last = checked;
        if (last != null && last.address.equals(address)) {
            checked = new Checked(last.term, address, true);
        }
    }

    /** Whether the master of the known term has become a slave, or was at another address. */
    boolean wasReplaced() {
        Checked last = checked;
        return last != null
                && last.term.equals(logState().term())
                && (last.wasSlave || !last.address.equals(address()));
    }

    /** Where this gateway has met the master of the known term; null if it has not. */
    @Nullable
    String checkedAddress() {
        Checked last = checked;
        return last != null && last.term.equals(logState().term()) ? last.address : null;
    }

    /** The master reported the end of its log, and has lost no messages of the present generation. */
    void reaches(long commitLogOffset) {
        commitLog.update(now -> now.reaching(commitLogOffset, host.millis()));
    }

    /** The log position after all messages known to be stored; -1 if the broker never reported the end of its log. */
    public long mark() {
        CommitLogState now = commitLog.get();
        return now.firstMark() < 0 ? -1 : now.mark();
    }

    /** The mark when the broker first reported the end of its log: older messages are never new. -1 if unknown. */
    public long firstMark() {
        return commitLog.get().firstMark();
    }

    /** Whether the first mark is known. A message that is sent before would count as an old one. */
    public boolean hasFirstMark() {
        return firstMark() >= 0;
    }

    /** The mark that the last run of the gateway stored; -1 if none. */
    long lastRunMark() {
        return lastRunMark;
    }

    /** Raises the mark, unless the message may be from a master whose log has yet to be compared with the mark. */
    public void sawMessageAt(long position) {
        if (position >= commitLog.get().mark() && !isSuspect()) {
            commitLog.update(now -> now.withMessageAt(position, host.millis()));
        }
    }

    public long positionOf(long commitLogOffset) {
        return commitLog.get().positionOf(commitLogOffset);
    }

    /** The offset in the commit log: the inverse of {@link #positionOf}. */
    public long logOffsetOf(long position) {
        return logState().offsetOf(position);
    }

    /** The generation of a log position that is not {@linkplain #isOfLaterGeneration of a later one}. */
    public long generationOf(long position) {
        return logState().generationOf(position);
    }

    /** The first log position of the present generation. */
    public long startOfGeneration() {
        return logState().firstPosition();
    }

    /** The first log position of the generation that has followed the one of a lost position. */
    public long startOfGenerationAfter(long lost) {
        return logState().firstPositionAfter(lost);
    }

    /** Number of the log generation. After a change, offsets in the consume queues have to be found again. */
    public long logGeneration() {
        return commitLog.get().generation();
    }

    /** The log positions at which the later generations have begun, as far as they are known. */
    public List<Long> startsOfGenerationsAfter(long generation) {
        CommitLogState now = commitLog.get();
        return now.starts().stream()
                .limit(now.generation() - generation)
                .map(now::positionOf)
                .distinct()
                .sorted()
                .toList();
    }

    /** Whether the present log generation began because known messages were gone. */
    public boolean beganGenerationWithLoss() {
        return logGeneration() != generationWithoutLoss;
    }

    /** Whether this node does not know the generation of a log position yet: see {@link CommitLogTracker#adopt}. */
    public boolean isOfLaterGeneration(long position) {
        return logState().isOfLaterGeneration(position);
    }

    /** Whether a log position was computed without knowing that its generation had ended. */
    public boolean isOfEarlierGeneration(long position) {
        CommitLogState now = logState();
        return position >= 0
                && !now.isOfLaterGeneration(position)
                && now.positionOf(now.offsetOf(position)) != position;
    }

    /**
     * An offset in a consume queue, combined with the log generation in which it is valid. It must be below 2^50, which
     * lasts 100 years at 350,000 messages a second in one queue.
     */
    public long counted(long queueOffset) {
        return CommitLogState.combine(logGeneration(), queueOffset);
    }

    /** The queue offset without the generation: the inverse of {@link #counted}. */
    public static long uncounted(long counted) {
        return Math.floorMod(counted, CommitLogState.STEP);
    }

    /**
     * The log position from which on a consume queue has changed since an offset was {@link #counted}: {@link #NOWHERE}
     * if nothing was lost, 0 after very many losses. Throws RETRY if this node does not know the offset's generation yet.
     */
    public long firstChangeSince(long counted) {
        CommitLogState now = commitLog.get();
        long losses = now.generation() - Math.floorDiv(counted, CommitLogState.STEP);
        if (losses < 0) {
            throw new GatewayException(Category.RETRY, this + ": another node knows a later log generation");
        }
        return losses == 0 ? NOWHERE : now.firstChangeIn(losses);
    }

    /** Of the name, so that maps of brokers have the same order in each run. */
    @Override
    @SuppressWarnings("EqualsHashCode") // a cluster has one object for each broker
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public String toString() {
        return name + "@" + address();
    }
}
