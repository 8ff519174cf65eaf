// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.access.FileLogins;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.access.RuleAuthorizer;
import org.apache.rocketmq.mqtt.cs.auth.Users;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings;
import org.apache.rocketmq.mqtt.launcher.config.Settings;

/** The steps of the upgrade for files that have the login of a tenant's user. */
record FileLoginSteps(Settings settings, Set<Tenant> tenants) {

    private interface FileTest {
        void run(Path file) throws IOException;
    }

    List<String> steps() {
        List<String> steps = new ArrayList<>();
        FileLogins logins = new FileLogins(tenants::contains);
        for (AccessSettings.Method method : settings.access().methods()) {
            if (method instanceof AccessSettings.Users users
                    && Files.exists(users.settings().file())) {
                addFault(users.settings().file(), file -> Users.of(file, Files.readAllBytes(file), logins), steps);
            }
        }
        settings.acl()
                .file()
                .ifPresent(rules ->
                        addFault(rules, file -> RuleAuthorizer.check(file).refuse(logins), steps));
        return steps;
    }

    private static void addFault(Path file, FileTest test, List<String> steps) {
        try {
            test.run(file);
        } catch (IllegalArgumentException e) {
            steps.add("this release does not start with " + e.getMessage());
        } catch (IOException e) {
            steps.add(file + ": cannot be read: " + e);
        }
    }
}
