// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.rocketmq.mqtt.ds.capability.AccessRights;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.mqtt.ds.capability.Finding;
import org.apache.rocketmq.mqtt.ds.check.Report.Step;

/** The changes that the brokers need for a gateway. */
final class BrokerSteps {

    /**
     * Settings that get a command. The others are for the operator to weigh, because they change how the broker stores
     * or replicates the messages of all applications.
     */
    private static final Set<String> SETTINGS = Set.of(
            "enableLmq",
            "enableMultiDispatch",
            "maxLmqConsumeQueueNum",
            "brokerPermission",
            "messageIndexEnable",
            "enablePropertyFilter",
            "slaveReadEnable");

    /** A request that a broker refused because the user has no right to it. */
    record Denial(BrokerFacts broker, String answer) {}

    private BrokerSteps() {}

    /** The settings of one server of a broker, master or slave. */
    static Optional<Step> settings(BrokerFacts facts, List<Finding> findings, String nameServers) {
        List<Finding> settings =
                findings.stream().filter(BrokerSteps::hasCommand).toList();
        if (settings.isEmpty()) {
            return Optional.empty();
        }
        boolean startsLightQueues = settings.stream().anyMatch(finding -> "enableLmq".equals(finding.key()));
        return Optional.of(
                startsLightQueues
                        ? new Step(
                                facts.server() + ": switch light queues on; consumer groups keep their positions",
                                restart(facts, settings, nameServers))
                        : new Step(
                                facts.server() + ": settings that can be changed while the broker runs",
                                update(facts, settings, nameServers)));
    }

    /** A broker that only lacks the permission to write is being drained, and must stay so. */
    private static boolean hasCommand(Finding finding) {
        boolean isDrained = "brokerPermission".equals(finding.key()) && finding.severity() == Finding.Severity.ADVICE;
        return SETTINGS.contains(finding.key()) && !isDrained;
    }

    /** What the operator has to do first, so that the settings do not harm the broker. */
    private static List<String> precautions(BrokerFacts facts, List<Finding> settings) {
        return facts.keepsLightQueuesInFiles()
                        && settings.stream().anyMatch(finding -> "maxLmqConsumeQueueNum".equals(finding.key()))
                ? List.of(
                        "Each light queue with messages costs the broker an open file and a memory map.",
                        "First make sure that its ulimit -n and vm.max_map_count are well above the new quota.")
                : List.of();
    }

    private static List<String> restart(BrokerFacts facts, List<Finding> settings, String nameServers) {
        List<String> lines = new ArrayList<>(precautions(facts, settings));
        lines.add("Stop the broker, and wait until its process has ended: it writes the positions when it stops.");
        copyOfPositions(facts).ifPresent(copy -> {
            lines.add("On its host, before it starts again, copy the positions of all consumer groups:");
            lines.add("  " + copy);
        });
        lines.add("Set in its broker.conf:");
        settings.forEach(finding -> lines.add("  " + line(finding)));
        lines.add("Start the broker, and wait until this lists it before you go on with the next one:");
        lines.add("  bin/mqadmin clusterList -n " + nameServers);
        return lines;
    }

    /** With light queues, a broker keeps the positions of consumer groups in another file, except in RocksDB. */
    private static Optional<String> copyOfPositions(BrokerFacts facts) {
        boolean inRocksDb = facts.setting("storeType").orElse("").equalsIgnoreCase("defaultRocksDB")
                || facts.setting("configManagerVersion").orElse("").equalsIgnoreCase("v2");
        if (inRocksDb) {
            return Optional.empty();
        }
        String folder = facts.setting("storePathRootDir").orElse("$HOME/store") + "/config/";
        return Optional.of(
                "cp -pu " + quoted(folder + "consumerOffset.json") + " " + quoted(folder + "lmqConsumerOffset.json"));
    }

    private static String quoted(String path) {
        return path.matches("[\\w./$-]+") ? path : "'" + path.replace("'", "'\\''") + "'";
    }

    private static String line(Finding finding) {
        return finding.key() + "=" + value(finding);
    }

    /** The first word of the expectation is the value. */
    private static String value(Finding finding) {
        return finding.expected().split(" ", 2)[0];
    }

    private static List<String> update(BrokerFacts facts, List<Finding> settings, String nameServers) {
        List<String> lines = new ArrayList<>(precautions(facts, settings));
        lines.add("Commands that take effect at once:");
        settings.forEach(finding -> lines.add("  bin/mqadmin updateBrokerConfig -n " + nameServers + " -b "
                + facts.server().address() + " -k " + finding.key() + " -v " + value(finding)));
        lines.add("Lines of its broker.conf, so that they hold after its next start:");
        settings.forEach(finding -> lines.add("  " + line(finding)));
        return lines;
    }

    /** Problems that no setting can solve. */
    static List<String> others(List<Finding> findings) {
        return findings.stream()
                .filter(finding -> finding.severity() != Finding.Severity.ADVICE)
                .filter(finding -> !SETTINGS.contains(finding.key()) && !Finding.ACCESS.equals(finding.key()))
                .map(Finding::text)
                .toList();
    }

    /**
     * Explains how to grant the rights of the gateway, for the access control of RocketMQ 4 and of RocketMQ 5.
     *
     * @param user value of {@code rocketmqAccessKey}; empty: not set
     */
    static Step access(Denial denial, String user, String nameServers) {
        BrokerFacts broker = denial.broker();
        String named = user.isEmpty() ? "mqtt-gateway" : user;
        List<String> lines = new ArrayList<>();
        if (user.isEmpty()) {
            lines.add("The brokers require a user. Set in conf/service.conf of the gateway:");
            lines.add("  rocketmqAccessKey=" + named);
            lines.add("  rocketmqSecretKey=SECRET");
        }
        boolean isOf4 = broker.release()
                .map(release -> release.major() == 4)
                .orElse(denial.answer().contains("AclException"));
        if (isOf4) {
            lines.add(
                    "Add this entry to conf/plain_acl.yml of each broker, below accounts: (brokers read the changed file without a restart)");
            AccessRights.plainAclLines(named).forEach(line -> lines.add("  " + line));
            lines.add(
                    "With admin: true the user may also change brokers. docs/start/existing-cluster.md tells how to do without.");
        } else {
            addCommands(denial, named, nameServers, lines);
        }
        if (lines.stream().anyMatch(line -> line.contains(AccessRights.SECRET))) {
            lines.add(AccessRights.SECRET + " stands for the value of rocketmqSecretKey.");
        }
        return new Step("cluster " + broker.server().cluster() + ": grant the gateway's user its rights", lines);
    }

    private static void addCommands(Denial denial, String user, String nameServers, List<String> lines) {
        String cluster = denial.broker().server().cluster();
        if (!denial.answer().contains("has no permission")) { // the user is unknown
            lines.add(
                    "If the cluster does not have this user yet (if it has the user with another secret, use updateUser):");
            lines.add("  bin/mqadmin createUser -n " + nameServers + " -c " + cluster + " -u " + user + " -p "
                    + AccessRights.SECRET + " -t Normal");
        }
        lines.add(
                "With the keys of an administrator in conf/tools.yml (accessKey: NAME, secretKey: KEY, on two lines):");
        AccessRights.commands(nameServers, cluster, user).forEach(command -> lines.add("  " + command));
    }
}
