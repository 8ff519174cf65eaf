// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * Ports for test servers that need a fixed port, for example because they start again. Each JVM reserves a block of
 * ports and listens on the first until it ends. The system never chooses these ports itself, so that no other server
 * gets one while a test server is down. The ports of a block take turns. Safe for any thread.
 */
public final class FreePorts {

    private static final int LEAST = 11_000;
    private static final int BLOCK = 200;

    /** They end below the fixed ports of the stored metadata in the tests of mqtt-meta. */
    private static final int BLOCKS = 35;

    /** Stays open until the JVM ends. */
    private static final ServerSocket RESERVATION = reserveBlock();

    private static int given; // guarded by the class

    private FreePorts() {}

    private static ServerSocket reserveBlock() {
        long start = ProcessHandle.current().pid();
        IOException taken = null;
        for (int i = 0; i < BLOCKS; i++) {
            try {
                int port = LEAST + (int) ((start + i) % BLOCKS) * BLOCK;
                return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                taken = e;
            }
        }
        throw new UncheckedIOException("no block of ports is left", taken);
    }

    public static int one() {
        return last(1);
    }

    /** One port, as {@code host:port}. */
    public static String address() {
        return "127.0.0.1:" + one();
    }

    /** The last of several consecutive ports. */
    public static synchronized int last(int count) {
        for (int i = 0; i < BLOCK; i++) {
            if (given + count >= BLOCK) {
                given = 0;
            }
            int last = RESERVATION.getLocalPort() + given + count;
            if (areFree(last, count)) {
                given += count;
                return last;
            }
            given++;
        }
        throw new IllegalStateException("no " + count + " free ports in a row");
    }

    private static boolean areFree(int last, int count) {
        for (int port = last - count + 1; port <= last; port++) {
            try (ServerSocket probe = new ServerSocket(port)) { // on all addresses
                assert probe.isBound();
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }
}
