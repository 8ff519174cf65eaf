// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Parcel;
import org.apache.rocketmq.mqtt.simulation.history.Profile;

/** Draws the steps of three services that publish {@linkplain Parcel parcels} while they change their bindings. */
public final class ParcelLoad {
    private final RandomGenerator random;
    private final List<Profile> services;
    private final List<ClientStep> steps = new ArrayList<>();
    private final Set<Parcel.Part> added = EnumSet.noneOf(Parcel.Part.class);

    public ParcelLoad(RandomGenerator random) {
        this.random = random;
        this.services = Stream.of(ParcelService.NAME + 0, ParcelService.NAME + 1, ParcelService.TRANSACTED)
                .map(name -> Profile.of(name, Profile.Protocol.AMQP, random.nextInt(3), 0))
                .toList();
    }

    /** @param faults when each begins; a binding changes at that time */
    public List<ClientStep> steps(long millis, List<Duration> faults) {
        services.forEach(service -> add(random.nextLong(1_000), new Action.Connect(service)));
        Stream.concat(
                        random.longs(millis / 1_500, 1_000, millis).boxed(),
                        faults.stream().map(fault -> fault.toMillis() - random.nextLong(30)))
                .sorted()
                .forEachOrdered(this::addChange);
        for (Profile service : services.subList(1, 3)) {
            Connection.End how = random.nextBoolean() ? Connection.End.DISCONNECTED : Connection.End.CLOSED;
            add(
                    random.nextLong(1_000, millis),
                    new Action.Leave(service, how, random.nextInt(2_000), random.nextInt(3)));
        }
        return steps;
    }

    private void addChange(long at) {
        List<Parcel.Way> ways = List.of(Parcel.Way.values());
        Parcel.Way way = ways.get(random.nextInt(ways.size()));
        for (Parcel.Part part : way.needs) {
            boolean adds = added.add(part) || part == Parcel.Part.QUEUE || !added.remove(part);
            // A deletion by another service would make the bindings of the exchange fail.
            Profile service = part == Parcel.Part.EXCHANGE ? services.get(0) : service();
            add(at + random.nextLong(10), new Action.Rebind(service, part, adds));
        }
        for (int i = 0; i < 16; i++) {
            Profile service = service();
            boolean commits = !service.name().equals(ParcelService.TRANSACTED) || random.nextInt(3) > 0;
            add(
                    at + random.nextLong(-5, i < 14 ? 50 : 700),
                    new Action.PublishParcels(service, way, random.nextInt(1, 4), commits));
        }
    }

    private Profile service() {
        return services.get(random.nextInt(services.size()));
    }

    private void add(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(Math.max(0, millis)), action));
    }
}
