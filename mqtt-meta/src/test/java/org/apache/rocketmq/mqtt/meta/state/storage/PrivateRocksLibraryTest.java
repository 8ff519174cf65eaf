// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** BrokerPluginTest loads the library beside that of a broker. */
final class PrivateRocksLibraryTest {

    @Test
    void changesOnlyTheBindingOfUniqueSymbols() {
        byte[] library = withSymbols(0xA1, 0x12, 0xA6);

        PrivateRocksLibrary.weakenUniqueSymbols(library);

        assertThat(library).isEqualTo(withSymbols(0x21, 0x12, 0x26));
    }

    @Test
    void renamesOnlyTheWholeNameOfTheRuntime() {
        byte[] library = "libstdc++.so.6.0\0libstdc++.so.6\0".getBytes(ISO_8859_1);

        PrivateRocksLibrary.renameRuntime(library);

        assertThat(library).asString(ISO_8859_1).isEqualTo("libstdc++.so.6.0\0libstdc++.mqtt\0");
    }

    @Test
    void refusesALibraryOfAnotherSystem() {
        assertThatThrownBy(() -> PrivateRocksLibrary.weakenUniqueSymbols(new byte[64]))
                .hasMessageContainingAll("metaAddr", "Linux");
    }

    /** An ELF file with two sections, of which the second has the symbols. All other bytes look like unique symbols. */
    private static byte[] withSymbols(int... infos) {
        byte[] bytes = new byte[400];
        Arrays.fill(bytes, (byte) 0xA1);
        ByteBuffer file = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        file.put(new byte[] {0x7F, 'E', 'L', 'F', 2, 1});
        file.putLong(40, 64).putShort(58, (short) 64).putShort(60, (short) 2);
        file.putInt(128 + 4, 11).putLong(128 + 24, 240).putLong(128 + 32, 24L * infos.length);
        for (int i = 0; i < infos.length; i++) {
            bytes[240 + 24 * i + 4] = (byte) infos[i];
        }
        return bytes;
    }
}
