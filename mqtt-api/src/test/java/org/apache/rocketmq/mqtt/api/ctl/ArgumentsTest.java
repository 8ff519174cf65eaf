// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ArgumentsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            clients list --limit 5                   | clients list [] {limit=5} table false
            clients list --limit=5 --output=json     | clients list [] {limit=5} json false
            -o jsonl --limit 5 clients --user a list | clients list [] {limit=5, user=a} jsonl false
            clients list --limit 1 --limit 2         | clients list [] {limit=2} table false
            clients list --prefix=a=b --user=        | clients list [] {prefix=a=b, user=} table false
            clients forget a --reason --yes          | clients forget [a] {reason=--yes} table false
            clients forget a --reason -- --yes       | clients forget [a] {reason=--} table true
            clients forget --yes a --yes             | clients forget [a] {} table true
            clients forget a --yes=false             | clients forget [a] {} table false
            clients show -- --limit                  | clients show [--limit] {} table false
            publish -- --a --                        | publish [--a, --] {} table false
            publish --retain a true                  | publish [a, true] {retain=true} table false
            publish -online -5                       | publish [-online, -5] {} table false
            publish @pom.xml -                       | publish [@pom.xml, -] {} table false
            publish ${user.name} "a"                 | publish [${user.name}, "a"] {} table false
            publish clients list                     | publish [clients, list] {} table false
            gateways                                 | gateways [] {} table false
            gateways drain one                       | gateways drain [one] {} table false
            """)
    void reads(String line, String expected) {
        Arguments read = Arguments.parse(List.of(line.split(" ", -1)));

        assertThat("%s %s %s %s %s"
                        .formatted(
                                read.command().words(),
                                read.values(),
                                read.options(),
                                read.output(),
                                read.isConfirmed()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            clients sow               | clients sow: no command (expected: one of mqttctl help)
            clients show              | 0 arguments (expected: mqttctl clients show ID)
            audit --limit             | --limit: no value (expected: one)
            audit --limt 5            | --limt (expected: mqttctl audit [--kind VALUE] [--who VALUE] [--text VALUE] [--limit VALUE])
            --limt=5 audit            | --limt (expected: mqttctl audit [--kind VALUE] [--who VALUE] [--text VALUE] [--limit VALUE])
            audit --lim 5             | --lim (expected: mqttctl audit [--kind VALUE] [--who VALUE] [--text VALUE] [--limit VALUE])
            clients show --limt 5 -- a | --limt (expected: mqttctl clients show ID)
            audit --retain            | --retain (expected: mqttctl audit [--kind VALUE] [--who VALUE] [--text VALUE] [--limit VALUE])
            audit -o xml              | output: xml (expected: table, json, jsonl)
            audit --yes=perhaps       | perhaps
            """)
    void namesWhatIsWrong(String line, String message) {
        assertThatThrownBy(() -> Arguments.parse(List.of(line.split(" ", -1))))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aPayloadMayBeEmpty() {
        assertThat(Arguments.parse(List.of("publish", "a", "")).values()).containsExactly("a", "");
    }

    @ParameterizedTest
    @CsvSource({
        "cli, clients",
        "clients sh, show",
        "clients list --pre, --prefix",
        "gateways dr, drain",
        "audit -o t, table"
    })
    void bashCompletes(String typed, String completed, @TempDir Path folder) throws Exception {
        Path script = Files.writeString(folder.resolve("completion"), Syntax.completion());
        Process bash = new ProcessBuilder("bash", "-c", """
                        source "$0"
                        COMP_WORDS=(mqttctl $1) COMP_LINE="mqttctl $1"
                        COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
                        _complete_mqttctl
                        echo "${COMPREPLY[*]}"
                        """, script.toString(), typed).start();

        assertThat(new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip())
                .isEqualTo(completed);
    }
}
