// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.MemberSettings;
import org.apache.rocketmq.mqtt.launcher.config.NodeList;
import org.apache.rocketmq.mqtt.launcher.config.PartitionSettings;
import org.apache.rocketmq.mqtt.launcher.process.Commands;
import org.apache.rocketmq.mqtt.launcher.process.DataFolder;
import org.apache.rocketmq.mqtt.launcher.process.Folders;
import org.apache.rocketmq.mqtt.launcher.process.MemberSearch;
import org.apache.rocketmq.mqtt.launcher.process.NameCache;
import org.apache.rocketmq.mqtt.launcher.process.NodeSearch;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.member.MembershipAdmin;
import org.springframework.util.FileSystemUtils;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/**
 * The command {@code meta.sh members}, which shows and changes the metadata group. Exit codes: 2 wrong configuration,
 * 64 wrong usage, 1 other errors.
 */
@Command(name = "members")
final class MembersMain implements Callable<Integer> {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration CATCH_UP = Duration.ofMinutes(30);

    /** Its log lines do not help operators. The JDK may forget the level of a logger without a reference. */
    private static final Logger NETWORK = Logger.getLogger("org.apache.ratis.thirdparty");

    @Mixin
    final Folders folders = new Folders();

    public static void main(String[] args) {
        NameCache.shorten();
        NETWORK.setLevel(Level.OFF);
        Commands.exit(new MembersMain(), args);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        System.out.print(table(admin().view()));
        return 0;
    }

    @Command(name = "add")
    void add(@Parameters(paramLabel = "ADDRESS", converter = Address.class) String address)
            throws IOException, InterruptedException {
        MembershipAdmin admin = admin();
        MembershipAdmin.View view = admin.add(address);
        admin.awaitGateways();
        System.out.print(changed(view));
    }

    @Command(name = "verify")
    int verify() throws IOException, InterruptedException {
        List<String> nodes = partition().nodes().map(NodeList::addresses).orElse(List.of());
        return report(admin().verify(), nodes, System.out::println);
    }

    /** Returns the exit code. A node that joins is no member for a while, so the checksums alone would not show it. */
    static int report(MembershipAdmin.Checksums found, List<String> nodes, Consumer<String> out) {
        for (String member : found.members()) {
            String checksum = found.byMember().get(member);
            out.accept(member + "  "
                    + (checksum == null
                            ? "no checksum: it does not answer, or is behind"
                            : "checksum=" + checksum + " checksumIndex=" + found.index()));
        }
        List<String> missing =
                nodes.stream().filter(node -> !found.members().contains(node)).toList();
        missing.forEach(node -> out.accept(node + "  no vote: it is in clusterNodes, but is no member yet"));
        if (found.differ()) {
            out.accept("The metadata differs. Stop the member that differs from the others, move its data"
                    + " folder away, and start it.");
        }
        return found.differ() || found.byMember().size() < found.members().size() || !missing.isEmpty() ? 1 : 0;
    }

    @Command(name = "remove")
    void remove(@Parameters(paramLabel = "ADDRESS") String address) throws IOException, InterruptedException {
        System.out.print(changed(admin().remove(address)));
    }

    @Command(name = "replace")
    void replace(
            @Parameters(paramLabel = "OLD") String old,
            @Parameters(paramLabel = "NEW", converter = Address.class) String address)
            throws IOException, InterruptedException {
        System.out.print(changed(admin().replace(old, address)));
    }

    @Command(name = "reset")
    void reset() throws IOException {
        Optional<NodeList> nodes = partition().nodes();
        System.out.print(
                nodes.isPresent()
                        ? startAlone(ownMember(nodes.get()))
                        : startAlone(MemberSettings.load(folders.configuration, folders.home, System.getenv())
                                .member()));
    }

    private static MetaSettings ownMember(NodeList nodes) {
        NodeSearch.Role role = new NodeSearch(nodes).run();
        if (role instanceof NodeSearch.Node node) {
            return new MetaSettings(
                    node.self(), nodes.addresses(), nodes.directory(), MetaSettings.Timing.DEFAULT, null, "", true);
        }
        throw new ConfigurationException(role.text());
    }

    /** Refuses anything but {@code host:port}. */
    static final class Address implements ITypeConverter<String> {
        @Override
        public String convert(String address) {
            try {
                MetaSettings.port(address);
                return address;
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    private PartitionSettings partition() {
        return PartitionSettings.load(folders.configuration, folders.home, System.getenv());
    }

    private MembershipAdmin admin() throws IOException {
        PartitionSettings partition = partition();
        Path folder = Files.createTempDirectory("members"); // the user of this command may not own the node's folders
        try {
            Optional<TlsFiles> tls = MemberSearch.tlsOfCommand(partition, folder, Host.system());
            return new MembershipAdmin(partition.members(), tls.orElse(null), PATIENCE, CATCH_UP, Host.system());
        } finally {
            FileSystemUtils.deleteRecursively(folder);
        }
    }

    private static String startAlone(MetaSettings member) throws IOException {
        try (DataFolder folder = DataFolder.open(member.directory())) {
            MembershipAdmin.reset(member);
            return folder.path() + " has a group of its own, with " + member.self()
                    + " as the only member and everything that it had stored.\n"
                    + (member.isOfNode()
                            ? "Start this node, and the others with an empty data/meta; restart further gateways.\n"
                            : "Set membersAddress=" + member.self()
                                    + " and start it; restart the gateways with metaAddr=" + member.self()
                                    + "; then add members with empty folders.\n");
        }
    }

    private static String table(MembershipAdmin.View view) {
        StringBuilder text = new StringBuilder();
        for (String member : view.members()) {
            String role = member.equals(view.leader()) ? "leader" : "follower";
            text.append(member)
                    .append("  ")
                    .append(view.answering().contains(member) ? role : "does not answer")
                    .append('\n');
        }
        return text.toString();
    }

    private String changed(MembershipAdmin.View view) {
        String members = String.join(",", view.members());
        return "the members are " + members + "\nSet "
                + (partition().nodes().isPresent()
                        ? "clusterNodes=" + members + " for all nodes and gateways"
                        : "membersAddress=" + members + " for all members and metaAddr=" + members
                                + " for all gateways")
                + "; those that run need no restart.\n";
    }
}
