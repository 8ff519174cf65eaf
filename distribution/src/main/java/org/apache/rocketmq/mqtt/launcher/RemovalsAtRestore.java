// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.api.access.Token;
import org.apache.rocketmq.mqtt.api.access.Tokens;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.auth.Users;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.member.MemberCopy;
import org.apache.rocketmq.mqtt.meta.member.MemberFiles;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.apache.rocketmq.mqtt.meta.restore.Removal;
import org.apache.rocketmq.mqtt.meta.restore.RemovalNote;
import org.apache.rocketmq.mqtt.meta.restore.RemovalSearch;
import org.springframework.util.FileSystemUtils;

/**
 * Collects the removals in the data that one {@link Restore} replaces, and writes the {@link RemovalNote}. Damaged data
 * is the usual reason for a restore, so data that cannot be read is reported, and stops nothing. For one thread.
 */
final class RemovalsAtRestore {

    private final List<Removal> removals = new ArrayList<>();
    private final List<String> report;

    /** Writes the metadata of the backup into a new folder. */
    @FunctionalInterface
    interface Unpacking {
        void into(Path folder) throws IOException;
    }

    /** @param report gets lines for the operator */
    RemovalsAtRestore(List<String> report) {
        this.report = report;
    }

    /** Adds the users that have left a file since it had this content. */
    void compareUsers(Path file, byte[] before) {
        try {
            Set<String> gone = new HashSet<>(Users.of(file, before).names());
            gone.removeIf(Users.of(file, Files.readAllBytes(file)).names()::contains);
            gone.stream().sorted().forEach(name -> removals.add(Removal.ofLine(AccessStore.USERS, name)));
        } catch (IOException | IllegalArgumentException e) {
            unreadable(file, e);
        }
    }

    /** Adds the tokens that have left a file, or have got another secret, since it had this content. */
    void compareTokens(Path file, byte[] before) {
        try {
            Set<String> valid = Tokens.inFile(Files.readAllBytes(file)).stream()
                    .map(Token::hash)
                    .collect(Collectors.toSet());
            Tokens.inFile(before).stream()
                    .filter(token -> !valid.contains(token.hash()))
                    .forEach(token -> removals.add(Removal.ofLine(Removal.TOKENS, token.name())));
        } catch (IOException | IllegalArgumentException e) {
            unreadable(file, e);
        }
    }

    /** Writes the note for a gateway without a member. Its restore leaves the metadata as it is. */
    void noteForFiles(Path nodeFolder, AtomicFile.Preparation preparation) throws IOException {
        addPending(nodeFolder);
        if (!removals.isEmpty()) {
            RemovalNote note = RemovalNote.of(0, removals);
            note.save(nodeFolder, preparation);
            tell(namesIn(note));
        }
    }

    /** Adds the removals in the metadata of a folder, and writes the note there. It opens only copies. */
    void noteForMetadata(Path folder, Unpacking backup, AtomicFile.Preparation preparation) throws IOException {
        Path scratch = Files.createTempDirectory("restore");
        try {
            if (MemberFiles.hasMetadata(folder)) {
                search(folder, scratch.resolve("replaced"));
            }
            addPending(folder);
            if (!removals.isEmpty()) {
                noteFor(backup, scratch.resolve("backup")).save(folder, preparation);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted before the first change");
        } finally {
            FileSystemUtils.deleteRecursively(scratch);
        }
    }

    private void search(Path folder, Path copy) throws IOException, InterruptedException {
        try (MetaMember member = MemberCopy.start(MetaSettings.alone(folder), copy, Host.system())) {
            RemovalSearch search = new RemovalSearch(member::ask);
            removals.removeIf(line -> search.hasRow(line.kind(), line.name())); // it has moved into the metadata
            removals.addAll(search.removals());
        } catch (IOException | RuntimeException e) { // damaged files fail in many ways
            unreadable(folder, e);
        }
        FileSystemUtils.deleteRecursively(copy);
    }

    /** The note of an earlier restore, after which nothing has started. */
    private void addPending(Path folder) {
        try {
            RemovalNote.load(folder).ifPresent(note -> removals.addAll(note.removals()));
        } catch (IOException e) {
            unreadable(folder.resolve(RemovalNote.FILE), e);
        }
    }

    private RemovalNote noteFor(Unpacking backup, Path copy) throws InterruptedException {
        try {
            backup.into(copy);
            try (MetaMember member = MemberCopy.startIn(MetaSettings.alone(copy), Host.system())) {
                RemovalNote note = RemovalNote.of(new RemovalSearch(member::ask).revision(), removals);
                tell(note.effectsOn(member::ask));
                return note;
            }
        } catch (IOException | GatewayException e) { // without the backup's revision, no row counts as younger
            report.add("a copy of the backup cannot be opened: " + GatewayException.plainText(e));
            RemovalNote note = RemovalNote.of(Long.MAX_VALUE, removals);
            tell(namesIn(note));
            return note;
        }
    }

    private static List<String> namesIn(RemovalNote note) {
        return note.removals().stream()
                .map(each -> each.kind() + " " + each.name())
                .toList();
    }

    private void tell(List<String> names) {
        if (!names.isEmpty()) {
            report.add("removed since the backup, and again at the first start: " + PlainText.listOf(names));
        }
    }

    private void unreadable(Path path, Exception fault) {
        report.add("the removals in " + path + " cannot be read, so remove its users and tokens again: "
                + GatewayException.plainText(fault));
    }
}
