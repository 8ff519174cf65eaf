// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.common.process.Outcome;

/** The hosts that sandbox.sh has made: their addresses, network and disks. Belongs to the thread of the scenario. */
final class Sandbox {
    static final int BROKER = 4;
    static final int CLIENTS = 9;

    /** A disk with this delay answers only when the fault ends. */
    static final int HANGING = Integer.MAX_VALUE;

    private static final int ROUND_TRIP_MICROS = 2_000;
    private static final int FSYNC_MICROS = 3_000;

    /** The fields of control.h, in their order. */
    private enum Control {
        DELAY_US(0),
        LOSS_PPM(1),
        FORGET_S(2),
        FSYNC_US(3),
        SICK_HOST(4),
        SICK_MS(5);

        final int offset;

        Control(int index) {
            offset = index * Integer.BYTES;
        }
    }

    /**
     * A host drops these packets when they arrive, so that their sender notices nothing.
     *
     * @param match in the language of nftables
     */
    record Drop(int host, String match) {}

    private final Path folder;
    private final MappedByteBuffer controls;

    private Sandbox(Path control) throws IOException {
        folder = control.resolveSibling("");
        try (FileChannel file = FileChannel.open(control, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            controls = file.map(FileChannel.MapMode.READ_WRITE, 0, file.size());
        }
        controls.order(ByteOrder.nativeOrder());
    }

    /** @throws UsageException outside a sandbox, where the addresses and the firewall would be those of real hosts */
    static Sandbox current() throws IOException, UsageException {
        String control = System.getenv("HOSTS_CONTROL");
        if (control == null) {
            throw new UsageException("hosts: there are no test hosts (expected: mqtt-bench/faults.sh hosts)");
        }
        Sandbox sandbox = new Sandbox(Path.of(control));
        sandbox.set(Control.DELAY_US, ROUND_TRIP_MICROS / 2);
        sandbox.set(Control.FSYNC_US, FSYNC_MICROS);
        return sandbox;
    }

    /** By which the servers know a host. */
    static String name(int host) {
        return "h" + host + ".test";
    }

    static String addressForServers(int host) {
        return "10.77.0." + host;
    }

    static String addressForClients(int host) {
        return "10.77.1." + host;
    }

    /** For the data of a host, in memory. So an fsync takes the same time on all machines. */
    Path home(int host) {
        return folder.resolve("h" + host);
    }

    /** Runs a server on a host, with the disk of that host. */
    ProcessBuilder on(int host, List<String> command) {
        List<String> all = inNamespace(host);
        all.addAll(command);
        ProcessBuilder process = new ProcessBuilder(all);
        process.environment().put("HOSTS_NUMBER", Integer.toString(host));
        process.environment().put("LD_PRELOAD", folder.resolve("slowdisk.so").toString());
        return process;
    }

    private static List<String> inNamespace(int host) {
        return new ArrayList<>(host == CLIENTS ? List.of() : List.of("ip", "netns", "exec", "h" + host));
    }

    /** Replaces the rules of the firewalls. */
    void drop(List<Drop> drops) throws IOException {
        for (int host : List.of(1, 2, 3, BROKER, CLIENTS)) {
            StringBuilder script =
                    new StringBuilder("add table ip faults; delete table ip faults; add table ip faults; "
                            + "add chain ip faults arriving { type filter hook input priority 0; }");
            drops.stream()
                    .filter(drop -> drop.host == host)
                    .forEach(drop -> script.append("; add rule ip faults arriving " + drop.match + " drop"));
            List<String> command = inNamespace(host);
            command.addAll(List.of("nft", script.toString()));
            Outcome outcome = Outcome.of(new ProcessBuilder(command));
            if (outcome.exitCode() != 0) {
                throw new IOException("nft has failed on host " + host + ": " + outcome.output());
            }
        }
    }

    /** Of the packets between all servers. */
    void lose(int percent) {
        set(Control.LOSS_PPM, percent * 10_000);
    }

    /** A connection between servers that was idle for so long never carries a packet again. 0 ends that for others. */
    void forgetIdleConnections(int seconds) {
        set(Control.FORGET_S, seconds);
    }

    /** Each fsync of this host takes so much longer, and that of the others does not. */
    void slowDisk(int host, int millis) {
        set(Control.SICK_MS, millis);
        set(Control.SICK_HOST, host);
    }

    private void set(Control control, int value) {
        controls.putInt(control.offset, value);
    }
}
