// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;

/** The commands for the quotas of users. */
final class QuotaCommands {
    static final String KINDS =
            String.join(", ", Stream.of(QuotaKind.values()).map(QuotaKind::tag).toList());

    static final List<Command> ALL = List.of(
            Command.get("quotas list", "/quotas")
                    .options("user", "limit")
                    .columns("user", "kind", "used", "limit", "isOwn")
                    .help("the limits and the use of users; * stands for every user without a limit of its own"),
            Command.put("quotas set USER KIND LIMIT", "/quotas/{user}/{kind}")
                    .options("reason")
                    .help("limits a user, or each with '*', to a number or 'unlimited'"),
            Command.delete("quotas delete USER KIND", "/quotas/{user}/{kind}")
                    .options("reason")
                    .help("removes a limit; that of every user applies again"),
            Command.get("quotas refusals", "/quotas/refusals")
                    .options("user", "limit")
                    .columns("at", "user", "kind", "limit", "count", "client")
                    .help("users that a quota has refused, the latest first; $tenant: the limit of a whole tenant"));

    private QuotaCommands() {}
}
