// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.reports;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessChanges;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.launcher.storage.StorageHealth;
import org.jspecify.annotations.Nullable;

/** Whether a gateway starts, runs or stops. Safe for all threads. */
public final class GatewayState {

    private volatile Set<String> openListeners = Set.of();
    private volatile Urls urls = new Urls(List.of(), List.of());
    private volatile Supplier<String> guard = () -> "connections=0";
    private volatile Supplier<List<String>> groups = List::of;
    private volatile Supplier<List<String>> fronts = List::of;
    private volatile @Nullable Served served;
    private volatile @Nullable String frontAddress;
    private volatile @Nullable AccessChanges accessChanges;
    private volatile boolean started;
    private volatile boolean draining;
    private volatile boolean isStopping;
    private volatile @Nullable String steppedBack;
    private volatile boolean drainsByItself;
    private volatile @Nullable String cutOff;
    private volatile IntSupplier room = () -> 0;
    private volatile LongSupplier staying = () -> 0;

    private record Urls(List<String> mqtt, List<String> amqp) {}

    private record Served(ConnectedClients clients, LocalSubscriptions subscriptions) {}

    /** Clients can connect to these addresses from now on. */
    public void serve(List<String> mqttUrls, List<String> amqpUrls) {
        urls = new Urls(mqttUrls, amqpUrls);
        started = true;
    }

    /** @param names of the listeners that are bound */
    public void opened(Set<String> names) {
        openListeners = Set.copyOf(names);
    }

    boolean isOpen(String listener) {
        return openListeners.contains(listener);
    }

    public boolean isStarting() {
        return !started;
    }

    public void servesFronts(String address) {
        frontAddress = address;
    }

    /** @param status returns a line for each front of the cluster, and for each problem with them */
    public void knowsFronts(Supplier<List<String>> status) {
        fronts = status;
    }

    public List<String> fronts() {
        return fronts.get();
    }

    public Optional<String> frontAddress() {
        return Optional.ofNullable(frontAddress);
    }

    /** The addresses for MQTT, then those for AMQP; empty during the start. */
    public List<String> urls() {
        Urls now = urls;
        return Stream.concat(now.mqtt.stream(), now.amqp.stream()).toList();
    }

    /** Where clients of MQTT connect, for operators. */
    public String mqttText() {
        if (isStarting()) {
            return "not open yet";
        }
        return urls.mqtt.isEmpty() ? "through fronts" : String.join(" ", urls.mqtt);
    }

    public List<String> amqpUrls() {
        return urls.amqp;
    }

    /** @param status returns a line about connections and refused clients */
    public void guardedBy(Supplier<String> status) {
        guard = status;
    }

    /** @param connected the clients of this gateway, from now on */
    public void servesClients(ConnectedClients connected, LocalSubscriptions subscriptions) {
        served = new Served(connected, subscriptions);
    }

    /** @throws GatewayException of category RETRY while the gateway starts */
    public ConnectedClients clients() {
        return served().clients;
    }

    /** Throws as {@link #clients} does. */
    public LocalSubscriptions subscriptions() {
        return served().subscriptions;
    }

    private Served served() {
        Served connected = served;
        if (connected == null) {
            throw new GatewayException(Category.RETRY, "the gateway is starting (expected: try again)");
        }
        return connected;
    }

    /** To be called before the first client connects. */
    public void enforcesWith(AccessChanges changes) {
        accessChanges = changes;
    }

    /** Empty as long as there can be no connections. */
    public Optional<AccessChanges> accessChanges() {
        return Optional.ofNullable(accessChanges);
    }

    /** A line about connections and refused clients. */
    public String guard() {
        return guard.get();
    }

    /** @param status returns a line for each shared subscription that this gateway reads */
    public void servesGroups(Supplier<List<String>> status) {
        groups = status;
    }

    public List<String> groups() {
        return groups.get();
    }

    /** The gateway is about to stop, so clients should use other gateways. */
    public void drain() {
        isStopping = true;
        draining = true;
    }

    public boolean isStopping() {
        return isStopping;
    }

    /** An operator sends the clients of this gateway to others, or ends that. The gateway does not stop. */
    public void drain(boolean isWanted) {
        change(() -> draining = isWanted);
    }

    /** Notes why the gateway has given up its duties. A null reason ends that. */
    public void stepBack(@Nullable String reason) {
        steppedBack = reason;
    }

    /** Like a drain, but apart from that of an operator: neither ends the other. */
    public void drainByItself(boolean isWanted) {
        change(() -> drainsByItself = isWanted);
    }

    public boolean drainsByItself() {
        return drainsByItself;
    }

    /** Like {@link #drainByItself}, for a gateway that has lost its lease. Ignored during the start, when it has no clients. */
    public void cutOff(@Nullable String reason) {
        if (served != null) {
            change(() -> cutOff = reason);
        }
    }

    /** Why the gateway knows that the metadata is not to blame for its silence; empty if it does not. */
    public Optional<String> cutOff() {
        return Optional.ofNullable(cutOff);
    }

    private synchronized void change(Runnable change) {
        ConnectedClients connected = clients();
        boolean hadBegun = sendsClientsAway();
        change.run();
        if (!hadBegun && sendsClientsAway()) {
            connected.drain(this::sendsClientsAway);
        }
    }

    public boolean sendsClientsAway() {
        return draining || drainsByItself || cutOff != null;
    }

    /** Why the gateway has given up its duties; empty if it has not. */
    public Optional<String> steppedBack() {
        return Optional.ofNullable(steppedBack);
    }

    /** What is wrong with the network of this host, by comparison with other gateways. */
    public Optional<String> hostProblem() {
        return cutOff().or(this::steppedBack);
    }

    /** A gateway that has stepped back blames no broker: the others reach more, and report what is wrong there. */
    public List<BrokerProblem> brokerProblems(StorageHealth storage) {
        return steppedBack == null ? storage.problems() : List.of();
    }

    public void countsWith(IntSupplier roomForConnections, LongSupplier stayingClients) {
        room = roomForConnections;
        staying = stayingClients;
    }

    /** The clients that no drain has sent away yet. */
    public long stayingClients() {
        return staying.getAsLong();
    }

    /** For how many further connections it has room. */
    public int room() {
        return room.getAsInt();
    }

    public boolean isDraining() {
        return draining;
    }
}
