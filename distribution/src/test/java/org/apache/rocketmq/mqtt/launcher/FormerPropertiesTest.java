// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.file.FormerList;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.junit.jupiter.api.Test;

/** Backend services for earlier builds, and stored messages, use these properties. */
final class FormerPropertiesTest {

    /** Other classes declare the properties for receipts, routes and AMQP, and the headers of AMQP messages. */
    private static final Pattern NAME = Pattern.compile(
            "\"(mqtt[A-Z]\\w+|x-(mqtt-[a-z-]+|[a-z-]*death-?|delivery-count|correlation-id|reply-to-topic))\"");

    private static final String SETTING_OF_THE_BROKER = "mqttLightQueueIndex";

    @Test
    void propertiesOfMessagesAreKept() throws Exception {
        FormerList.assertKept("message-properties.txt", offered());
    }

    static Collection<String> offered() throws IOException, IllegalAccessException {
        Collection<String> names = new TreeSet<>();
        for (Field constant : MessageProperties.class.getDeclaredFields()) {
            constant.setAccessible(true);
            names.add((String) constant.get(null));
        }
        for (String module : List.of("mqtt-common", "mqtt-cs", "mqtt-ds", "mqtt-amqp")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    NAME.matcher(Files.readString(file)).results().forEach(found -> names.add(found.group(1)));
                }
            }
        }
        names.remove(SETTING_OF_THE_BROKER);
        return names;
    }
}
