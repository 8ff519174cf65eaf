// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.access.RuleAuthorizer;
import org.apache.rocketmq.mqtt.ds.check.ClusterCheck;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.mqtt.launcher.StorePlugin;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.NodeSearch;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;

/**
 * The command {@code mqtt.sh check}, which checks whether the configured RocketMQ cluster is ready for a gateway, and
 * prints the necessary changes. For an installation of an earlier release, it also prints the steps of the upgrade. It
 * changes nothing. Exit codes: 0 ready, 1 changes are necessary, 2 wrong configuration, 4 no name server reachable.
 */
public final class CheckMain {

    private static final int PASSED = 0;
    private static final int TO_BE_CHANGED = 1;
    static final int CONFIGURATION = 2;
    private static final int UNREACHABLE = 4;
    private static final int USAGE = 64;

    private CheckMain() {}

    public static void main(String[] args) {
        if (args.length != 2) {
            System.err.println("usage: CheckMain CONFIGURATION-FOLDER HOME-FOLDER");
            System.exit(USAGE);
        }
        System.exit(run(Path.of(args[0]), Path.of(args[1]), System.getenv(), System.out));
    }

    /** @return the exit code */
    public static int run(Path configuration, Path home, Map<String, String> environment, PrintStream out) {
        Settings settings;
        try {
            settings = Settings.load(configuration, home, environment);
            StartFiles.check(settings);
            settings.metadata()
                    .nodes()
                    .ifPresent(nodes -> out.println(new NodeSearch(nodes).run().text()));
        } catch (ConfigurationException e) {
            e.faults().forEach(out::println);
            return CONFIGURATION;
        }
        settings.warnings().forEach(out::println);
        boolean hasValidRules = checkRules(settings, out); // a fault must not hide the steps of the upgrade
        if (!checkMembers(settings, out)) {
            return CONFIGURATION;
        }
        Optional<StoredSite> earlier = readEarlierSite(settings, out);
        boolean stopsTheStart = false;
        if (earlier.isPresent()) {
            UpgradeSteps upgrade = new UpgradeSteps(settings, earlier.get(), isIn(home, configuration));
            printUpgrade(earlier.get(), upgrade.steps(), out);
            stopsTheStart = upgrade.stopsTheStart();
        }
        if (!hasValidRules || stopsTheStart) {
            return CONFIGURATION;
        }
        printSharing(settings, earlier.map(StoredSite::rules), out);
        if (settings.ownStore().isPresent()) {
            return checkStore(settings, out);
        }
        return switch (ClusterCheck.run(
                Host.system(), Network.system(), settings.store(), settings.nameServerSetting(), out)) {
            case PASSED -> PASSED;
            case TO_BE_CHANGED -> TO_BE_CHANGED;
            case UNREACHABLE -> UNREACHABLE;
        };
    }

    private static boolean isIn(Path home, Path configuration) {
        return configuration
                .toAbsolutePath()
                .normalize()
                .startsWith(home.toAbsolutePath().normalize());
    }

    /** Returns false if separate members have another secret. */
    private static boolean checkMembers(Settings settings, PrintStream out) {
        try {
            new MemberSteps(settings.metadata(), Host.system()).steps().forEach(out::println);
        } catch (ConfigurationException e) {
            e.faults().forEach(out::println);
            return false;
        } catch (IOException e) {
            out.println("whether the members have TLS is not known: " + e);
        }
        return true;
    }

    private static void printUpgrade(StoredSite site, List<String> steps, PrintStream out) {
        String release = site.format() == DataFormat.WITH_FORMAT_6 ? " (release 2.2.0)" : "";
        out.println("upgrade from format " + site.format() + release + ": "
                + (steps.isEmpty() ? "no step of CHANGELOG.md concerns" : "these steps of CHANGELOG.md concern")
                + " the settings and the metadata of this site");
        steps.forEach(step -> out.println("  - " + step));
        out.println(ProgramSteps.HEADING);
        ProgramSteps.ALL.forEach(step -> out.println("  * " + step));
        out.println();
    }

    /** Returns the site if its metadata has shown that it needs an upgrade. */
    private static Optional<StoredSite> readEarlierSite(Settings settings, PrintStream out) {
        try {
            return StoredSite.read(settings.metadata(), Host.system());
        } catch (IOException | GatewayException e) {
            out.println("upgrade: the steps for this site are not known, because its metadata cannot be read: "
                    + e.getMessage() + " (expected: running members; otherwise read CHANGELOG.md)");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }

    /** Operators tend to expect that a login keeps the topics of a user private. */
    private static void printSharing(Settings settings, Optional<StoredRules> known, PrintStream out) {
        boolean hasLogin = settings.access().methods().stream()
                .anyMatch(method -> !(method instanceof AccessSettings.Anonymous
                        || method instanceof AccessSettings.LocalAnonymous));
        if (!hasLogin || settings.acl().own().isPresent()) {
            return;
        }
        try {
            StoredRules rules =
                    known.isPresent() ? known.get() : StoredSite.readRules(settings.metadata(), Host.system());
            rules.sharing(settings.acl()).ifPresent(out::println);
        } catch (IOException | GatewayException e) {
            out.println("the stored rules cannot be read: " + e.getMessage()
                    + ". Without rules, all users share all topics");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Does not start the store, since a running gateway may be using its files. */
    private static int checkStore(Settings settings, PrintStream out) {
        try {
            out.println("the store " + StorePlugin.create(settings).getClass().getName()
                    + " accepts its parameters; it was not started, and RocketMQ is not needed");
            return PASSED;
        } catch (ConfigurationException e) {
            e.faults().forEach(out::println);
            return CONFIGURATION;
        }
    }

    /** Prints the errors or warnings, and returns whether a gateway would start with the rules. */
    static boolean checkRules(Settings settings, PrintStream out) {
        return settings.acl().file().map(file -> checkRules(file, out)).orElse(true);
    }

    private static boolean checkRules(Path file, PrintStream out) {
        try {
            RuleAuthorizer.check(file).warningTexts().forEach(out::println);
            return true;
        } catch (IOException e) {
            out.println(file + ": cannot be read: " + e);
        } catch (IllegalArgumentException e) {
            out.println(e.getMessage());
        }
        return false;
    }
}
