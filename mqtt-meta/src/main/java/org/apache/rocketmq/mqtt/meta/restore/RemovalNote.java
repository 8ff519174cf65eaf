// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file in which a restore notes removals for the first start. Each member may have another note, and may apply it
 * at any time, also twice: a write changes only a row that is still that of the backup.
 *
 * @param backupRevision of the last write of users, rules and tokens in the backup
 * @param removals also those that this backup has already, because another restore may follow before the start
 */
public record RemovalNote(long backupRevision, List<Removal> removals) {

    public static final String FILE = "removals";

    private static final Logger LOG = LoggerFactory.getLogger(RemovalNote.class);
    private static final int NAMES_AT_ONCE = 200;

    private static final Codec<RemovalNote> CODEC = Codec.versions(
            "note of removals",
            List.of(Codec.record(
                    RemovalNote.class,
                    Codec.NUMBER,
                    Codec.record(Removal.class, Codec.TEXT, Codec.TEXT, Codec.NUMBER, Codec.FLAG)
                            .list())));

    /** Keeps one removal for each name. */
    public static RemovalNote of(long backupRevision, Collection<Removal> removals) {
        Map<List<String>, Removal> byName = new LinkedHashMap<>();
        removals.forEach(each -> byName.merge(List.of(each.kind(), each.name()), each, Removal::with));
        return new RemovalNote(backupRevision, List.copyOf(byName.values()));
    }

    public static boolean isIn(Path folder) {
        return Files.exists(folder.resolve(FILE));
    }

    public static Optional<RemovalNote> load(Path folder) throws IOException {
        if (!isIn(folder)) {
            return Optional.empty();
        }
        byte[] content = Files.readAllBytes(folder.resolve(FILE));
        try {
            return Optional.of(CODEC.decode(content));
        } catch (RuntimeException e) {
            throw new IOException(
                    folder.resolve(FILE) + ": damaged (expected: delete it, and remove users and tokens again)", e);
        }
    }

    public void save(Path folder, AtomicFile.Preparation preparation) throws IOException {
        AtomicFile.writeSecret(folder.resolve(FILE), CODEC.encode(this), preparation);
    }

    /** Applies the note in a folder, if there is one, and then deletes it. After a failure, the note stays. */
    public static void apply(Path folder, AccessLink link) throws IOException {
        Optional<RemovalNote> note = load(folder);
        if (note.isEmpty()) {
            return;
        }
        for (List<Removal> batch : note.get().batches()) {
            note.get().apply(batch, link);
        }
        Files.delete(folder.resolve(FILE));
    }

    private void apply(List<Removal> batch, AccessLink link) throws IOException {
        String kind = batch.getFirst().kind();
        if (!takesWrites(Tenant.of(batch.getFirst().name()), link)) {
            return;
        }
        List<Edit> edits;
        do {
            edits = edits(batch, link.find(kind, namesOf(batch)));
        } while (!edits.isEmpty() && !link.write(kind, edits));
        edits.forEach(edit -> LOG.info("{}={} is removed again after a restore", kind, edit.name()));
    }

    /** The metadata refuses rows of a tenant that is being deleted, and removes them itself. */
    private static boolean takesWrites(Tenant tenant, AccessLink link) throws IOException {
        return tenant.isDefault()
                || link.find(Tenants.KIND, List.of(tenant.name())).stream()
                        .anyMatch(row -> TenantEntry.of(row).state() != TenantEntry.State.DELETING);
    }

    /** The removals that change something in this metadata, each as its kind and name. */
    public List<String> effectsOn(Function<Query, Answer> metadata) {
        List<String> effects = new ArrayList<>();
        for (List<Removal> batch : batches()) {
            String kind = batch.getFirst().kind();
            Answer found = metadata.apply(new Query.FindAccess(kind, namesOf(batch)));
            edits(batch, ((Answer.AccessPage) found).rows()).forEach(edit -> effects.add(kind + " " + edit.name()));
        }
        return effects;
    }

    /** Each batch has one kind and one tenant. */
    private List<List<Removal>> batches() {
        return removals.stream()
                .collect(Collectors.groupingBy(
                        each -> Map.entry(each.kind(), Tenant.of(each.name())),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values()
                .stream()
                .flatMap(alike -> alike.stream().gather(Gatherers.windowFixed(NAMES_AT_ONCE)))
                .toList();
    }

    private static List<String> namesOf(List<Removal> batch) {
        return batch.stream().map(Removal::name).toList();
    }

    private List<Edit> edits(List<Removal> batch, List<Row> found) {
        Map<String, Row> rows = found.stream().collect(Collectors.toMap(Row::name, row -> row));
        return batch.stream()
                .flatMap(each -> each.edit(rows.get(each.name()), backupRevision).stream())
                .toList();
    }
}
