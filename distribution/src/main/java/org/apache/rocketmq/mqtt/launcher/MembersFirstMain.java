// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.launcher.process.Commands;
import org.apache.rocketmq.mqtt.launcher.process.Folders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Tells whether a gateway of this release may start: an upgrade must reach the metadata members first. Kubernetes
 * replaces members and gateways at the same time, so a new gateway pod repeats this command until its exit code is 0.
 */
@Command(name = "members-first")
final class MembersFirstMain implements Callable<Integer> {

    private static final int MOST_BYTES = 65_536;
    private static final Pattern VERSION = Pattern.compile("(?m)^version (\\S+)");
    private static final Pattern RELEASE = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})(-SNAPSHOT)?");

    @Mixin
    final Folders folders = new Folders();

    /** The page {@code /status} of each member. */
    @Parameters(paramLabel = "URL", arity = "1..*")
    List<String> urls = new ArrayList<>();

    /** Reads a page. */
    @FunctionalInterface
    interface Pages {
        String read(String url) throws IOException, GeneralSecurityException;
    }

    public static void main(String[] args) {
        Commands.exit(new MembersFirstMain(), args);
    }

    @Override
    public Integer call() {
        List<String> obstacles = obstacles(Version.text(), urls, this::read);
        obstacles.forEach(obstacle -> System.out.println("waiting for the members: " + obstacle));
        return obstacles.isEmpty() ? 0 : 1;
    }

    /** Empty if most members answer and none is older. A lost member must not prevent the restart of a gateway. */
    static List<String> obstacles(String own, List<String> urls, Pages pages) {
        List<String> older = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        for (String url : urls) {
            try {
                Matcher line = VERSION.matcher(pages.read(url));
                if (!line.find()) {
                    silent.add(url + " names no version");
                } else if (Arrays.compare(release(line.group(1)), release(own)) < 0) {
                    older.add(url + " has version " + line.group(1) + " (expected: " + own + " or later)");
                }
            } catch (IOException | GeneralSecurityException e) {
                silent.add(url + " does not answer: " + e);
            }
        }
        if (2 * silent.size() >= urls.size()) {
            older.addAll(silent);
        }
        return older;
    }

    /** Numbers that sort the releases. A snapshot comes before its release, and a version without numbers first. */
    private static int[] release(String version) {
        Matcher parts = RELEASE.matcher(version);
        if (!parts.lookingAt()) {
            return new int[0];
        }
        return new int[] {
            Integer.parseInt(parts.group(1)),
            Integer.parseInt(parts.group(2)),
            Integer.parseInt(parts.group(3)),
            parts.group(4) == null ? 1 : 0
        };
    }

    private String read(String url) throws IOException, GeneralSecurityException {
        try (InputStream page = PageMain.connection(url, folders.configuration, folders.home, System.getenv())
                .getInputStream()) {
            return new String(page.readNBytes(MOST_BYTES), StandardCharsets.UTF_8);
        }
    }
}
