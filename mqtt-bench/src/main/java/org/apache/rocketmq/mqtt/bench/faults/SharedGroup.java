// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.LoadClients;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;

/**
 * The members of one group with a shared subscription. They connect and leave, and new client ids replace some of them.
 * The first one leaves only when all do. Acts on the thread of the run until that ends.
 */
final class SharedGroup {
    /**
     * What a group promises.
     *
     * @param filter of its topics
     * @param qos of its subscriptions; messages are published at this one or a higher one
     * @param ordered whether it keeps the order of each topic
     */
    record Kind(String name, String filter, int qos, boolean ordered) {
        String subscription() {
            return (ordered ? "$oshare/" : "$share/") + name + "/" + filter;
        }
    }

    /** A time in which all members were away. */
    private record Absence(long from, long to) {}

    final Kind kind;
    final SharedGroupChecker checker;
    private final Scene scene;
    private final LoadClients clients;
    private final Versions versions;

    /** Also those that never come back. */
    private final List<SharedMember> all = new CopyOnWriteArrayList<>();

    private final List<SharedMember> current = new CopyOnWriteArrayList<>();
    private final List<Absence> absences = new CopyOnWriteArrayList<>();

    SharedGroup(Scene scene, LoadClients clients, Kind kind, SharedGroupChecker checker, Versions versions) {
        this.scene = scene;
        this.clients = clients;
        this.kind = kind;
        this.checker = checker;
        this.versions = versions;
    }

    void start(int members) {
        for (int place = 0; place < members; place++) {
            current.add(newMember(place == 0));
            join(place);
        }
        scene.later(scene.between(10_000, 20_000), this::leaveTogether);
    }

    /** At QoS 2, messages stay with the session of a member, so that only persistent ones lose none [MQTT5-4.8.2-5]. */
    private SharedMember newMember(boolean persistent) {
        boolean clean = !persistent && kind.qos == 1 && scene.between(0, 1) == 0;
        String clientId = clients.clientId("shared-" + kind.name + "-" + all.size());
        Connect connect = scene.gateways.connect(clientId, Scene.KEEP_ALIVE_SECONDS, clean);
        SharedMember member = new SharedMember(scene, kind, checker, connect, versions.next(connect, !clean));
        all.add(member);
        return member;
    }

    private void join(int place) {
        long away = absences.isEmpty() ? 0 : absences.get(absences.size() - 1).to - System.nanoTime();
        if (away > 0) {
            scene.later(TimeUnit.NANOSECONDS.toMillis(away) + 1, () -> join(place));
            return;
        }
        current.get(place).connect();
        if (place > 0) {
            scene.later(scene.between(2_000, 10_000), () -> leave(place));
        }
    }

    private void leave(int place) {
        leave(current.get(place));
        if (scene.between(0, 2) == 0) {
            current.set(place, newMember(false));
        }
        scene.later(scene.between(200, 4_000), () -> join(place));
    }

    private void leave(SharedMember member) {
        var _ = member.leave(scene.between(0, 1) == 0);
    }

    /** For some seconds. The group keeps its messages for the next member, which may have a new client id. */
    private void leaveTogether() {
        long now = System.nanoTime();
        absences.add(new Absence(now, now + TimeUnit.MILLISECONDS.toNanos(scene.between(3_000, 6_000))));
        current.forEach(this::leave);
        if (scene.between(0, 1) == 0) {
            current.set(0, newMember(true));
        }
        join(0);
        scene.later(scene.between(25_000, 50_000), this::leaveTogether);
    }

    /** Whether all members were away at any time from one moment to the other. */
    boolean wasAbandoned(long from, long to) {
        return absences.stream().anyMatch(one -> one.from - to <= 0 && one.to - from >= 0);
    }

    boolean isReady() {
        return !current.isEmpty() && current.get(0).isSubscribed();
    }

    boolean isRefused() {
        return current.stream().anyMatch(SharedMember::isRefused);
    }

    /**
     * Lets the group finish its messages when the thread of the run has ended: at QoS 1 a single new member gets all of
     * them, at QoS 2 each client id those of its session.
     */
    void finish() {
        if (kind.qos == 2) {
            all.forEach(SharedMember::connect);
        } else {
            leaveAll();
            newMember(false).connect();
        }
    }

    void leaveAll() {
        all.stream().map(member -> member.leave(true)).toList().forEach(CompletableFuture::join);
    }

    List<String> sessionFaults() {
        return all.stream().flatMap(member -> member.faults().stream()).toList();
    }
}
