// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.io.IOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs an {@link EmbeddedRocketMq} until SIGTERM or SIGINT, and prints one line when it is ready. Exit code 1: it
 * cannot start; 2: the command line is wrong; 3: a port is in use.
 */
public final class EmbeddedRocketMqMain {

    /** A gateway is ready by then, and its clients need the processors. */
    private static final Duration WARM_UP_LIMIT = Duration.ofSeconds(4);

    private EmbeddedRocketMqMain() {}

    /** The command line. The ready file is written when everything runs. */
    record Arguments(EmbeddedOptions options, @Nullable Path readyFile, boolean warmsUp) {

        static final String USAGE = """
                usage: --data DIR [--namesrv-port 9876] [--broker-port 10911] [--broker-name broker-a]
                       [--set property=value]... [--ready-file FILE] [--warm-up]
                port 0: a free port. property: any property of broker.conf.""";

        /** @throws IllegalArgumentException if an argument is wrong, with a message for the user */
        static Arguments parse(List<String> words) {
            Path data = null;
            Path readyFile = null;
            boolean warmsUp = false;
            int nameServerPort = 9876;
            int brokerPort = 10911;
            String brokerName = "broker-a";
            Map<String, String> properties = new HashMap<>();
            for (Iterator<String> rest = words.iterator(); rest.hasNext(); ) {
                String name = rest.next();
                switch (name) {
                    case "--data" -> data = Path.of(value(name, rest));
                    case "--ready-file" -> readyFile = Path.of(value(name, rest));
                    case "--warm-up" -> warmsUp = true;
                    case "--namesrv-port" -> nameServerPort = number(name, rest);
                    case "--broker-port" -> brokerPort = number(name, rest);
                    case "--broker-name" -> brokerName = value(name, rest);
                    case "--set" -> {
                        String[] pair = value(name, rest).split("=", 2);
                        if (pair.length < 2 || pair[0].isEmpty()) {
                            throw new IllegalArgumentException(
                                    "--set " + String.join("=", pair) + " (expected: property=value)");
                        }
                        properties.put(pair[0], pair[1]);
                    }
                    default -> throw new IllegalArgumentException(name + ": no such option");
                }
            }
            if (data == null) {
                throw new IllegalArgumentException("--data: missing");
            }
            return new Arguments(
                    new EmbeddedOptions(data, nameServerPort, brokerPort, brokerName, properties), readyFile, warmsUp);
        }

        private static int number(String name, Iterator<String> rest) {
            String text = value(name, rest);
            try {
                return Integer.parseInt(text);
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(name + " " + text + " (expected: a number)", e);
            }
        }

        private static String value(String name, Iterator<String> rest) {
            if (!rest.hasNext()) {
                throw new IllegalArgumentException(name + ": no value");
            }
            return rest.next();
        }
    }

    public static void main(String[] args) {
        long begin = System.nanoTime();
        Arguments arguments;
        try {
            arguments = Arguments.parse(List.of(args));
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.err.println(Arguments.USAGE);
            System.exit(2);
            return;
        }
        try {
            EmbeddedRocketMq running = EmbeddedRocketMq.start(arguments.options());
            Runtime.getRuntime().addShutdownHook(new Thread(running::close, "embedded-rocketmq-close"));
            if (arguments.warmsUp()) { // while the gateway does the rest of its start
                WarmUp warmUp = WarmUp.begin(arguments.options(), WARM_UP_LIMIT);
                Runtime.getRuntime().addShutdownHook(new Thread(warmUp::close, "warm-up-close"));
            }
            String ready = "ready: namesrv=" + running.namesrvAddr() + " broker=" + running.brokerAddr() + " ms="
                    + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
            if (arguments.readyFile() != null) {
                writeWhole(arguments.readyFile(), ready + System.lineSeparator());
            }
            System.out.println(ready);
            // the threads of RocketMQ keep the process running
        } catch (EmbeddedStartException e) {
            System.err.println("cannot start: " + e.getMessage());
            System.exit(isPortTaken(e) ? 3 : 1);
        } catch (IOException e) {
            System.err.println("ready file: " + e);
            System.exit(1);
        } catch (RuntimeException | Error e) { // threads of RocketMQ would keep the process running
            System.err.println("cannot start: " + EmbeddedStartException.describe(e));
            System.exit(1);
        }
    }

    private static boolean isPortTaken(Throwable fault) {
        return Stream.iterate(fault, Objects::nonNull, Throwable::getCause).anyMatch(BindException.class::isInstance);
    }

    /** Other programs never see an incomplete file. */
    static void writeWhole(Path file, String text) throws IOException {
        Path part = file.resolveSibling(file.getFileName() + ".part");
        Files.writeString(part, text);
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
