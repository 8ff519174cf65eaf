// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.codec;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the values of one type. The codec of a record lists the codecs of its components, so each format is
 * stated once. Equal values have equal bytes. Safe for any thread.
 */
public final class Codec<T> {

    public static final Codec<Boolean> FLAG = new Codec<>(ByteWriter::flag, ByteReader::flag);

    /** A number in one byte. */
    public static final Codec<Integer> U8 = new Codec<>(ByteWriter::u8, ByteReader::u8);

    /** A number in two bytes, without a sign. */
    public static final Codec<Integer> U16 =
            new Codec<>((out, value) -> out.u8(value >>> 8).u8(value), in -> in.u8() << 8 | in.u8());

    /** A number in four bytes. */
    public static final Codec<Integer> I32 = new Codec<>(ByteWriter::i32, ByteReader::i32);

    /** A number in eight bytes. */
    public static final Codec<Long> I64 = new Codec<>(ByteWriter::i64, ByteReader::i64);

    /** A number in one to ten bytes. */
    public static final Codec<Long> NUMBER = new Codec<>(ByteWriter::number, ByteReader::number);

    /** An {@code int} as a {@link #NUMBER}. */
    public static final Codec<Integer> SMALL = new Codec<>((out, value) -> out.number(value), ByteReader::small);

    /** Numbers as their differences, which are short if the numbers ascend. */
    public static final Codec<List<Long>> ASCENDING = NUMBER.list().as(Codec::sums, Codec::differences);

    public static final Codec<String> TEXT = new Codec<>(ByteWriter::text, ByteReader::text);

    /** Bytes after their length. */
    public static final Codec<byte[]> BLOCK = new Codec<>(ByteWriter::block, ByteReader::block);

    /** All remaining bytes. */
    public static final Codec<byte[]> BYTES = new Codec<>(ByteWriter::raw, ByteReader::rest);

    private static final Object[] NO_ARGUMENTS = {};

    private final BiConsumer<ByteWriter, T> writer;
    private final Function<ByteReader, T> reader;

    /** Whether the format contains all of a value. Null if it contains all of every value. */
    private final @Nullable Predicate<T> check;

    private Codec(BiConsumer<ByteWriter, T> writer, Function<ByteReader, T> reader) {
        this(writer, reader, null);
    }

    Codec(BiConsumer<ByteWriter, T> writer, Function<ByteReader, T> reader, @Nullable Predicate<T> check) {
        this.writer = writer;
        this.reader = reader;
        this.check = check;
    }

    /** A format that the other methods cannot describe. */
    public static <T> Codec<T> of(BiConsumer<ByteWriter, T> writer, Function<ByteReader, T> reader) {
        return new Codec<>(writer, reader);
    }

    public void write(ByteWriter out, @Nullable T value) {
        writer.accept(out, value);
    }

    public T read(ByteReader in) {
        return reader.apply(in);
    }

    /** Whether the format contains all of a value. */
    boolean fits(T value) {
        return check == null || check.test(value);
    }

    private boolean fitsAll(Iterable<T> values) {
        for (T value : values) { // a stream would cost more than the checks, and each log entry needs thousands
            if (!fits(value)) {
                return false;
            }
        }
        return true;
    }

    private List<T> readAll(ByteReader in, int count) {
        List<T> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(read(in));
        }
        return Collections.unmodifiableList(all);
    }

    private static List<Long> differences(List<Long> numbers) {
        List<Long> differences = new ArrayList<>(numbers.size());
        long before = 0;
        for (long number : numbers) {
            differences.add(number - before);
            before = number;
        }
        return differences;
    }

    private static List<Long> sums(List<Long> differences) {
        List<Long> numbers = new ArrayList<>(differences.size());
        long sum = 0;
        for (long difference : differences) {
            sum += difference;
            numbers.add(sum);
        }
        return Collections.unmodifiableList(numbers);
    }

    /** The check of a format that is composed of this one. */
    private <R> @Nullable Predicate<R> ifChecked(Predicate<R> composed) {
        return check == null ? null : composed;
    }

    public byte[] encode(T value) {
        ByteWriter out = new ByteWriter();
        write(out, value);
        return out.toBytes();
    }

    public T decode(byte[] bytes) {
        return decode(ByteBuffer.wrap(bytes));
    }

    /** Decodes the remaining bytes of a buffer without changing its position. Refuses invalid and additional bytes. */
    public T decode(ByteBuffer bytes) {
        ByteReader in = new ByteReader(bytes);
        T value = read(in);
        in.end();
        return value;
    }

    /** A codec for another type, which is converted from and to this one. A part that {@code to} omits is lost. */
    public <R> Codec<R> as(Function<T, R> from, Function<R, T> to) {
        return new Codec<>(
                (out, value) -> write(out, to.apply(value)),
                in -> from.apply(read(in)),
                ifChecked(value -> fits(to.apply(value))));
    }

    /** A codec for an earlier format, which is only read. */
    public Codec<T> readOnly() {
        return new Codec<>(writer, reader, value -> false);
    }

    /** Values that may be null. */
    public Codec<T> optional() {
        return new Codec<>(
                (out, value) -> {
                    out.flag(value != null);
                    if (value != null) {
                        write(out, value);
                    }
                },
                in -> in.flag() ? read(in) : null,
                ifChecked(value -> value == null || fits(value)));
    }

    public Codec<List<T>> list() {
        return list(SMALL);
    }

    /** @param count the format of the number of values */
    public Codec<List<T>> list(Codec<Integer> count) {
        return new Codec<>(
                (out, all) -> {
                    count.write(out, all.size());
                    all.forEach(each -> write(out, each));
                },
                in -> readAll(in, in.checkCount(count.read(in))),
                ifChecked(this::fitsAll));
    }

    /** One of a few values, as its index in one byte. */
    public static <T> Codec<T> numbered(String name, List<T> values) {
        return U8.as(
                index -> {
                    if (index >= values.size()) {
                        throw new IllegalArgumentException(
                                name + ": " + index + " (expected: 0.." + (values.size() - 1) + ")");
                    }
                    return values.get(index);
                },
                values::indexOf);
    }

    /** Bytes after their length, which has the given format. */
    public static Codec<byte[]> block(Codec<Integer> length) {
        return new Codec<>(
                (out, bytes) -> {
                    length.write(out, bytes.length);
                    out.raw(bytes);
                },
                in -> in.raw(length.read(in)));
    }

    /** Maps, written in the order of their keys. All formats of a key contain all of it. */
    public static <K extends Comparable<K>, V> Codec<Map<K, V>> map(Codec<K> keys, Codec<V> values) {
        return new Codec<>(
                (out, map) -> {
                    out.number(map.size());
                    Map<K, V> sorted = map.size() > 1 ? new TreeMap<>(map) : map;
                    sorted.forEach((key, value) -> {
                        keys.write(out, key);
                        values.write(out, value);
                    });
                },
                in -> {
                    int count = in.count();
                    if (count <= 1) { // most maps of a session; its records would copy a HashMap
                        return count == 0 ? Map.of() : Map.of(keys.read(in), values.read(in));
                    }
                    Map<K, V> map = new HashMap<>();
                    for (int left = count; left > 0; left--) {
                        map.put(keys.read(in), values.read(in));
                    }
                    return map;
                },
                values.ifChecked(map -> values.fitsAll(map.values())));
    }

    /** A component that a format does not contain. Only the given value can be written, and reading returns it. */
    public static <T> Codec<T> absent(@Nullable T value) {
        return new Codec<>((out, same) -> {}, in -> value, other -> Objects.equals(value, other));
    }

    /** A component that a format does not contain, because the reader knows it. Reading returns the given value. */
    public static <T> Codec<T> implied(@Nullable T value) {
        return new Codec<>((out, any) -> {}, in -> value);
    }

    /** All formats of a type by version. A value uses the first that fits, so that earlier builds can read it. */
    public static <T> Codec<T> versions(String name, List<Codec<T>> formats) {
        return new Codec<>(
                (out, value) -> {
                    int version = 1;
                    while (version < formats.size() && !formats.get(version - 1).fits(value)) {
                        version++;
                    }
                    formats.get(version - 1).write(out.u8(version), value);
                },
                in -> formats.get(in.version(name, formats.size()) - 1).read(in));
    }

    /** A record, written as its components. */
    @SuppressWarnings("unchecked") // a wrong codec fails with the first value
    public static <T> Codec<T> record(Class<T> type, Codec<?>... components) {
        RecordComponent[] declared = type.getRecordComponents();
        if (declared.length != components.length) {
            throw new IllegalArgumentException(
                    type + ": " + components.length + " codecs (expected: " + declared.length + ")");
        }
        Codec<Object>[] codecs = (Codec<Object>[]) components;
        Method[] accessors =
                Stream.of(declared).map(RecordComponent::getAccessor).toArray(Method[]::new);
        Constructor<T> constructor = constructor(
                type, Stream.of(declared).map(RecordComponent::getType).toArray(Class<?>[]::new));
        Stream.of(accessors).forEach(accessor -> accessor.setAccessible(true));
        // The last components are the newest, so they refuse a value for an old format soonest.
        int[] checked = IntStream.range(0, codecs.length)
                .map(i -> codecs.length - 1 - i)
                .filter(i -> codecs[i].check != null)
                .toArray();
        return new Codec<>(
                (out, value) -> {
                    for (int i = 0; i < codecs.length; i++) {
                        codecs[i].write(out, get(accessors[i], value));
                    }
                },
                in -> {
                    Object[] values = new Object[codecs.length];
                    for (int i = 0; i < codecs.length; i++) {
                        values[i] = codecs[i].read(in);
                    }
                    return create(constructor, values);
                },
                checked.length == 0
                        ? null
                        : value -> {
                            for (int i : checked) {
                                if (!codecs[i].fits(get(accessors[i], value))) {
                                    return false;
                                }
                            }
                            return true;
                        });
    }

    private static <T> Constructor<T> constructor(Class<T> type, Class<?>[] parameters) {
        try {
            Constructor<T> constructor = type.getDeclaredConstructor(parameters);
            constructor.setAccessible(true);
            return constructor;
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(type + " is not a record", e);
        }
    }

    private static Object get(Method accessor, Object value) {
        try {
            return accessor.invoke(value, NO_ARGUMENTS);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(accessor + " failed", e);
        }
    }

    private static <T> T create(Constructor<T> constructor, Object[] values) {
        try {
            return constructor.newInstance(values);
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(e.getTargetException().getMessage(), e.getTargetException());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(constructor + " failed", e);
        }
    }
}
