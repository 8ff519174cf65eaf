// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A release of RocketMQ may want a new right for any kind of request, so the check has to send them all. */
final class TriedRequestsTest {

    private static final Set<String> OF_CHECK =
            Set.of("TrialCalls.java", "TrialMessages.java", "BrokerFactsCalls.java", "NameServerCalls.java");
    private static final Pattern CODE = Pattern.compile("RequestCode\\.[A-Z0-9_]+");

    @Test
    void theCheckHasEachKindOfRequestOfTheGateway() throws IOException {
        Set<String> tried = new TreeSet<>();
        Set<String> used = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java/org/apache/rocketmq/mqtt/ds/broker"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Set<String> codes = OF_CHECK.contains(file.getFileName().toString()) ? tried : used;
                CODE.matcher(Files.readString(file)).results().forEach(found -> codes.add(found.group()));
            }
        }

        assertThat(used).isNotEmpty().isSubsetOf(tried);
    }
}
