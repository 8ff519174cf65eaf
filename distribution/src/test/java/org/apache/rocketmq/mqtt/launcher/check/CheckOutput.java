// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What {@code bin/mqtt.sh check} says to an operator.
 *
 * @param status its exit code
 */
public record CheckOutput(int status, String text) {

    public static CheckOutput of(String nameServers) throws IOException {
        return of(nameServers, Map.of());
    }

    /** @param more keys, as environment variables */
    public static CheckOutput of(String nameServers, Map<String, String> more) throws IOException {
        Map<String, String> environment = new HashMap<>(more);
        environment.put("MQTT_NAMESRV_ADDR", nameServers);
        environment.putIfAbsent("MQTT_AUTH", "anonymous");
        Path empty = Files.createTempDirectory("check");
        try {
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            int status = CheckMain.run(empty, empty, environment, new PrintStream(text, true, StandardCharsets.UTF_8));
            return new CheckOutput(status, text.toString(StandardCharsets.UTF_8));
        } finally {
            Files.delete(empty); // fails if the check has created a file
        }
    }

    /** Commands and lines for files that begin with this text. */
    public List<String> copiedLines(String beginning) {
        return text.lines()
                .filter(line -> line.startsWith("     "))
                .map(String::strip)
                .filter(line -> line.startsWith(beginning))
                .toList();
    }
}
