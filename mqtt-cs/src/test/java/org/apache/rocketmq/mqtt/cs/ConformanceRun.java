// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.channel.Channel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Runs the conformance tests against a whole gateway: meanwhile the clients of each {@link TestGateway} of this thread
 * use sockets. A test is left out as soon as it needs more than MQTT, such as the manual clock or a failing port.
 */
public final class ConformanceRun {

    private static final ThreadLocal<ConformanceRun> CURRENT = new ThreadLocal<>();

    final WholeGateway gateway;
    private final List<SocketRelay> relays = new ArrayList<>();

    public record Result(long passed, long leftOut, List<String> failures) {}

    private ConformanceRun(WholeGateway gateway) {
        this.gateway = gateway;
    }

    public static Result against(WholeGateway gateway) {
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        ConformanceRun run = new ConformanceRun(gateway);
        TestExecutionListener cleaner = new TestExecutionListener() {
            @Override
            public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                run.clear();
            }
        };
        CURRENT.set(run);
        try {
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .enableImplicitConfigurationParameters(false)
                                    .selectors(DiscoverySelectors.selectPackage(
                                            ConformanceRun.class.getPackageName() + ".conformance"))
                                    .filters(ClassNameFilter.includeClassNamePatterns(".*ConformanceTest"))
                                    .build(),
                            results,
                            cleaner);
        } finally {
            CURRENT.remove();
        }
        TestExecutionSummary all = results.getSummary();
        return new Result(
                all.getTestsSucceededCount(),
                all.getTestsAbortedCount(),
                all.getFailures().stream()
                        .map(each -> each.getTestIdentifier().getUniqueId() + ": " + each.getException())
                        .toList());
    }

    /** Null in an ordinary run of the tests. */
    static @Nullable ConformanceRun current() {
        return CURRENT.get();
    }

    /** Ends the calling test if it runs against a whole gateway. */
    public static void needsFakes() {
        if (current() != null) {
            Assumptions.abort("the test needs more than MQTT");
        }
    }

    void connect(Channel client) {
        gateway.awaitIdle();
        try {
            SocketRelay relay = new SocketRelay(gateway.connect(), client);
            client.pipeline().addLast(relay);
            relays.add(relay);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns when the clients have all answers, and the fakes show what the gateway has stored. */
    void exchange(FakePorts fakes) {
        boolean hasReceived = true;
        while (hasReceived) {
            gateway.awaitIdle();
            hasReceived = false;
            for (SocketRelay relay : relays) {
                hasReceived |= relay.receive();
            }
        }
        gateway.takeStored().forEach(fakes.store::append);
    }

    private void clear() {
        relays.forEach(SocketRelay::close);
        relays.clear();
        gateway.clear();
    }
}
