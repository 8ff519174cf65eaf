// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.util.List;

/** The commands for people and their accounts. */
final class OperatorCommands {

    private static final String ACCOUNT = "/operators/{name}";

    static final Command LOGIN = Command.post("login NAME", "/sign-in")
            .help("signs you in for later commands; reads the password from the terminal or the standard input");
    static final Command LOGOUT = Command.delete("logout", "/session").help("ends your sign-in");
    static final Command PASSWORD =
            Command.put("password", "/password").help("changes your password; reads the present one, then the new one");

    static final List<Command> ALL = List.of(
            LOGIN,
            LOGOUT,
            PASSWORD,
            Command.get("whoami", "/self").help("your name and role"),
            Command.get("operators list", "/operators")
                    .columns("name", "role", "via", "signIns", "lastSignInAt")
                    .help("the people who can sign in"),
            Command.put("operators add NAME " + Command.PASSWORD, ACCOUNT)
                    .options("role", "reason")
                    .help("adds a person (role: viewer, publisher, operator or admin), or sets a new password"),
            Command.put("operators change NAME", ACCOUNT)
                    .options("role", "reason")
                    .help("changes the role of a person"),
            Command.delete("operators logout NAME", ACCOUNT + "/sign-ins")
                    .options("reason")
                    .help("ends all sign-ins of a person"),
            Command.delete("operators remove NAME", ACCOUNT)
                    .options("reason")
                    .help("removes an account, and ends its sign-ins")
                    .confirmed("Remove the operator NAME?"));

    private OperatorCommands() {}
}
