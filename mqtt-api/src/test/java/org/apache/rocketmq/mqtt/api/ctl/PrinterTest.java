// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PrinterTest {

    @Test
    void aVeryLongCellStaysWholeAndWidensNoOtherLine() {
        String ciphers = "x".repeat(400);
        String items = "[{value: '" + ciphers + "', note: a}, {value: '1883', note: b}]";
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        new Printer(new PrintStream(out, true, UTF_8))
                .table(JsonParser.parseString(items).getAsJsonArray(), List.of("value", "note"));

        assertThat(out.toString(UTF_8).lines()).containsExactly("value  note", ciphers + "  a", "1883   b");
    }
}
