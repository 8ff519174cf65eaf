// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import org.apache.rocketmq.mqtt.launcher.GatewayParts;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Service;
import org.apache.rocketmq.mqtt.simulation.kernel.World;

/** A fault of the process of a gateway or of the front, or a planned interruption. */
public record ServerFault(Duration at, Target server, How how, Duration lasts) implements Fault {
    /** How late the threads of a saturated host can be. */
    private static final Duration LAG = Duration.ofMillis(300);

    public enum How {
        CRASH("is killed, and is down", Kind.GATEWAY_CRASHED),
        POWER_OFF("loses power", Kind.GATEWAY_CRASHED),
        PAUSE("is suspended", Kind.GATEWAY_PAUSED),
        STARVE("lacks processor time", Kind.GATEWAY_PAUSED),
        STOP("gets SIGTERM, and is down", Kind.GATEWAY_STOPPED),
        /** Only for gateways. */
        DRAIN("is drained", Kind.GATEWAY_STOPPED);

        private final String text;
        private final Kind ofGateway;

        How(String text, Kind ofGateway) {
            this.text = text;
            this.ofGateway = ofGateway;
        }
    }

    @Override
    public void inject(Cluster cluster, FaultLog log) {
        boolean isFront = server.equals(Target.FRONT);
        Service<?> service = isFront ? cluster.front() : cluster.gateway(server.index());
        switch (how) {
            case CRASH -> service.crash(lasts);
            case POWER_OFF -> service.powerOff(lasts);
            case PAUSE -> service.forEachPart(process -> process.pause(lasts));
            case STARVE -> service.forEachPart(process -> process.slowDown(LAG, lasts));
            case STOP -> service.stop(lasts);
            case DRAIN -> drain(cluster.gateway(server.index()), cluster.world());
        }
        if (!isFront && cluster.hasNodes() && how.ofGateway == Kind.GATEWAY_PAUSED) {
            log.addMember(server.index(), lasts);
        }
        if (!isFront && how == How.STOP) {
            log.add(
                    Kind.GATEWAY_ENDED,
                    server.index(),
                    Disturbance.ANY,
                    lasts,
                    () -> service.server().isPresent());
        }
        log.add(
                isFront ? Kind.FRONT_FAILED : how.ofGateway,
                server.gatewayOrAny(),
                Disturbance.ANY,
                lasts,
                () -> isFront ? service.server().isPresent() : cluster.isReady(server.index()));
    }

    private void drain(Service<GatewayParts> service, World world) {
        service.tell(gateway -> gateway.drain(true));
        world.after(lasts, () -> service.tell(gateway -> gateway.drain(false)));
    }

    @Override
    public int gateway() {
        return server.gatewayOrAny();
    }

    @Override
    public Fault lasting(Duration time) {
        return new ServerFault(at, server, how, time);
    }

    @Override
    public String toString() {
        return server + " " + how.text + " for " + Durations.text(lasts);
    }
}
