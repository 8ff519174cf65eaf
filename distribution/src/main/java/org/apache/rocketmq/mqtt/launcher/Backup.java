// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.launcher.config.HomeFiles;
import org.apache.rocketmq.mqtt.launcher.process.Folders;
import org.apache.rocketmq.mqtt.meta.member.MemberFiles;

/**
 * Writes a backup of a gateway or metadata member, which may be running. It is a ZIP file whose folders are named by
 * their task, so that it can be restored where the files have other paths.
 */
final class Backup {

    /** Identifies the file and its layout. */
    static final String COMMENT = "rocketmq-mqtt backup 1";

    static final String CONF = "conf/";
    static final String EXT = "ext/";
    static final String META = "meta/";
    static final String NODE = "node/";

    /** Files outside the configuration folder, each with the name of its key. */
    static final String KEYS = "keys/";

    private final Path file;
    private final ZipOutputStream zip;
    private final List<Path> sources = new ArrayList<>();

    private Backup(Path file, ZipOutputStream zip) {
        this.file = file;
        this.zip = zip;
    }

    /** Only the owner can read the new file. Returns the folders and files that it contains. */
    static List<Path> write(Path file, Folders folders, Map<String, String> environment) throws IOException {
        HomeFiles named = HomeFiles.load(folders.configuration, folders.home, environment);
        if (Files.exists(file)) {
            throw new IOException(file + ": exists (expected: the name of a new file)");
        }
        Path unfinished =
                Files.createTempFile(file.toAbsolutePath().getParent(), "backup", ".part", AtomicFile.OWNER_ONLY);
        try (FileChannel channel = FileChannel.open(unfinished, StandardOpenOption.WRITE);
                ZipOutputStream zip =
                        new ZipOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)))) {
            Backup backup = new Backup(unfinished, zip);
            backup.addAll(folders, named);
            channel.force(true);
            Files.move(unfinished, file);
            return backup.sources;
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private void addAll(Folders folders, HomeFiles named) throws IOException {
        // The home has certificates and users even if the settings are those of the installation.
        List<Path> configuration = Stream.of(folders.configuration, folders.home.resolve("conf"))
                .map(folder -> folder.toAbsolutePath().normalize())
                .distinct()
                .toList();
        addFolders(CONF, configuration, Integer.MAX_VALUE);
        addFolders(EXT, List.of(folders.home.resolve("ext")), Integer.MAX_VALUE);
        for (Map.Entry<String, Path> each : named.files().entrySet()) {
            if (configuration.stream().noneMatch(each.getValue()::startsWith) && Files.exists(each.getValue())) {
                addFile(KEYS + each.getKey(), each.getValue());
                sources.add(each.getValue());
            }
        }
        addFolders(NODE, List.of(named.nodeDirectory()), 1);
        addMetadata(named.metaDirectory());
        if (named.isOfNodes() && !sources.contains(named.metaDirectory())) {
            throw new IOException(
                    named.metaDirectory() + ": has no metadata (expected: the folder of a node that has run)");
        }
        zip.setComment(COMMENT);
        zip.finish();
        zip.flush();
    }

    /** Of files with the same name, adds that of the last folder. */
    private void addFolders(String prefix, List<Path> folders, int depth) throws IOException {
        Map<String, Path> byName = new TreeMap<>();
        for (Path folder : folders.stream().filter(Files::isDirectory).toList()) {
            try (Stream<Path> files = Files.walk(folder, depth, FileVisitOption.FOLLOW_LINKS)) {
                files.filter(Files::isRegularFile)
                        .forEach(each -> byName.put(folder.relativize(each).toString(), each));
            }
            sources.add(folder);
        }
        for (Map.Entry<String, Path> each : byName.entrySet()) {
            if (isContent(each.getKey()) && !Files.isSameFile(each.getValue(), file)) {
                addFile(prefix + each.getKey(), each.getValue());
            }
        }
    }

    /** Leaves out locks, what a restore has replaced, and the copies that Kubernetes keeps in a mounted folder. */
    private static boolean isContent(String name) {
        return !name.matches("lock|.*\\.lock|\\.\\..*") && !name.contains(Restore.REPLACED);
    }

    private void addMetadata(Path folder) throws IOException {
        try (MemberFiles files = MemberFiles.open(folder)) {
            for (Map.Entry<Path, InputStream> each : files.contents().entrySet()) {
                add(META + each.getKey(), each.getValue());
            }
            if (!files.contents().isEmpty()) {
                sources.add(folder);
            }
        }
    }

    private void addFile(String name, Path source) throws IOException {
        try (InputStream content = Files.newInputStream(source)) {
            add(name, content);
        }
    }

    private void add(String name, InputStream content) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        content.transferTo(zip);
        zip.closeEntry();
    }
}
