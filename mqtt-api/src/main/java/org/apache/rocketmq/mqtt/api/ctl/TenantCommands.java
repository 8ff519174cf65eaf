// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.util.List;

/** The commands for tenants. */
final class TenantCommands {
    private static final String TENANT = "/tenants/{name}";

    static final List<Command> ALL = List.of(
            Command.list(
                    "tenants list",
                    List.of(),
                    "/tenants",
                    List.of("limit"),
                    List.of("name", "state", "createdAt", "serverNames"),
                    "the teams that have their own clients, topics and users"),
            Command.show("tenants show", List.of("NAME"), TENANT, List.of(), "a tenant, with its use and limits"),
            Command.show(
                            "tenants add",
                            List.of("NAME"),
                            TENANT,
                            List.of("serverNames", "reason"),
                            "adds a tenant, or sets the TLS server names that lead to it, separated by commas")
                    .with("PUT"),
            Command.show(
                            "tenants limit",
                            List.of("NAME", "KIND", "LIMIT"),
                            TENANT + "/quotas/{kind}",
                            List.of("reason"),
                            "limits a tenant as a whole, to a number or 'unlimited'; KIND: as for quotas set")
                    .with("PUT"),
            Command.show(
                            "tenants assign",
                            List.of("NAME", "USER"),
                            TENANT + "/users/{user}",
                            List.of("reason"),
                            "lets an existing user log in to a tenant, with the same name and password")
                    .with("PUT"),
            Command.show(
                            "tenants unassign",
                            List.of("NAME", "USER"),
                            TENANT + "/users/{user}",
                            List.of("reason"),
                            "ends that")
                    .with("DELETE"),
            Command.show(
                            "tenants suspend",
                            List.of("NAME"),
                            TENANT + "/suspension",
                            List.of("reason"),
                            "disconnects and refuses the clients of a tenant; its data stays")
                    .with("PUT")
                    .confirmed("Disconnect all clients of the tenant NAME?"),
            Command.show("tenants resume", List.of("NAME"), TENANT + "/suspension", List.of("reason"), "ends that")
                    .with("DELETE"),
            Command.show("tenants delete", List.of("NAME"), TENANT, List.of("reason"), "deletes a tenant with its data")
                    .with("DELETE")
                    .confirmed("Delete the tenant NAME, with its sessions, retained messages, queues and users?"));

    private TenantCommands() {}
}
