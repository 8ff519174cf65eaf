// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.launcher.GatewayParts;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.meta.MetaGroup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerGroup;

/** Records from when to when each fault disturbs the cluster. The checks excuse nothing outside these times. */
public final class FaultLog {
    private static final Duration CHECK = Duration.ofMillis(50);

    /** A gateway may still wait for an answer that the fault has delayed. */
    private static final Duration STEP_BACK_DELAY = Duration.ofSeconds(4);

    private final World world;
    private final Cluster cluster;
    private final List<Disturbance> all = new ArrayList<>();
    private final List<Integer> open = new ArrayList<>();
    private final long[] memberFailsUntil = new long[Cluster.MEMBERS];
    private boolean lacksMetadata;
    private boolean lacksSlave;
    private final Set<Integer> steppedBack = new HashSet<>();
    private long ordersGivenUp;
    private final Set<String> announcedBoundaries = new HashSet<>();

    public FaultLog(Cluster cluster) {
        world = cluster.world();
        this.cluster = cluster;
        watchMetadata();
    }

    /** Those that have not ended yet last until now. */
    public List<Disturbance> disturbances() {
        open.forEach(this::extend);
        return List.copyOf(all);
    }

    public boolean isHealed() {
        return open.isEmpty() && failingMembers() == 0;
    }

    void add(Kind kind, int gateway, int other, Duration lasts) {
        add(kind, gateway, other, lasts, () -> true);
    }

    /** @param isHealed is asked after the duration, until it is true */
    void add(Kind kind, int gateway, int other, Duration lasts, BooleanSupplier isHealed) {
        add(new Disturbance(kind, gateway, other, world.nanos(), world.nanos()), lasts, isHealed);
    }

    private void add(Disturbance begun, Duration lasts, BooleanSupplier isHealed) {
        int index = all.size();
        all.add(begun);
        open.add(index);
        endAfter(lasts, index, isHealed);
    }

    private void endAfter(Duration time, int index, BooleanSupplier isHealed) {
        world.after(time, () -> {
            if (isHealed.getAsBoolean()) {
                extend(index);
                open.remove(Integer.valueOf(index));
                world.note("healed: " + all.get(index));
            } else {
                endAfter(CHECK, index, isHealed);
            }
        });
    }

    private void extend(int index) {
        Disturbance known = all.get(index);
        all.set(index, new Disturbance(known.kind(), known.gateway(), known.other(), known.from(), world.nanos()));
    }

    /** The fault of a member counts only while it leads, or while a second member fails too. */
    void addMember(int member, Duration lasts) {
        memberFailsUntil[member] = Math.max(memberFailsUntil[member], world.nanos() + lasts.toNanos());
        checkMetadata();
    }

    /** The link between two nodes carries their gateways' requests and their members' log. */
    void addCutOfNodes(int node, int other, Duration lasts) {
        add(Kind.PEER_CUT, node, other, lasts);
        add(Kind.META_CUT, node, Disturbance.ANY, lasts);
        addMember(node, lasts.plus(CHECK));
    }

    private void watchMetadata() {
        checkMetadata();
        checkBoundaries();
        checkOrder();
        checkSlaves();
        IntStream.range(0, cluster.gatewayCount()).forEach(this::checkStepBack);
        world.after(CHECK, this::watchMetadata);
    }

    private void checkMetadata() {
        if (!lacksMetadata && !hasMetadata()) {
            lacksMetadata = true;
            add(Kind.META_CUT, Disturbance.ANY, Disturbance.ANY, CHECK, () -> {
                lacksMetadata = !hasMetadata();
                return !lacksMetadata;
            });
        }
    }

    private void checkSlaves() {
        BooleanSupplier areListed = () -> cluster.rocketMq().brokers().stream().noneMatch(BrokerGroup::lacksSlave);
        if (!lacksSlave && !areListed.getAsBoolean()) {
            lacksSlave = true;
            add(Kind.SLAVE_AWAY, Disturbance.ANY, Disturbance.ANY, CHECK, () -> {
                lacksSlave = !areListed.getAsBoolean();
                return !lacksSlave;
            });
        }
    }

    /**  Only a fault between this gateway and a broker may cause it. */
    private void checkStepBack(int gateway) {
        BooleanSupplier isBack = () -> cluster.gateway(gateway)
                .server()
                .filter(GatewayParts::hasSteppedBack)
                .isPresent();
        if (!isBack.getAsBoolean() || !steppedBack.add(gateway)) {
            return;
        }
        if (disturbances().stream()
                .noneMatch(each -> each.kind() == Kind.BROKER_FAILED
                        && each.gateway() == gateway
                        && each.to() >= world.nanos() - STEP_BACK_DELAY.toNanos())) {
            world.fail("needless-step-back", cluster.gateway(gateway).machine().name());
        }
        long since = world.nanos() - CHECK.toNanos();

        add(
                new Disturbance(Kind.STEPPED_BACK, gateway, Disturbance.ANY, since, since),
                CHECK,
                () -> !isBack.getAsBoolean() && steppedBack.remove(gateway));
    }

    private void checkOrder() {
        long count = cluster.counts().sum("mqtt_order_given_up");
        if (count > ordersGivenUp) {
            ordersGivenUp = count;
            add(
                    Kind.ORDER_GIVEN_UP,
                    Disturbance.ANY,
                    Disturbance.ANY,
                    CHECK,
                    () -> open.stream().noneMatch(each -> all.get(each).kind() == Kind.BROKER_FAILED));
        }
    }

    private void checkBoundaries() {
        List<BrokerGroup> brokers = cluster.rocketMq().brokers();
        for (int i = 0; i < brokers.size(); i++) {
            String bookmark = UseUpNames.bookmarkOf(i);
            if (!brokers.get(i).setup().rocksDb() || valueOf(bookmark) != 0) {
                announcedBoundaries.remove(bookmark);
            } else if (announcedBoundaries.add(bookmark)) {
                add(Kind.BOUNDARY_CHOSEN, Disturbance.ANY, Disturbance.ANY, CHECK, () -> valueOf(bookmark) != 0);
            }
        }
    }

    private long valueOf(String bookmark) {
        Answer found = cluster.metadata().ask(new Query.LoadBookmarks(bookmark));
        return ((Answer.BookmarkValues) found).values().getOrDefault(bookmark, -1L);
    }

    private boolean hasMetadata() {
        return cluster.groups().stream()
                        .map(MetaGroup::leader)
                        .allMatch(leader -> leader.isPresent() && memberFailsUntil[leader.getAsInt()] <= world.nanos())
                && failingMembers() <= cluster.members().size() / 2;
    }

    private long failingMembers() {
        return IntStream.range(0, cluster.members().size())
                .filter(member -> memberFailsUntil[member] > world.nanos()
                        || (cluster.hasNodes()
                                && !cluster.metadata().process(member).isAlive()))
                .count();
    }
}
