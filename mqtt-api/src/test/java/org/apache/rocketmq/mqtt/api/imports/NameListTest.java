// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NameListTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SN1\nSN2",
                "serial\r\nSN1\r\nSN2\r\n",
                "\"Serial No.\"\r\"SN1\"\r\"SN2\"\r",
                "sep=;\nDevice ID;;\nSN1;;\n;;\nSN2;;\n",
                "# meters\n\n序列号\n SN1\u00A0\n\"SN2 \",\n",
                "Geräte-Nr\nSN1\nSN2\n",
                ",user_name\n,SN1\n,SN2\n"
            })
    void takesOneColumn(String text) {
        NameList list = new NameList(text);

        assertThat(list.faults()).isEmpty();
        assertThat(list.names()).map(NameList.Line::text).containsExactly("SN1", "SN2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"a4:cf:12:0b:33:01", "esp-A4:CF:12:0B:33:01", "Boiler room", "0012", "a#1", "o'neil", "device"})
    void keepsANameAsItIs(String name) {
        assertThat(new NameList("SN1\n" + name).names())
                .map(NameList.Line::text)
                .containsExactly("SN1", name);
    }

    @Test
    void quotesProtectANameWithSeparators() {
        assertThat(new NameList("\"CN=a,O=b\"\n\"a # \"\"b\"\"\"").names())
                .map(NameList.Line::text)
                .containsExactly("CN=a,O=b", "a # \"b\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '>', quoteCharacter = '~', textBlock = """
            SN2,Berlin                 > 2 cells
            SN2;Paris                  > 2 cells
            SN2\tRome                  > 2 cells
            username,password          > mqttctl import
            ,Berlin                    > another column
            SN2 # cellar               > text after the name
            SN2   cellar               > text after the name
            SN2，北京                   > text after the name
            "SN2                       > quotes in cell 1
            ="0012"                    > a quotation mark
            SN2`                       > a quotation mark
            'SN2'                      > a quotation mark
            SN2:secret                 > a colon
            a4:cf:12:0b:33:01:secret   > a colon
            8.61234E+14                > rounded
            SN\u200B2                  > invisible
            "#2"                       > with #
            -----BEGIN CERTIFICATE---- > another kind of file
            [devices]                  > another kind of file
            SN1                        > again, as in line 2
            serial                     > the header again
            """)
    void refusesALineByItsNumber(String line, String reason) {
        assertThat(new NameList("serial\nSN1\n" + line).faults())
                .singleElement()
                .satisfies(fault -> {
                    assertThat(fault.number()).isEqualTo(3);
                    assertThat(fault.text()).contains(reason).doesNotContain("secret");
                });
    }

    @Test
    void takesNoLineOfAQuotedCellForAName() {
        NameList list = new NameList("# 5\" meters, new\nSN1\n\"SN2\nSN3\nSN4\"\nSN5;\nSN6,");

        assertThat(list.names()).map(NameList.Line::text).containsExactly("SN1", "SN5");
        assertThat(list.faults()).map(NameList.Line::number).containsExactly(3, 7);
    }

    @Test
    void takesNoTitleAboveTheHeaderForAName() {
        NameList list = new NameList("Meters of March\n\nserial\nSN1\n");

        assertThat(list.faults()).map(NameList.Line::number).containsExactly(1);
    }
}
