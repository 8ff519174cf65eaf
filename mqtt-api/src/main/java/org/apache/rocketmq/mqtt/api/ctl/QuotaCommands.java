// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;

/** The commands for the quotas of users. */
final class QuotaCommands {
    static final List<Command> ALL = List.of(
            Command.list(
                    "quotas list",
                    List.of(),
                    "/quotas",
                    List.of("user", "limit"),
                    List.of("user", "kind", "used", "limit", "isOwn"),
                    "the limits and the use of users; * stands for every user without a limit of its own"),
            Command.show(
                            "quotas set",
                            List.of("USER", "KIND", "LIMIT"),
                            "/quotas/{user}/{kind}",
                            List.of("reason"),
                            "limits a user, or each with '*', to a number or 'unlimited'; KIND: "
                                    + String.join(
                                            ", ",
                                            Stream.of(QuotaKind.values())
                                                    .map(QuotaKind::tag)
                                                    .toList()))
                    .with("PUT"),
            Command.show(
                            "quotas delete",
                            List.of("USER", "KIND"),
                            "/quotas/{user}/{kind}",
                            List.of("reason"),
                            "removes a limit; that of every user applies again")
                    .with("DELETE"),
            Command.list(
                    "quotas refusals",
                    List.of(),
                    "/quotas/refusals",
                    List.of("user", "limit"),
                    List.of("at", "user", "kind", "limit", "count", "client"),
                    "users that a quota has refused, the latest first; $tenant: the limit of a whole tenant"));

    private QuotaCommands() {}
}
