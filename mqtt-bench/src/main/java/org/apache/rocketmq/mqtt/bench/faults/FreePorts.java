// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Finds TCP ports that are free on 127.0.0.1, and prints them for scripts. The three ports below each are free, too, since a
 * RocketMQ broker also uses some of these.
 */
public final class FreePorts {
    private static final int STEP = 4;
    private static final int FIRST = 20_000;
    private static final int COUNT = 12_000;

    /** Programs that start together have similar process ids, and must not find the same ports. */
    private static final int DISTANCE = 251 * STEP;

    private FreePorts() {}

    /** @param args how many ports, 1 by default */
    public static void main(String[] args) throws IOException {
        int wanted = args.length == 0 ? 1 : Integer.parseInt(args[0]);
        System.out.println(find(wanted).stream().map(String::valueOf).collect(Collectors.joining(" ")));
    }

    public static List<Integer> find(int wanted) throws IOException {
        List<Integer> free = new ArrayList<>();
        int offset = (int) (ProcessHandle.current().pid() * DISTANCE % COUNT);
        for (int i = 0; i < COUNT && free.size() < wanted; i += STEP) {
            int first = FIRST + (offset + i) % COUNT;
            if (areFree(first)) {
                free.add(first + STEP - 1);
            }
        }
        if (free.size() < wanted) {
            throw new IOException("free ports: " + free.size() + " (expected: " + wanted + ")");
        }
        return free;
    }

    private static boolean areFree(int first) {
        for (int port = first; port < first + STEP; port++) {
            try {
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            } catch (IOException taken) {
                return false;
            }
        }
        return true;
    }
}
