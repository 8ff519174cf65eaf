// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.front.Front;
import org.apache.rocketmq.mqtt.launcher.admin.AdminServer;
import org.apache.rocketmq.mqtt.launcher.config.FrontProcessSettings;
import org.apache.rocketmq.mqtt.launcher.meters.PrometheusMeters;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.Listening;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A front, as a process ({@link #main}) or inside another program. It owns its monitoring pages and stores nothing. The
 * start does not wait for a gateway; see {@code /readyz}.
 */
public final class FrontMain implements Launch.Part {
    private static final Logger LOG = LoggerFactory.getLogger(FrontMain.class);
    private static final long CHECK_MILLIS = 250;

    private final FrontProcessSettings settings;
    private final PrometheusMeters meters;
    private final Front front;
    private final FrontReadiness readiness;
    private final List<String> urls;
    private final String name;
    private final AdminServer admin;
    private final ThreadScheduler scheduler;

    private FrontMain(FrontProcessSettings settings, PrometheusMeters meters) {
        Host host = Host.system();
        ConnectSettings clients = settings.front().clients();
        this.settings = settings;
        this.meters = meters;
        this.front = new Front(host, Network.system(), settings.front(), meters);
        this.readiness =
                new FrontReadiness(front::readyGateways, clients.restarts().moveTimeout(), host::nanos);
        try {
            Listening.start(front::start, front::addresses, clients.listeners(), settings.listen());
            this.urls = clients.listeners().stream()
                    .map(each -> Listening.mqttUrl(each, mqttAddress(each.name())))
                    .toList();
            this.admin = Listening.openPages(
                    settings.admin(),
                    settings.listen(),
                    new AdminServer.Pages(meters::scrape, readiness::check, this::status),
                    meters);
        } catch (RuntimeException e) {
            front.close();
            throw e;
        }
        this.name = settings.name().isEmpty()
                ? defaultName(mqttAddress(clients.listeners().get(0).name()))
                : settings.name();
        front.introduce(name, Version.text());
        this.scheduler = host.newScheduler("mqtt-scheduler");
        Scheduler.RepeatingTask _ = scheduler.every(CHECK_MILLIS, readiness::check);
    }

    /** Returns when the front listens. @throws StartException with the reason and the exit code of the process */
    public static FrontMain start(FrontProcessSettings settings) {
        settings.warnings().forEach(LOG::warn);
        PrometheusMeters meters = new PrometheusMeters();
        try {
            return new FrontMain(settings, meters);
        } catch (RuntimeException e) {
            meters.close();
            throw StartException.of(e);
        }
    }

    /** It stays the same after a restart, and tells the fronts of one host apart. */
    private static String defaultName(InetSocketAddress listener) {
        InetAddress bound = listener.getAddress();
        if (!bound.isAnyLocalAddress() && !bound.equals(InetAddress.getLoopbackAddress())) {
            return Listening.text(listener);
        }
        try {
            return InetAddress.getLocalHost().getHostName() + ":" + listener.getPort();
        } catch (UnknownHostException e) {
            // the message begins with the name that has no address
            return String.valueOf(e.getMessage()).split(":", -1)[0] + ":" + listener.getPort();
        }
    }

    private String status() {
        List<String> lines = new ArrayList<>(List.of(
                readiness.check().reason(),
                "name " + name,
                "version " + Version.text(),
                "mqtt " + String.join(" ", urls)));
        lines.addAll(front.status());
        return String.join("\n", lines) + "\n";
    }

    public InetSocketAddress mqttAddress(String listener) {
        return Optional.ofNullable(front.addresses().get(listener)).orElseThrow();
    }

    public InetSocketAddress adminAddress() {
        return admin.address();
    }

    @Override
    public String summary() {
        return "front " + String.join(" ", urls) + ", admin " + settings.admin().scheme() + "://"
                + Listening.text(adminAddress()) + ", gateways "
                + String.join(",", settings.front().gateways());
    }

    @Override
    public List<String> details() {
        List<String> lines = new ArrayList<>(List.of("version " + Version.text()));
        settings.warnings().forEach(warning -> lines.add("WARN " + warning));
        return lines;
    }

    /** Closes the pages first, so that load balancers send the returning clients to other fronts. */
    @Override
    public void close() {
        admin.close();
        scheduler.close();
        front.close();
        meters.close();
    }

    public static void main(String[] args) throws InterruptedException {
        Launch.run(
                "front",
                args,
                folders -> start(FrontProcessSettings.load(folders.configuration, folders.home, System.getenv())));
    }
}
