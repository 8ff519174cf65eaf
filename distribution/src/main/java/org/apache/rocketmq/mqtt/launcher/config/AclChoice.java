// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.nio.file.Path;
import java.util.Optional;
import org.apache.rocketmq.mqtt.cs.access.AclDefault;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings.Own;

/**
 * What decides about publishing and subscribing: the stored rules and those of a file, or a class.
 *
 * @param file of rules
 * @param otherwise the decision if no rule matches
 * @param own class of the user that decides
 * @param coversReading whether it also decides which messages operators can read
 */
public record AclChoice(Optional<Path> file, AclDefault otherwise, Optional<Own> own, boolean coversReading) {

    static AclChoice of(Validation checked) {
        String decision = checked.get(AclKeys.DEFAULT);
        boolean hasRules = checked.find(AclKeys.FILE).isPresent();
        Optional<Path> file = checked.file(AclKeys.FILE);
        Optional<String> className = checked.find(AclKeys.CLASS);
        if (className.isPresent() && !hasRules && !decision.equals("denyIfNew")) {
            checked.fault(AclKeys.DEFAULT, "set beside aclClass", "one of them");
        }
        if (hasRules && className.isPresent()) {
            checked.fault(AclKeys.CLASS, "set beside aclFile", "one of them");
        }
        if (className.isEmpty() && checked.find(AclKeys.PLUGIN_FILE).isPresent()) {
            checked.fault(AclKeys.PLUGIN_FILE, "set without a class", "aclClass, too");
        }
        Optional<Path> properties = checked.file(AclKeys.PLUGIN_FILE);
        AclDefault otherwise = switch (decision) {
            case "allow" -> AclDefault.ALLOW;
            case "deny" -> AclDefault.DENY;
            default -> hasRules ? AclDefault.DENY : AclDefault.DENY_IF_NEW;
        };
        return new AclChoice(
                file, otherwise, className.map(name -> new Own(name, properties)), checked.get(AclKeys.COVERS_READING));
    }
}
