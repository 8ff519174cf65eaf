// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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

    // The names have the same length, so that one can replace the other inside a library.
    private static final String RUNTIME = "libstdc++.so.6";
    private static final String OWN_RUNTIME = "libstdc++.mqtt";

    private PrivateRocksLibrary() {}

    /** @param folder takes a changed copy of the library */
    static void load(Path folder) throws IOException {
        String name = Environment.getJniLibraryFileName("rocksdb");
        try (InputStream packed = RocksDB.class.getResourceAsStream("/" + name)) {
            byte[] library = Objects.requireNonNull(packed, name + " is not in the jar of RocksDB")
                    .readAllBytes();
            weakenUniqueSymbols(library);
            Optional<Path> runtime = loadedRuntime();
            if (runtime.isPresent()) {
                loadCopy(runtime.get(), folder);
                renameRuntime(library);
            }
            Files.write(
                    folder.resolve(Environment.getJniLibraryFileName("rocksdbjni")),
                    library); // RocksDB looks for this name
        }
        RocksDB.loadLibrary(List.of(folder.toString()));
    }

    /** The file of the C++ runtime, if this process has loaded it. */
    private static Optional<Path> loadedRuntime() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/maps"), ISO_8859_1).stream()
                .filter(line -> line.contains("/" + RUNTIME))
                .map(line -> Path.of(line.substring(line.indexOf('/'))))
                .findFirst();
    }

    /**
     * Some JVMs, such as Temurin, do not load the C++ runtime, so the broker's RocksDB loads it. That RocksDB contains parts
     * of an older runtime, and the linker binds the runtime's own calls to these parts. Our RocksDB would get objects that
     * the older code has initialized, and crash. A copy with another name is bound to itself.
     * See {@code BrokerPluginTest#sessionSurvivesTheKillOfABroker5WithItsOwnRocksDb}.
     */
    @SuppressWarnings("restricted")
    private static void loadCopy(Path runtime, Path folder) throws IOException {
        byte[] copy = Files.readAllBytes(runtime);
        weakenUniqueSymbols(copy);
        renameRuntime(copy);
        System.load(
                Files.write(folder.resolve(OWN_RUNTIME), copy).toAbsolutePath().toString());
    }

    /** Changes the name that the runtime gives itself, or by which a library asks for it. */
    static void renameRuntime(byte[] library) {
        byte[] name = (RUNTIME + '\0').getBytes(ISO_8859_1);
        byte[] own = OWN_RUNTIME.getBytes(ISO_8859_1);
        for (int at = 0; at <= library.length - name.length; at++) {
            if (library[at] == name[0] && Arrays.equals(library, at, at + name.length, name, 0, name.length)) {
                System.arraycopy(own, 0, library, at, own.length);
            }
        }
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
