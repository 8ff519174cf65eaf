// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.file.FormerList;
import org.junit.jupiter.api.Test;

/** Scripts that call {@code mqttctl} of an earlier build also work with this one. */
final class FormerCommandsTest {

    /** What the end of the help names for all commands: options, formats, variables and exit codes. */
    private static final Pattern COMMON =
            Pattern.compile("(?<= {2})--?[a-z]+|\\bjsonl?\\b|MQTT_\\w+|(?<=[:,] )\\d+ [a-z ]+");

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
        String help = CtlMain.help();
        COMMON.matcher(help.substring(help.indexOf("\noptions:")))
                .results()
                .forEach(found -> lines.add("all commands: " + found.group()));
        return lines;
    }
}
