// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.Settings.MetadataChoice;
import org.apache.rocketmq.mqtt.launcher.process.MemberSearch;
import org.springframework.util.FileSystemUtils;

/** The step for separate members without TLS. It remains after the upgrade, until the full stop. */
record MemberSteps(MetadataChoice choice, Host host) {

    /** @throws ConfigurationException if the members have another secret */
    List<String> steps() throws IOException {
        List<String> steps = new ArrayList<>();
        if (!choice.hasMembersWithSecret()) {
            return steps;
        }
        Path scratch = Files.createTempDirectory("rocketmq-mqtt-check");
        try {
            TlsFiles derived = choice.secret().orElseThrow().tls(scratch, choice.members());
            for (List<String> members : choice.groups()) {
                if (new MemberSearch(members, derived, host).ask().isEmpty()) {
                    steps.add("the members " + String.join(",", members) + " have no TLS, so every host that reaches"
                            + " them can read and change all metadata: " + MemberSearch.REMEDY);
                }
            }
            return steps;
        } finally {
            FileSystemUtils.deleteRecursively(scratch);
        }
    }
}
