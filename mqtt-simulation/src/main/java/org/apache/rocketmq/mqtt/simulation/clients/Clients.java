// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.net.Sockets;

/** Owns the clients of a run, and performs their actions on the loop of their process. */
public final class Clients {
    private final Environment environment;
    private final Service service;
    private final Map<String, Client<?>> clients = new LinkedHashMap<>();
    /** @param process must not be paused or crashed, and its clock must be right */
    public Clients(SimProcess process, Sockets sockets, Endpoints endpoints, Backend backend) {
        this(process, sockets, endpoints, backend, new History(process.world()::nanos));
    }

    public Clients(SimProcess process, Sockets sockets, Endpoints endpoints, Backend backend, History history) {
        environment = new Environment(process, sockets, endpoints, history);
        service = new Service(environment, backend);
    }

    public History history() {
        return environment.history();
    }

    public void perform(Action action) {
        environment.process().loop().execute(() -> run(action));
    }
    /** Ends all absences. Then a new client at each address subscribes to a new filter, and publishes to all of them. */
    public void calm() {
        history().calm = environment.now();
        environment.process().loop().execute(() -> clients.values().forEach(Client::connect));
        int addresses = environment.endpoints().gateways().size()
                + environment.endpoints().fronts().size();
        for (int address = 0; address < addresses; address++) {
            Profile probe = Profile.of("probe" + address, Profile.Protocol.MQTT5, address, 0);
            Content content =
                    new Content(List.of("a/probe", "b/probe", "a/x/" + address % 2), 1, Content.Option.NONE, 0);
            perform(new Action.Subscribe(probe, "+/probe", 1, List.of(new Action.Publish(probe, content))));
            if (address == 0 && history().messages.stream().anyMatch(message -> message.retain)) {
                perform(new Action.Subscribe(probe, "+/+/+", 1, List.of())); // shows what is retained in the end
            }
            if (address == 0
                    && history().messages.stream().anyMatch(each -> each.retain && each.topic.startsWith("/"))) {
                perform(new Action.Subscribe(probe, "/+/+/+", 1, List.of()));
            }
        }
    }

    private void run(Action action) {
        switch (action) {
            case Action.Connect connect -> client(connect.client()).connect();
            case Action.Leave leave -> client(leave.client()).leave(leave);
            case Action.Subscribe subscribe ->
                client(subscribe.client())
                        .subscribe(
                                subscribe.filter(),
                                subscribe.qos(),
                                () -> subscribe.then().forEach(this::perform));
            case Action.Unsubscribe unsubscribe ->
                ((Device) client(unsubscribe.client())).unsubscribe(unsubscribe.filter());
            case Action.Answer answer -> ((Device) client(answer.client())).answer = answer.content();
            case Action.Publish publish -> client(publish.client()).publish(publish.content());
            case Action.PublishJobs jobs -> jobs.rejections().forEach(((JobService) client(jobs.client()))::publishJob);
            case Action.PublishParcels parcels -> ((ParcelService) client(parcels.client())).publishParcels(parcels);
            case Action.Rebind rebind -> ((ParcelService) client(rebind.client())).change(rebind);
            case Action.Stall stall -> client(stall.client()).stall(stall);
            case Action.Send send -> service.send(send.content());
            default -> ((Action.Together) action).actions().forEach(this::run);
        }
    }

    private Client<?> newClient(Profile profile) {
        if (profile.protocol() != Profile.Protocol.AMQP) {
            return new Device(environment, profile);
        } else if (profile.name().startsWith(ParcelService.NAME)) {
            return new ParcelService(environment, profile);
        }
        return profile.name().startsWith(JobService.NAME)
                ? new JobService(environment, profile)
                : new AmqpService(environment, profile);
    }

    private Client<?> client(Profile profile) {
        return clients.computeIfAbsent(profile.name(), name -> {
            Client<?> client = newClient(profile);
            client.connect();
            return client;
        });
    }
}
