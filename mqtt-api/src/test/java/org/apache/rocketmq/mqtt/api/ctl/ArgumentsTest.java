// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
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
            topics list                              | topics [] {} table false
            clients list --state Away                | clients list [] {state=away} table false
            clients list --after 1h                  | clients list [] {after=1h} table false
            publish a b --qos +1                     | publish [a, b] {qos=1} table false
            publish a b --delaySeconds 90            | publish [a, b] {delaySeconds=90} table false
            publish a b --delaySeconds 1h30m         | publish [a, b] {delaySeconds=5400} table false
            charts --period 24h                      | charts [] {period=day} table false
            bans add user a --until 1h               | bans add [user, a] {until=2027-01-31T09:00:00Z} table false
            tokens create a --expiresAt 2w           | tokens create [a] {expiresAt=2027-02-14T08:00:00Z} table false
            traces start a --until 2027-02-01T00:00+08:00 | traces start [a] {until=2027-02-01T00:00+08:00} table false
            clients move a --to now                  | clients move [a] {to=now} table false
            clients move a --to 15m                  | clients move [a] {to=2027-01-31T07:45:00Z} table false
            messages list a --after -1d              | messages list [a] {after=2027-01-30T08:00:00Z} table false
            gateways drain one                       | gateways drain [one] {} table false
            """)
    void reads(String line, String expected) {
        Arguments read = Arguments.parse(List.of(line.split(" ", -1)), () -> Instant.parse("2027-01-31T08:00:00Z"));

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
            clients sow               | clients sow: no command (did you mean mqttctl clients show?)
            client list               | client: no command (did you mean mqttctl clients list?)
            stauts                    | stauts: no command (did you mean mqttctl status?)
            clients kick a            | (did you mean mqttctl clients disconnect?)
            kick a                    | (did you mean mqttctl clients disconnect?)
            users rm a                | (did you mean mqttctl users remove?)
            tokens add a              | (did you mean mqttctl tokens create?)
            get clients               | (did you mean mqttctl clients list?)
            pub a b                   | (did you mean mqttctl publish?)
            gateways drian a          | (did you mean mqttctl gateways drain?)
            clients xyz               | clients xyz: no command (expected: one of mqttctl clients --help)
            xyz                       | xyz: no command (expected: one of mqttctl --help)
            -o json                   | no command (expected: one of mqttctl --help)
            clients show              | clients show: ID is missing (expected: mqttctl clients show ID)
            publish                   | publish: TOPIC and BODY are missing
            retained restore          | retained restore: TOPIC is missing
            clients show a b          | clients show: too many arguments (expected: mqttctl clients show ID)
            status a                  | status: takes no arguments (expected: mqttctl status [--strict])
            audit --limit             | --limit: no value (expected: one)
            audit --limt 5            | --limt: no option of audit (did you mean --limit?)
            audit --limt              | --limt: no option of audit (did you mean --limit?)
            --limt=5 audit            | --limt: no option of audit (did you mean --limit?)
            audit --lim 5             | (did you mean --limit?)
            audit -limit 5            | (did you mean --limit?)
            publish a b --delay 5     | (did you mean --delaySeconds?)
            clients forget --yse a    | --yse: no option of clients forget (did you mean --yes?)
            clients show --limt 5 -- a | --limt: no option of clients show (expected: mqttctl clients show ID)
            audit --retain            | --retain: no option of audit (expected: mqttctl audit [--kind change
            audit --limit many        | --limit many (expected: a number)
            publish a b --qos 7       | --qos 7 (expected: 0, 1, 2)
            clients list --state gone | --state gone (expected: connected, away)
            bans add user a --until 1 | --until 1 (expected: a duration such as 30m
            bans add user a --until 1M | --until 1M (expected: a duration
            bans add user a --until -1h | --until -1h (expected: a duration
            bans add user a --until 2027-01-31T08:00 | or a time such as 2027-01-31T08:00:00Z)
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
        "clients list --state aw, away",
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
