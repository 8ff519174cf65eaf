// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Link;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Node;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Role;
import org.apache.rocketmq.mqtt.bench.faults.Programs.Stage;
import org.apache.rocketmq.mqtt.bench.faults.Proxy.Condition;
import org.apache.rocketmq.mqtt.bench.faults.Proxy.Mode;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.common.process.ChildProcess;

/** How each kind of fault is caused and healed. */
record Effects(Cluster cluster) {
    /** A broker looks at its disk for the first time a minute after its start, then every ten seconds. */
    private static final Duration FIRST_DISK_CHECK = Duration.ofMinutes(1);

    /** Of each second, a starved broker runs for this part. */
    private static final double STARVED_SHARE = 0.05;

    interface Step {
        void run() throws IOException;
    }

    /**
     * A fault that can begin at once.
     *
     * @param target the process that it hits, or the links
     * @param last returns when the fault has had its time
     * @param heal returns when the target works again
     */
    record Effect(String target, Step begin, Step last, Step heal) {}

    /**
     * Waits until the cluster is in the state that the fault needs. Checkers excuse nothing in this time.
     *
     * @return none if the fault needs a leading member or an elected master, and there is none
     */
    Optional<Effect> prepare(Fault fault) throws IOException {
        if (fault.kind().isMaintenance()) {
            return Optional.of(ofMaintenance(fault));
        }
        Targets targets = new Targets(cluster);
        if (fault.kind().hitsLinks()) {
            return targets.links(fault.target()).map(links -> ofLinks(fault, links));
        }
        switch (fault.kind()) {
            case FAILOVER -> Wait.until("both replicas are in sync", cluster.rocketmq()::areReplicasInSync);
            case READ_ONLY, FULL_DISK -> awaitRegistered(Node.named(fault.target()));
            case EMPTY_DISK, UPGRADE, GO_BACK -> {
                for (Node member : cluster.layout().nodes(Role.META)) {
                    awaitReady(member);
                }
            }
            default -> {}
        }
        Optional<Node> node = targets.process(fault.target());
        if (node.isPresent() && fault.kind() == Fault.Kind.FULL_DISK) {
            Pacer.parkUntil(cluster.process(node.get()).readyNanos() + FIRST_DISK_CHECK.toNanos());
        }
        return node.map(one -> ofProcess(fault, one));
    }

    private Effect ofMaintenance(Fault fault) {
        Maintenance maintenance = new Maintenance(cluster);
        String name = fault.target();
        List<Node> all = cluster.layout().nodes(Role.GATEWAY);
        if (name.equals(Targets.IN_TURN)) {
            return new Effect(name, () -> {}, () -> maintenance.restartInTurn(all), () -> {});
        }
        if (fault.kind() == Fault.Kind.DRAIN) {
            Node gateway = Node.named(name);
            return new Effect(
                    name,
                    () -> {},
                    then(() -> maintenance.drain(gateway), sleep(fault)),
                    () -> maintenance.resume(gateway));
        }
        List<Node> gateways = name.equals(Targets.TOGETHER) ? all : List.of(Node.named(name));
        return new Effect(
                name,
                () -> {},
                then(() -> maintenance.stop(gateways), sleep(fault)),
                () -> maintenance.start(gateways));
    }

    private Effect ofLinks(Fault fault, List<Link> links) {
        Condition condition = switch (fault.kind()) {
            case CUT -> Condition.of(Mode.CUT);
            case SILENCE -> Condition.of(Mode.SILENT);
            default -> new Condition(Mode.SLOW, fault.delayMillis(), fault.bytesPerSecond());
        };
        return new Effect(
                fault.target(),
                () -> cluster.become(links, condition),
                sleep(fault),
                () -> cluster.become(links, Condition.of(Mode.FORWARD)));
    }

    private Effect ofProcess(Fault fault, Node node) {
        ChildProcess process = cluster.process(node);
        String name = node.toString();
        Step sleep = sleep(fault);
        return switch (fault.kind()) {
            case KILL -> new Effect(name, process::kill, sleep, () -> start(node));
            case STOP -> new Effect(name, process::stop, sleep, () -> start(node));
            case PAUSE -> new Effect(name, process::pause, sleep, process::resume);
            case STARVE -> new Effect(name, () -> {}, () -> starve(process, fault), process::resume);
            case FAILOVER ->
                new Effect(name, process::kill, then(() -> awaitOtherMaster(node), sleep), () -> start(node));
            case READ_ONLY -> new Effect(name, () -> setWritable(node, false), sleep, () -> setWritable(node, true));
            case FULL_DISK ->
                new Effect(
                        name,
                        cluster.disk(node)::fill,
                        then(sleep, () -> awaitRefusal(node, true)),
                        then(cluster.disk(node)::free, () -> awaitRefusal(node, false)));
            case EMPTY_DISK ->
                new Effect(
                        name,
                        then(process::kill, () -> deleteData(cluster.home(node))),
                        sleep,
                        () -> startUntilReady(node));
            case UPGRADE ->
                new Effect(name, then(process::stop, () -> upgrade(node)), sleep, () -> startUntilUsed(node));
            case GO_BACK ->
                new Effect(
                        name,
                        then(process::stop, () -> cluster.install(node, Stage.FORMER)),
                        sleep,
                        () -> startUntilUsed(node));
            case CUT, SILENCE, SLOW, RESTART, DRAIN ->
                throw new IllegalArgumentException(fault + " (expected: a fault of a process)");
        };
    }

    private static Step sleep(Fault fault) {
        return () -> Pacer.sleep(fault.lastsMillis() / 1_000.0);
    }

    private static Step then(Step first, Step second) {
        return () -> {
            first.run();
            second.run();
        };
    }

    private void start(Node node) throws IOException {
        cluster.process(node).start();
    }

    private void startUntilReady(Node node) throws IOException {
        start(node);
        awaitReady(node);
    }

    private void startUntilUsed(Node node) throws IOException {
        startUntilReady(node);
        if (cluster.layout().hasFront()) {
            cluster.awaitLinks();
        }
    }

    private void awaitReady(Node node) throws IOException {
        Wait.until(node + " is ready", () -> {
            cluster.requireReady(node);
            return true;
        });
    }

    private void awaitRegistered(Node broker) throws IOException {
        Wait.until(broker + " is registered", () -> cluster.rocketmq().isRegistered(broker));
    }

    /** Signals take the processor away also on a host with idle cores, where a low priority would change nothing. */
    private static void starve(ChildProcess process, Fault fault) throws IOException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(fault.lastsMillis());
        while (System.nanoTime() - end < 0) {
            process.pause();
            Pacer.sleep(1 - STARVED_SHARE);
            process.resume();
            Pacer.sleep(STARVED_SHARE);
        }
    }

    private void awaitOtherMaster(Node former) throws IOException {
        Wait.until(
                "the controller has replaced " + former,
                () -> !cluster.rocketmq().master().equals(former));
    }

    /** Another fault may have hit the name server. */
    private void setWritable(Node replica, boolean writable) throws IOException {
        Wait.until("the name server answers", () -> {
            cluster.rocketmq().setWritable(Node.named(replica.brokerName()), writable);
            return true;
        });
    }

    private void awaitRefusal(Node broker, boolean refuses) throws IOException {
        Wait.until(
                broker + (refuses ? " refuses messages" : " stores messages"),
                () -> cluster.rocketmq().refusesMessages(broker) == refuses);
    }

    private static void deleteData(Path home) throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve("data"))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private void upgrade(Node node) throws IOException {
        // A front stores nothing, so it needs no compatibleWith.
        boolean keepsWayBack = cluster.stage(node) == Stage.FORMER && node.role() != Role.FRONT;
        cluster.install(node, keepsWayBack ? Stage.COMPATIBLE : Stage.CURRENT);
    }
}
