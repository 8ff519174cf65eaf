// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads RocksDB into a process that may have another version of it, as a broker does. Class loaders do not separate the
 * two: the dynamic linker gives all libraries one instance of each "GNU unique" symbol. One version would then free the
 * cache entries of the other, and the process would crash.
 */
final class PrivateRocksLibrary {

    private static final int ELF_MAGIC = 0x464C457F;
    private static final short ELF_64_LITTLE_ENDIAN = 0x0102;

    // Offsets in the header of the file, of a section and of a symbol, and values, by their names in elf(5).
    private static final int EI_CLASS = 4;
    private static final int E_SHOFF = 0x28;
    private static final int E_SHENTSIZE = 0x3A;
    private static final int E_SHNUM = 0x3C;
    private static final int SH_TYPE = 4;
    private static final int SH_OFFSET = 0x18;
    private static final int SH_SIZE = 0x20;
    private static final int ST_INFO = 4;
    private static final int SHT_DYNSYM = 11;
    private static final int STB_WEAK = 2;
    private static final int STB_GNU_UNIQUE = 10;

    private static final int SYMBOL_BYTES = 24;

    private PrivateRocksLibrary() {}

    /** @param folder takes a changed copy of the library */
    static void load(Path folder) throws IOException {
        String name = Environment.getJniLibraryFileName("rocksdb");
        try (InputStream packed = RocksDB.class.getResourceAsStream("/" + name)) {
            byte[] library = Objects.requireNonNull(packed, name + " is not in the jar of RocksDB")
                    .readAllBytes();
            weakenUniqueSymbols(library);
            Files.write(
                    folder.resolve(Environment.getJniLibraryFileName("rocksdbjni")),
                    library); // RocksDB looks for this name
        }
        RocksDB.loadLibrary(List.of(folder.toString()));
    }

    /** Has the effect of GCC's {@code -fno-gnu-unique}: libraries that Java loads do not share weak symbols. */
    static void weakenUniqueSymbols(byte[] library) {
        ByteBuffer elf = ByteBuffer.wrap(library).order(ByteOrder.LITTLE_ENDIAN);
        if (elf.getInt(0) != ELF_MAGIC || elf.getShort(EI_CLASS) != ELF_64_LITTLE_ENDIAN) {
            throw new IllegalStateException(
                    "metaAddr: empty (expected: metadata members; inside a broker, a gateway stores its own metadata only on 64-bit Linux)");
        }
        for (int number = 0; number < elf.getShort(E_SHNUM); number++) {
            int section = Math.toIntExact(elf.getLong(E_SHOFF)) + number * elf.getShort(E_SHENTSIZE);
            if (elf.getInt(section + SH_TYPE) == SHT_DYNSYM) {
                int start = Math.toIntExact(elf.getLong(section + SH_OFFSET));
                weaken(library, start, start + Math.toIntExact(elf.getLong(section + SH_SIZE)));
            }
        }
    }

    private static void weaken(byte[] library, int start, int end) {
        for (int info = start + ST_INFO; info < end; info += SYMBOL_BYTES) {
            if ((library[info] & 0xFF) >> 4 == STB_GNU_UNIQUE) {
                library[info] = (byte) ((STB_WEAK << 4) | (library[info] & 0x0F));
            }
        }
    }
}
