// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings;

/** The steps of an upgrade for the logins that an earlier release has accepted, and this release refuses. */
record LoginSteps(AccessSettings access) {

    List<String> steps() {
        List<String> steps = new ArrayList<>();
        for (String missing : access.missingForUpgrade()) {
            steps.add("this release does not start without the key " + missing
                    + ". Do not start an earlier release with the value none, because it takes none for a name");
        }
        // Also without rules here: tenants and logins have their own rules.
        if (access.methods().stream().anyMatch(AccessSettings.Users.class::isInstance)) {
            steps.add(
                    "a client ID that is the name of another user is refused, unless the client has all rights of that"
                            + " user or holds a stored session with this ID. Give such clients another ID");
        }
        return steps;
    }
}
