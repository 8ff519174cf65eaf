// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.file.FormerList;
import org.junit.jupiter.api.Test;

/** Scripts that call {@code mqttctl} of an earlier build also work with this one. */
final class FormerCommandsTest {

    @Test
    void commandsArgumentsAndOptionsAreKept() throws IOException {
        FormerList.assertKept("mqttctl.txt", offered());
    }

    static List<String> offered() {
        List<String> lines = new ArrayList<>();
        for (Command command : Commands.ALL) {
            lines.add(command.words() + " " + command.parameters() + ": " + command.method() + " " + command.path()
                    + (command.question() == null ? "" : ", asks first"));
            command.options().forEach(option -> lines.add(command.words() + " --" + option));
            command.columns().forEach(column -> lines.add(command.words() + " shows " + column));
        }
        return lines;
    }
}
