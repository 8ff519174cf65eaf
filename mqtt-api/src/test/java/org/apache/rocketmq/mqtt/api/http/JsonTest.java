// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonTest {

    record Part(@Nullable Integer qos) {}

    record Values(
            boolean dryRun,
            @Nullable Boolean will,
            @Nullable Integer qos,
            @Nullable Long seconds,
            @Nullable List<String> texts) {}

    record Sample(
            @Nullable String topic,
            @Nullable Instant until,
            @Nullable List<Part> parts) {}

    private static Sample read(String json) {
        return Json.readStrictly(json.getBytes(StandardCharsets.UTF_8), Sample.class, Scope.CLUSTER);
    }

    private static Values values(String json) {
        return Json.readStrictly(json.getBytes(StandardCharsets.UTF_8), Values.class, Scope.CLUSTER);
    }

    @Test
    void readsARecord() {
        assertThat(read("{\"topic\":\"a\",\"until\":\"2027-01-31T01:00:00+01:00\",\"parts\":[{\"qos\":1}]}"))
                .isEqualTo(new Sample("a", Instant.parse("2027-01-31T00:00:00Z"), List.of(new Part(1))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"until\":\"tomorrow\"}        | until: tomorrow (expected: a time such as 2027-01-31T00:00:00Z)",
                "{\"topic\":{\"a\":1}}           | topic: {\"a\":1} (expected: text)",
                "{\"parts\":7}                   | parts: 7 (expected: a list)",
                "{\"parts\":[{},{\"qos\":\"x\"}]} | parts[1].qos: x (expected: a whole number)",
                "{\"topik\":\"a\"}               | property: topik (expected: topic, until, parts)",
                "{\"parts\":[{},{\"sos\":1}]}   | property: parts[1].sos (expected: qos)",
                "{\"parts\":[null]}              | parts[0]: null (expected: an object)",
                "{\"until\":\"+999999999-01-01T00:00:00Z\"}"
                        + " | until: +999999999-01-01T00:00:00Z (expected: a time such as 2027-01-31T00:00:00Z)",
                "{\"topic\":\"a\",\"topic\":\"a\"} | property: topic is there twice (expected: once)",
                "{\"parts\":[{\"qos\":1,\"qos\":2}]} | property: qos is there twice (expected: once)",
                "21.5                            | body: 21.5 (expected: a JSON object)",
                "''                              | body: empty (expected: a JSON object)",
            })
    void namesTheWrongValueAndWhatWasExpected(String json, String detail) {
        assertThatThrownBy(() -> read(json)).isInstanceOf(ApiException.class).hasMessage(detail);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"will\":\"yes\"}         | will: yes (expected: true or false)",
                "{\"will\":1}                | will: 1 (expected: true or false)",
                "{\"dryRun\":null}           | dryRun: null (expected: true or false)",
                "{\"qos\":1.5}               | qos: 1.5 (expected: a whole number)",
                "{\"qos\":true}              | qos: true (expected: a whole number)",
                "{\"qos\":\"\"}              | qos:  (expected: a whole number)",
                "{\"qos\":4294967297}        | qos: 4294967297 (expected: fewer digits)",
                "{\"seconds\":1e30}          | seconds: 1e30 (expected: a whole number)",
                "{\"texts\":[\"a\",null]}    | texts[1]: null (expected: text)",
            })
    void refusesValuesThatItWouldHaveToChange(String json, String detail) {
        assertThatThrownBy(() -> values(json)).isInstanceOf(ApiException.class).hasMessage(detail);
    }

    @Test
    void readsValuesOfOtherTypesThatHaveOneMeaning() {
        assertThat(
                        values(
                                "{\"dryRun\":\"true\",\"will\":\"False\",\"qos\":\"1\",\"seconds\":6e1,\"texts\":[21.50,true]}"))
                .isEqualTo(new Values(true, false, 1, 60L, List.of("21.50", "true")));
        assertThat(values("{\"will\":null,\"qos\":2.0}")).isEqualTo(new Values(false, null, 2, null, null));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"topic\": \"a\"               | End of input at line 1 column 14 path $.topic",
                "{\"topic\":\"a\"} // comment      | not valid at line 1 column 16 path $",
                "{\"topic\":\"a\"} {}              | not valid at line 1 column 16 path $",
            })
    void namesThePlaceWhereTheTextIsNoJson(String json, String detail) {
        assertThatThrownBy(() -> read(json))
                .isInstanceOf(ApiException.class)
                .hasMessage("body: " + detail + " (expected: a JSON object)");
    }

    @Test
    void shortensTheNamesAroundAMistake() {
        assertThatThrownBy(() -> read("{\"" + "a".repeat(1_000) + "\":"))
                .hasMessage("body: End of input at line 1 column 1005 path $." + "a".repeat(58)
                        + "... (expected: a JSON object)");
    }

    @Test
    void ignoresAByteOrderMark() {
        assertThat(read("\uFEFF{\"topic\":\"a\"}").topic()).isEqualTo("a");
    }

    @Test
    void readsWhatAnotherGatewayHasWritten() {
        byte[] json = "{\"topic\":\"a\",\"ofALaterVersion\":1}".getBytes(StandardCharsets.UTF_8);

        assertThat(Json.read(json, Sample.class)).isEqualTo(new Sample("a", null, null));
        assertThat(Json.read(Json.write(new Sample("b", Instant.EPOCH, List.of())), Sample.class))
                .isEqualTo(new Sample("b", Instant.EPOCH, List.of()));
    }

    @ParameterizedTest
    @CsvSource({"\"\\ud800\"", "\"\\udc00\\ud800\"", "\"\u00FF\"", "\"\u00C3\"", "\"\u00ED\u00A0\u0080\""})
    void namesTheValueThatIsNoUnicode(String value) {
        byte[] texts = ("{\"texts\":[\"a\"," + value + "]}").getBytes(StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> Json.readStrictly(texts, Values.class, Scope.CLUSTER))
                .isInstanceOf(ApiException.class)
                .hasMessageMatching("body: not valid Unicode at path \\$\\.texts\\[1] .*");
    }

    @Test
    void readsAllOfUnicode() {
        assertThat(values("{\"texts\":[\"é\uFFFD\uD83D\uDE00\",\"\\ud83d\\ude00\"]}")
                        .texts())
                .containsExactly("é\uFFFD\uD83D\uDE00", "\uD83D\uDE00");
    }

    @Test
    void acceptsWhatHasOneClearMeaning() {
        assertThat(read("{\"topic\":\"a\n\tb\"}").topic()).isEqualTo("a\n\tb");
        assertThat(read("{'topic':'a'}").topic()).isEqualTo("a");
        assertThat(read("{topic:a}").topic()).isEqualTo("a");
    }
}
