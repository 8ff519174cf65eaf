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

    public AclChoice(Optional<Path> file, boolean allowsOtherwise, Optional<Own> own, boolean coversReading) {
        this(file, allowsOtherwise ? AclDefault.ALLOW : AclDefault.DENY, own, coversReading);
    }

    public AclChoice(Optional<Path> file, boolean allowsOtherwise, Optional<Own> own) {
        this(file, allowsOtherwise, own, false);
    }

    /** Whether a request is allowed if no rule matches, and none are stored. */
    public boolean allowsOtherwise() {
        return otherwise != AclDefault.DENY;
    }

    static AclChoice of(Validation checked) {
        String decision = checked.isSet(AclKeys.DEFAULT) ? checked.get(AclKeys.DEFAULT) : "";
        boolean hasRules = checked.find(AclKeys.FILE).isPresent();
        Optional<Path> file = checked.file(AclKeys.FILE);
        Optional<String> className = checked.find(AclKeys.CLASS);
        if (className.isPresent() && !hasRules && (decision.equals("allow") || decision.equals("deny"))) {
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
            default -> hasRules ? AclDefault.DENY : decision.isEmpty() ? AclDefault.UNSET : AclDefault.DENY_IF_NEW;
        };
        return new AclChoice(
                file, otherwise, className.map(name -> new Own(name, properties)), checked.get(AclKeys.COVERS_READING));
    }
}
