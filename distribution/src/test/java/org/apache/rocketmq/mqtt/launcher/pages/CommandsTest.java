// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.api.ctl.CtlMain;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages use only commands and options that the help of the scripts lists. */
final class CommandsTest {

    private static final String USER = "alice";

    @ParameterizedTest
    @ValueSource(strings = {"mqtt.sh", "meta.sh", "front.sh"})
    void everyCommandAndOptionIsInTheHelpOfItsScript(String script) throws Exception {
        Pattern command = Pattern.compile("bin/" + Pattern.quote(script) + "((?: [-a-z]++(?!\\.\\w))+)");
        Set<String> used = new TreeSet<>();
        for (Path page : Page.all().keySet()) {
            command.matcher(Files.readString(Page.REPOSITORY.resolve(page)))
                    .results()
                    .forEach(found ->
                            used.addAll(Arrays.asList(found.group(1).strip().split(" "))));
        }
        used.remove(USER);

        Set<String> known = new TreeSet<>(Arrays.asList(help(script).split("[^-a-z]+")));
        assertThat(used).contains("start").isSubsetOf(known);
    }

    @Test
    void everyCommandOfMqttctlIsInItsHelp() throws IOException {
        Pattern command = Pattern.compile("bin/mqttctl ([a-z]+(?: [a-z]+)?)");
        Set<String> used = new TreeSet<>();
        for (Path page : Page.all().keySet()) {
            command.matcher(Files.readString(Page.REPOSITORY.resolve(page)))
                    .results()
                    .forEach(found -> used.add(found.group(1)));
        }
        used.remove("help");

        String help = CtlMain.help();
        assertThat(used).contains("status").allSatisfy(words -> assertThat(help).contains("\n  " + words));
    }

    private static String help(String script) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("sh", "bin/" + script, "help")
                .redirectErrorStream(true)
                .start();
        String help = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(help).isZero();
        return help;
    }
}
