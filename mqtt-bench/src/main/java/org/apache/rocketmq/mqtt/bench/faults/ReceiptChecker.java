// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.rules.ReceiptRules;
import org.apache.rocketmq.mqtt.common.rules.ReceiptRules.Device;

/** Checks that each acknowledged command gets its receipt, and none a false one. Safe for any thread; it keeps each command. */
final class ReceiptChecker extends FeatureChecker {
    static final String MISSING = "acknowledged commands without a receipt";
    static final String LACKING = "acknowledged commands with receipts, but not with the one that is due";
    static final String FALSE = "receipts 'acknowledged' for a command that the device did not have";
    static final String WRONG = "receipts with a wrong result";
    static final String UNKNOWN = "receipts for a command that was never sent";
    static final String UNANSWERED = "commands never acknowledged";

    private static final class Command {
        final Device device;
        final long sentNanos;
        final Set<String> outcomes = new HashSet<>();
        boolean answered;
        boolean accepted;
        boolean delivered;

        Command(Device device, long sentNanos) {
            this.device = device;
            this.sentNanos = sentNanos;
        }

        /** Also if the gateway has refused it, but the device has it. */
        boolean isOpen() {
            return !answered || ((accepted || delivered) && !outcomes.contains(device.due));
        }

        Finding finding(String what, String reference) {
            return new Finding(
                    what,
                    "command " + reference + " to " + device + ", delivered " + delivered + ", " + outcomes,
                    sentNanos);
        }
    }

    private final Map<String, Command> commands = new LinkedHashMap<>();
    private final List<Finding> findings = new ArrayList<>();

    synchronized void sent(String reference, Device device, long now) {
        commands.put(reference, new Command(device, now));
    }

    /** @param accepted false if the gateway has refused the command */
    synchronized void answered(String reference, boolean accepted) {
        Command command = Objects.requireNonNull(commands.get(reference), reference);
        command.answered = true;
        command.accepted = accepted;
        count(accepted ? "commands_acknowledged" : "commands_refused");
    }

    /** @return false if the command is not for the present device, which has got it */
    synchronized boolean delivered(String reference) {
        Command command = commands.get(reference);
        if (command == null || command.device != Device.PRESENT) {
            return false;
        }
        command.delivered = true;
        progressed();
        return true;
    }

    /** @param reason empty if it has none */
    synchronized void receipt(String reference, String result, String reason, long now) {
        Command command = commands.get(reference);
        if (command == null) {
            findings.add(new Finding(UNKNOWN, reference, now));
            return;
        }
        String outcome = (result + " " + reason).strip();
        if (!command.outcomes.add(outcome)) {
            count("repeated_receipts");
            return;
        }
        count(countOf(outcome));
        if (ReceiptRules.isFalse(result, command.delivered)) {
            findings.add(command.finding(FALSE, reference));
        } else if (!command.device.allows(outcome)) {
            findings.add(command.finding(WRONG, reference));
        }
    }

    @Override
    public synchronized boolean isComplete() {
        return commands.values().stream().noneMatch(Command::isOpen);
    }

    @Override
    public synchronized List<Finding> findings() {
        List<Finding> all = new ArrayList<>(findings);
        commands.forEach((reference, command) -> {
            if (command.isOpen()) {
                String lack = command.outcomes.isEmpty() ? MISSING : LACKING;
                all.add(command.finding(command.answered ? lack : UNANSWERED, reference));
            }
        });
        return all;
    }

    @Override
    public List<String> needed() {
        return Stream.of(Device.values()).map(device -> countOf(device.due)).toList();
    }

    private static String countOf(String outcome) {
        return "receipts_" + outcome.replace(' ', '_');
    }
}
