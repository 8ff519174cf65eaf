// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.tls.RevocationLists;
import org.apache.rocketmq.mqtt.launcher.config.HomeFiles;
import org.apache.rocketmq.mqtt.launcher.process.DataFolder;
import org.apache.rocketmq.mqtt.launcher.process.Folders;
import org.apache.rocketmq.mqtt.meta.member.MemberFiles;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;

/**
 * Restores a {@link Backup} while no process uses the data. It checks the whole backup before the first change, and
 * deletes nothing: what it replaces gets a name with {@link #REPLACED}. New files belong to the owner of the home
 * folder, and only this user can read them. It notes the removals since the backup for the first start.
 */
final class Restore {

    static final String REPLACED = "before-restore";

    private final ZipFile zip;
    private final Path home;
    private final UserPrincipal owner;
    private final String suffix = REPLACED + "-" + Instant.now().toString().replace(":", "");
    private final List<String> report = new ArrayList<>();
    private final RemovalsAtRestore removals = new RemovalsAtRestore(report);

    private Restore(ZipFile zip, Path home) throws IOException {
        this.zip = zip;
        this.home = home.toAbsolutePath().normalize();
        this.owner = Files.getOwner(this.home);
    }

    /**
     * @param metadataOnly whether to keep everything else, as for the backup of another member
     * @return lines for the operator
     */
    static List<String> run(Path file, Folders folders, Map<String, String> environment, boolean metadataOnly)
            throws IOException {
        try (ZipFile zip = new ZipFile(file.toFile())) {
            Restore restore = new Restore(zip, folders.home);
            restore.verify();
            restore.checkFormat();
            if (metadataOnly) {
                restore.restoreMetadataOnly(HomeFiles.load(folders.configuration, folders.home, environment));
            } else {
                restore.restoreAll(restore.namedByBackup(environment));
            }
            return restore.report;
        } catch (ZipException e) {
            throw new IOException(file + ": " + e.getMessage() + " (expected: a complete backup)", e);
        }
    }

    private void verify() throws IOException {
        if (!Backup.COMMENT.equals(zip.getComment())) {
            throw new ZipException("another kind of file, or of a later release");
        }
        for (ZipEntry entry : zip.stream().toList()) {
            List<String> parts = Arrays.asList(entry.getName().split("/", -1));
            if (parts.contains("..") || parts.contains("")) {
                throw new ZipException(entry + " is not a path inside its folder");
            }
            try (CheckedInputStream content = new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
                content.transferTo(OutputStream.nullOutputStream());
                if (content.getChecksum().getValue() != entry.getCrc()) {
                    throw new ZipException(entry + " is damaged");
                }
            }
        }
    }

    private void checkFormat() throws IOException {
        ZipEntry partition = zip.getEntry(Backup.META + "group");
        if (partition == null) {
            return;
        }
        Path folder = Files.createTempDirectory("restore");
        try {
            write(partition, folder.resolve("group"));
            MemberFiles.checkFormat(folder);
        } catch (IOException e) {
            throw new IOException(zip.getName() + ": " + GatewayException.plainText(e), e);
        } finally {
            FileSystemUtils.deleteRecursively(folder);
        }
    }

    /** The configuration in the backup decides where the other files belong. */
    private HomeFiles namedByBackup(Map<String, String> environment) throws IOException {
        Path configuration = Files.createTempDirectory("restore");
        try {
            for (Map.Entry<String, ZipEntry> each : entries(Backup.CONF).entrySet()) {
                write(each.getValue(), configuration.resolve(each.getKey()));
            }
            return HomeFiles.load(configuration, home, environment);
        } finally {
            FileSystemUtils.deleteRecursively(configuration);
        }
    }

    private void restoreMetadataOnly(HomeFiles named) throws IOException {
        if (entries(Backup.META).isEmpty()) {
            throw new IOException(zip.getName() + ": has no metadata (expected: the backup of a member)");
        }
        try (DataFolder meta = lock(named.metaDirectory())) {
            replaceMetadata(meta.path());
        }
    }

    private void restoreAll(HomeFiles named) throws IOException {
        Map<Path, ZipEntry> files = new TreeMap<>();
        entries(Backup.CONF)
                .forEach((name, entry) -> files.put(home.resolve("conf").resolve(name), entry));
        entries(Backup.EXT)
                .forEach((name, entry) -> files.put(home.resolve("ext").resolve(name), entry));
        for (Map.Entry<String, ZipEntry> each : entries(Backup.KEYS).entrySet()) {
            Path target = named.files().get(each.getKey());
            if (target == null) {
                throw new IOException(each.getKey() + ": not set, but the backup has its file (expected: the variables"
                        + " with which the backup was made)");
            }
            files.put(target, each.getValue());
        }
        try (DataFolder node = entries(Backup.NODE).isEmpty() ? null : lock(named.nodeDirectory());
                DataFolder meta = entries(Backup.META).isEmpty() ? null : lock(named.metaDirectory())) {
            if (node != null) {
                entries(Backup.NODE)
                        .forEach((name, entry) -> files.put(node.path().resolve(name), entry));
                if (named.isOfNodes()) { // all nodes may get this backup, and need different names
                    files.remove(node.path().resolve("name"));
                }
                if (isThisInstallation(node.path())) {
                    compareIfChanged(named.files().get("usersFile"), files, removals::compareUsers);
                    compareIfChanged(named.files().get("apiTokensFile"), files, removals::compareTokens);
                }
                if (meta == null) {
                    removals.noteForFiles(node.path(), this::giveToOwner);
                }
            }
            if (meta != null) {
                replaceMetadata(meta.path());
            }
            for (Map.Entry<Path, ZipEntry> each : files.entrySet()) {
                replaceFile(each.getValue(), each.getKey());
            }
        }
    }

    /** In another installation, a missing line does not mean that it was removed. Each gateway has its own token. */
    private boolean isThisInstallation(Path nodeFolder) throws IOException {
        ZipEntry token = zip.getEntry(Backup.NODE + "admin-token");
        return token != null && hasContent(nodeFolder.resolve("admin-token"), token);
    }

    /** A file from before the backup lacks the lines that were added later. A file without a byte is damaged. */
    private void compareIfChanged(@Nullable Path file, Map<Path, ZipEntry> files, BiConsumer<Path, byte[]> comparison)
            throws IOException {
        ZipEntry entry = file == null ? null : files.get(file);
        if (file != null
                && entry != null
                && Files.exists(file)
                && Files.size(file) > 0
                && Files.getLastModifiedTime(file).compareTo(entry.getLastModifiedTime()) > 0) {
            comparison.accept(file, contentOf(entry));
        }
    }

    private boolean hasContent(Path file, ZipEntry entry) throws IOException {
        return Files.exists(file) && Arrays.equals(contentOf(entry), Files.readAllBytes(file));
    }

    private byte[] contentOf(ZipEntry entry) throws IOException {
        try (InputStream content = zip.getInputStream(entry)) {
            return content.readAllBytes();
        }
    }

    private DataFolder lock(Path folder) throws IOException {
        createFolder(folder);
        DataFolder locked = DataFolder.open(folder);
        giveToOwner(folder.resolve(DataFolder.LOCK));
        return locked;
    }

    /** Moves the old metadata into a subfolder, because the folder itself may be a mount point. */
    private void replaceMetadata(Path folder) throws IOException {
        long bytes = entries(Backup.META).values().stream()
                .mapToLong(ZipEntry::getSize)
                .sum();
        long free = Files.getFileStore(folder).getUsableSpace();
        if (free < bytes) {
            throw new IOException(folder + ": " + free + " bytes are free (expected: more than " + bytes + ")");
        }
        removals.noteForMetadata(folder, this::writeMetadata, this::giveToOwner);
        Path replaced = folder.resolve(suffix);
        try (Stream<Path> present = Files.list(folder)) {
            for (Path old : present.filter(MemberFiles::isOwn).toList()) {
                createFolder(replaced);
                Files.move(old, replaced.resolve(old.getFileName()));
            }
        }
        writeMetadata(folder);
        giveToOwner(Files.createFile(folder.resolve(MemberFiles.RESTORED)));
        restored(folder, replaced);
    }

    private void writeMetadata(Path folder) throws IOException {
        for (Map.Entry<String, ZipEntry> each : entries(Backup.META).entrySet()) {
            write(each.getValue(), folder.resolve(each.getKey()));
        }
    }

    /** Leaves an equal file alone, which may be in a folder that cannot be written. */
    private void replaceFile(ZipEntry entry, Path target) throws IOException {
        Path replaced = target.resolveSibling(target.getFileName() + "." + suffix);
        if (hasContent(target, entry)) {
            return;
        }
        if (isLaterRevocationList(target, entry)) {
            report.add("kept " + target + ", because the list of the backup would revive revoked certificates");
            return;
        }
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            Files.move(target, replaced);
        }
        write(entry, target);
        // The restore of a younger backup must not take the lines that this file lacks for removed.
        Files.setLastModifiedTime(target, entry.getLastModifiedTime());
        restored(target, replaced);
    }

    /** The times of lists have whole seconds, so of two lists with one time the present one stays. */
    private boolean isLaterRevocationList(Path target, ZipEntry entry) throws IOException {
        Optional<Instant> present =
                Files.exists(target) ? RevocationLists.issuedAt(Files.readAllBytes(target)) : Optional.empty();
        return present.isPresent()
                && RevocationLists.issuedAt(contentOf(entry))
                        .filter(present.get()::isBefore)
                        .isEmpty();
    }

    private void restored(Path target, Path replaced) {
        report.add(
                "restored " + target + (Files.exists(replaced) ? " (replaced: " + replaced.getFileName() + ")" : ""));
    }

    private void write(ZipEntry entry, Path target) throws IOException {
        createFolder(target.resolve("..").normalize());
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (InputStream content = zip.getInputStream(entry);
                FileChannel file = FileChannel.open(target, options, AtomicFile.OWNER_ONLY)) {
            content.transferTo(Channels.newOutputStream(file));
            file.force(true);
        }
        giveToOwner(target);
    }

    private void createFolder(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            createFolder(folder.resolve("..").normalize());
            giveToOwner(Files.createDirectory(folder));
        }
    }

    /** If root restores the files, a service with another user must be able to use them. */
    private void giveToOwner(Path path) throws IOException {
        if (Files.getOwner(path).getName().equals("root")) {
            Files.setOwner(path, owner);
        }
    }

    /** The entries in a folder of the backup, by their paths in it. */
    private Map<String, ZipEntry> entries(String prefix) {
        Map<String, ZipEntry> found = new TreeMap<>();
        zip.stream()
                .filter(entry -> entry.getName().startsWith(prefix))
                .forEach(entry -> found.put(entry.getName().substring(prefix.length()), entry));
        return found;
    }
}
