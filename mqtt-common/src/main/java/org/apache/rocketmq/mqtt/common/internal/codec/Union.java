// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.codec;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Builds a codec for several record types, which writes the tag of the type before each value. */
public final class Union<T> {

    private final String name;
    private final Map<Class<?>, Integer> tags = new HashMap<>();

    /** The versions of the format of each type, by tag. */
    private final Map<Integer, List<Codec<T>>> formats = new TreeMap<>();

    /** @param name name for messages about unknown tags and versions */
    public Union(String name) {
        this.name = name;
    }

    /** Adds a type, or the next version of its format if the tag exists. The last tag of a type is written. */
    @SuppressWarnings("unchecked") // each value is written by the codec of its class
    public Union<T> add(int tag, Class<? extends T> type, Codec<?>... components) {
        formats.computeIfAbsent(tag, _ -> new ArrayList<>()).add((Codec<T>) Codec.record(type, components));
        tags.put(type, tag);
        return this;
    }

    /** A codec for types that have one version each. */
    public Codec<T> codec() {
        return codec((tag, versions) -> versions.get(0));
    }

    /** A codec that writes a version after each tag. */
    public Codec<T> versionedCodec() {
        return codec((tag, versions) -> Codec.versions(name + " " + tag, versions));
    }

    private Codec<T> codec(BiFunction<Integer, List<Codec<T>>, Codec<T>> ofTag) {
        Map<Integer, Codec<T>> byTag = new HashMap<>();
        formats.forEach((tag, versions) -> byTag.put(tag, ofTag.apply(tag, versions)));
        return new Codec<>(
                (out, value) -> {
                    int tag = tags.getOrDefault(value.getClass(), 0);
                    find(byTag, tag).write(out.u8(tag), value);
                },
                in -> find(byTag, in.u8()).read(in),
                value -> {
                    Codec<T> codec = byTag.get(tags.getOrDefault(value.getClass(), 0));
                    return codec != null && codec.fits(value);
                });
    }

    private Codec<T> find(Map<Integer, Codec<T>> byTag, int tag) {
        Codec<T> codec = byTag.get(tag);
        if (codec == null) {
            throw new IllegalArgumentException(name + " tag: " + tag + " (expected: 1.." + byTag.size() + ")");
        }
        return codec;
    }
}
