// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.users;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.common.file.FileText;
import org.apache.rocketmq.mqtt.cs.auth.PasswordHash;
import org.apache.rocketmq.mqtt.cs.auth.Users;
import org.jspecify.annotations.Nullable;

/**
 * Changes a file of users and keeps its order and comments. A new file replaces the old one in one step, and only its
 * owner can read it. A lock file, which is never deleted, lets several processes change the file one after the other.
 * Not for several threads.
 */
public final class UsersFile {

    private final Path path;

    public UsersFile(Path path) {
        this.path = path.toAbsolutePath();
    }

    /** Adds a user or changes a password. @return whether the user existed */
    public boolean put(String user, PasswordHash hash) throws IOException {
        return change(user, user + ":" + hash.text());
    }

    /** @return whether the user existed */
    public boolean delete(String user) throws IOException {
        return Files.exists(path) && change(user, null);
    }

    /** Reads only the names, so it is quick also for many users. */
    List<String> names() throws IOException {
        return FileText.of(Files.readAllBytes(path))
                .lines()
                .map(String::strip)
                .filter(UsersFile::isUser)
                .map(Users::nameIn)
                .toList();
    }

    /** Parses only the hash of this user. */
    @Nullable
    PasswordHash find(String user) throws IOException {
        List<String> lines = FileText.of(Files.readAllBytes(path)).lines().toList();
        int index = indexOf(user, lines);
        return index < 0 ? null : PasswordHash.parse(lines.get(index).strip().substring(user.length() + 1));
    }

    private static boolean isUser(String line) {
        return !line.isEmpty() && !line.startsWith("#");
    }

    /** @param line new line of the user; null: delete the user */
    @SuppressWarnings("try") // the lock is only held
    private boolean change(String user, @Nullable String line) throws IOException {
        Path target = Files.exists(path) ? path.toRealPath() : path; // replace the file, not a link to it
        Path beside = target.resolveSibling("." + target.getFileName() + ".lock");
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try (FileChannel channel = FileChannel.open(beside, options, AtomicFile.OWNER_ONLY);
                FileLock lock = channel.lock()) {
            if (Files.exists(target)) {
                keepOwner(target, beside);
            }
            List<String> lines = lines(target);
            int index = indexOf(user, lines);
            if (index >= 0) {
                lines.remove(index);
            }
            if (line != null) {
                lines.add(index < 0 ? lines.size() : index, line);
            }
            if (line != null || index >= 0) {
                write(target, lines);
            }
            return index >= 0;
        }
    }

    /** @throws IllegalArgumentException if the file has a fault, so that a change does not hide the fault */
    private List<String> lines(Path target) throws IOException {
        if (Files.notExists(target)) {
            return new ArrayList<>();
        }
        byte[] content = Files.readAllBytes(target);
        var _ = Users.of(path, content);
        return new ArrayList<>(FileText.of(content).lines().toList());
    }

    private static int indexOf(String user, List<String> lines) {
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (isUser(line) && Users.nameIn(line).equals(user)) {
                return i;
            }
        }
        return -1;
    }

    private static void write(Path target, List<String> lines) throws IOException {
        byte[] content = (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8);
        AtomicFile.writeSecret(target, content, unfinished -> {
            if (Files.exists(target)) {
                keepOwner(target, unfinished);
            }
        });
    }

    /** If root changes the file, a gateway with another user must still be able to read it. */
    static void keepOwner(Path from, Path to) throws IOException {
        PosixFileAttributes old = Files.readAttributes(from, PosixFileAttributes.class);
        PosixFileAttributes made = Files.readAttributes(to, PosixFileAttributes.class);
        PosixFileAttributeView view =
                Files.getFileAttributeView(to, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (!old.owner().equals(made.owner())) {
            view.setOwner(old.owner());
        }
        if (!old.group().equals(made.group())) {
            view.setGroup(old.group());
        }
    }
}
