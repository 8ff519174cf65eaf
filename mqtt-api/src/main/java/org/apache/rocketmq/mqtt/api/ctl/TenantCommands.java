// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.util.List;

/** The commands for tenants. */
final class TenantCommands {
    private static final String TENANT = "/tenants/{name}";

    static final List<Command> ALL = List.of(
            Command.get("tenants list", "/tenants")
                    .options("limit")
                    .columns("name", "state", "createdAt", "serverNames")
                    .help("the teams that have their own clients, topics and users"),
            Command.get("tenants show NAME", TENANT).help("a tenant, with its use and limits"),
            Command.put("tenants add NAME", TENANT)
                    .options("serverNames", "adoptTopics", "reason")
                    .help("adds a tenant, or sets the TLS server names that lead to it, separated by commas"),
            Command.put("tenants limit NAME KIND LIMIT", TENANT + "/quotas/{kind}")
                    .options("reason")
                    .help("limits a tenant as a whole, to a number or 'unlimited'"),
            Command.put("tenants assign NAME USER", TENANT + "/users/{user}")
                    .options("reason")
                    .help("lets an existing user log in to a tenant, with the same name and password"),
            Command.delete("tenants unassign NAME USER", TENANT + "/users/{user}")
                    .options("reason")
                    .help("takes a user out of a tenant again"),
            Command.put("tenants suspend NAME", TENANT + "/suspension")
                    .options("reason")
                    .help("disconnects and refuses the clients of a tenant; its data stays")
                    .confirmed("Disconnect all clients of the tenant NAME?"),
            Command.delete("tenants resume NAME", TENANT + "/suspension")
                    .options("reason")
                    .help("lets the clients of a suspended tenant connect again"),
            Command.delete("tenants delete NAME", TENANT)
                    .options("reason")
                    .help("deletes a tenant with its data")
                    .confirmed("Delete the tenant NAME, with its sessions, retained messages, queues and users?"));

    private TenantCommands() {}
}
