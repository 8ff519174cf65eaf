// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acquires the node name for this process. Two processes with one name would repeatedly take it from each other. So if
 * another process may be running, this one waits until its lease ends. If the other process has certainly stopped, the
 * name is taken at once. This is certain if it had this process's own address, or a local address without a listener.
 * Used once, by the thread that starts the node.
 */
public record NodeNameClaim(NodeLease lease, String node, String peerAddress, long leaseMillis, Host host) {

    private static final Logger LOG = LoggerFactory.getLogger(NodeNameClaim.class);

    static final Duration PAUSE = Duration.ofMillis(200);

    private static final int CONNECT_MILLIS = 1_000;

    /** Added to two leases: a new leader waits for one lease before it considers any node dead. */
    private static final long MARGIN_MILLIS = 2_000;

    /** Fails with category RETRY if an answer takes longer than {@code patience}, FATAL if the name is not free. */
    public void join(Duration patience) throws InterruptedException {
        long deadline = 0; // set after the first answer, because leases do not end while the metadata is unavailable
        String gone = peerAddress;
        String waitedFor = null;
        while (true) {
            Outcome outcome = await(lease.join(gone), patience, host);
            if (outcome.result() instanceof Result.Refused refused) {
                throw new GatewayException(Category.FATAL, "node not joined: " + refused.why());
            }
            if (outcome.result() instanceof Result.StillEnding) {
                host.sleep(PAUSE);
                continue;
            }
            if (!(outcome.result() instanceof Result.NameTaken taken)) {
                return;
            }
            String other = taken.peerAddress();
            if (!other.equals(gone) && isUnused(other)) {
                LOG.info("node={} the earlier process at address={} has stopped", node, other);
                gone = other;
                continue;
            }
            if (waitedFor == null) {
                deadline = host.nanos() + TimeUnit.MILLISECONDS.toNanos(longestLeaseMillis(leaseMillis));
            } else if (host.nanos() - deadline > 0) {
                throw new GatewayException(
                        Category.FATAL,
                        "node name: " + node + ", of the process at \"" + other
                                + "\", which is running (expected: a name that no other gateway has)");
            }
            if (!other.equals(waitedFor)) {
                LOG.warn(
                        "node={} is also the name of the process at \"{}\", which may be running: waiting until its lease of {} ms ends",
                        node,
                        other,
                        leaseMillis);
                waitedFor = other;
            }
            host.sleep(PAUSE);
        }
    }

    /** The time after which the lease of a process that has stopped is gone. */
    static long longestLeaseMillis(long leaseMillis) {
        return 2 * leaseMillis + MARGIN_MILLIS;
    }

    /** Whether an address belongs to this machine and certainly has no listener. Blocks for a second or two. */
    public static boolean isUnused(String address) {
        int colon = address.lastIndexOf(':');
        if (colon <= 0) {
            return false;
        }
        try {
            InetAddress ip = InetAddress.getByName(address.substring(0, colon));
            int port = Integer.parseInt(address.substring(colon + 1));
            boolean isLocal = ip.isLoopbackAddress() || NetworkInterface.getByInetAddress(ip) != null;
            // only for a local address, a refused connection proves that no process listens
            return isLocal && isRefused(new InetSocketAddress(ip, port));
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("cannot check whether address={} is in use", address, e);
            return false;
        }
    }

    private static boolean isRefused(InetSocketAddress address) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(address, CONNECT_MILLIS);
            return false;
        } catch (ConnectException e) {
            return true;
        }
    }

    /** Waits for a stage and converts its failure. */
    public static <T> T await(CompletionStage<T> stage, Duration patience, Host host) throws InterruptedException {
        try {
            return host.await(stage, patience);
        } catch (ExecutionException e) {
            throw GatewayException.of(e.getCause() == null ? e : e.getCause());
        } catch (TimeoutException e) {
            throw new GatewayException(Category.RETRY, "no answer from the metadata in " + patience, e);
        }
    }
}
