// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings;
import org.apache.rocketmq.mqtt.launcher.config.NodeList;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.PrivateFolder;

/** The steps of the upgrade for access that now ends: of other users of the host, and of revoked logins. */
record RevocationSteps(Settings settings) {

    List<String> steps() {
        List<String> steps = new ArrayList<>();
        List<String> open = dataFolders()
                .filter(PrivateFolder.DATA::isOpen)
                .map(Path::toString)
                .toList();
        if (!open.isEmpty()) {
            steps.add("the start closes " + String.join(" and ", open) + " to all other users of the host, and the logs"
                    + " to all but their group. Run programs that read the data as the gateway's user, and add log"
                    + " collectors to the group");
        }
        if (hasUsersFile()) {
            steps.add(
                    "a user who leaves usersFile, or gets a new hash there, now loses the connections at once, also when a front moves one to a"
                            + " gateway that lacks the line. Keep the files of all gateways equal, and replace a file by renaming");
        }
        if (settings.listeners().stream()
                .map(listener -> listener.tls())
                .filter(Objects::nonNull)
                .anyMatch(tls -> tls.revoked() != null)) {
            steps.add("a new revocation list now ends the connections of the certificates that it names");
        }
        return steps;
    }

    private Stream<Path> dataFolders() {
        Settings.MetadataChoice metadata = settings.metadata();
        Stream<Path> member = metadata.isInside()
                ? Stream.of(metadata.own().directory())
                : metadata.nodes().map(NodeList::directory).stream();
        return Stream.concat(
                member,
                Stream.of(metadata.nodeDirectory(), metadata.nodeDirectory().resolveSibling("rocketmq")));
    }

    private boolean hasUsersFile() {
        return settings.access().methods().stream()
                .anyMatch(method -> method instanceof AccessSettings.Users users
                        && Files.isRegularFile(users.settings().file()));
    }
}
