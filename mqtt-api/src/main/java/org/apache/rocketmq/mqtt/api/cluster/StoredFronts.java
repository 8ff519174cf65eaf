// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.cluster;

import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks.FrontProcess;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;

/** Keeps the fronts that have not announced a stop in the metadata: each is the name of a bookmark. Any thread. */
record StoredFronts(Bookmarks bookmarks) {
    private static final String PREFIX = "fronts/";
    private static final String ROW = PREFIX + "front/";

    /** Lets one change at a time replace what it has read. */
    private static final String VERSION = PREFIX + "version";

    private static final Codec<Row> FORMAT = Codec.versions(
            "front", List.of(Codec.record(Row.class, Codec.TEXT, Codec.TEXT, Codec.NUMBER, Codec.TEXT, Codec.NUMBER)));

    /** @param lostMillis 0 unless the gateways have found that none has a link to it */
    record Row(String name, String version, long startedMillis, String address, long lostMillis) {
        static Row of(FrontProcess run, String address) {
            return new Row(run.name(), run.version(), run.startedMillis(), address, 0);
        }

        boolean isLost() {
            return lostMillis != 0;
        }

        Row lostAt(long millis) {
            return new Row(name, version, startedMillis, address, millis);
        }
    }

    /** @param rows by name */
    record Rows(long version, Map<String, Row> rows) {}

    CompletionStage<Rows> load() {
        return bookmarks.load(PREFIX).thenApply(stored -> {
            Map<String, Row> rows = new TreeMap<>();
            stored.keySet().stream()
                    .filter(key -> key.startsWith(ROW))
                    .map(key -> FORMAT.decode(Base64.getDecoder().decode(key.substring(ROW.length()))))
                    .forEach(row -> rows.put(row.name(), row));
            return new Rows(stored.getOrDefault(VERSION, -1L), rows);
        });
    }

    /** Returns false, and changes nothing, if another change was faster. */
    CompletionStage<Boolean> replace(Rows read, Map<String, Row> next) {
        Map<String, Long> changes = new HashMap<>();
        read.rows.values().stream()
                .filter(row -> !row.equals(next.get(row.name())))
                .forEach(row -> changes.put(keyOf(row), -1L));
        next.values().stream()
                .filter(row -> !row.equals(read.rows.get(row.name())))
                .forEach(row -> changes.put(keyOf(row), 0L));
        changes.put(VERSION, read.version + 1);
        return bookmarks.saveIf(Map.of(VERSION, read.version), changes);
    }

    private static String keyOf(Row row) {
        return ROW + Base64.getEncoder().encodeToString(FORMAT.encode(row));
    }
}
