// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.NodeList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This host has the address 10.0.0.1. */
final class NodeSearchTest {

    private static final List<String> NODES = List.of("a:8081", "b:8081", "c:8081");

    private final Map<String, String> names = new HashMap<>(Map.of("a", "10.0.0.1", "b", "10.0.0.2", "c", "10.0.0.3"));

    @TempDir
    private Path directory;

    private String hostName = "d";

    @Test
    void findsItselfByItsAddressAlsoWhileOtherNamesHaveNone() {
        assertThat(search()).isEqualTo(new NodeSearch.Node("a:8081", "10.0.0.1"));

        names.remove("b");

        assertThat(search()).isEqualTo(new NodeSearch.Node("a:8081", "10.0.0.1"));
    }

    @Test
    void listensOnAllAddressesIfOnlyItsOwnNameLeadsToLoopback() {
        names.put("a", "127.0.1.1");
        assertThat(search()).isEqualTo(new NodeSearch.Node("a:8081", "0.0.0.0"));

        names.keySet().retainAll(Set.of("a"));
        assertThat(search()).isEqualTo(new NodeSearch.Node("a:8081", "0.0.0.0"));

        names.put("b", "127.0.0.2");
        assertThat(search("a:8081")).isEqualTo(new NodeSearch.Node("a:8081", "127.0.1.1"));
    }

    @Test
    void twoEntriesOfThisHostNeedSelfAddress() {
        names.put("c", "10.0.0.1");

        assertThatThrownBy(this::search)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("a:8081 and c:8081 lead to this host", "selfAddress");
        assertThat(search("c:8081")).isEqualTo(new NodeSearch.Node("c:8081", "10.0.0.1"));
    }

    @Test
    void fourthHostIsAPlainGatewayAlsoWhileANameHasNoAddress() {
        names.put("a", "10.0.0.4");
        assertThat(search()).isInstanceOf(NodeSearch.PlainGateway.class);

        names.remove("b");

        assertThat(search()).isInstanceOf(NodeSearch.PlainGateway.class);
        assertThat(search().text()).contains("no address yet: b");
        assertThat(search("d:8081")).isInstanceOf(NodeSearch.PlainGateway.class);
    }

    @Test
    void emptyHostWithAListedNameWaitsUntilThatLeadsToIt() {
        hostName = "A.example";
        names.remove("a");
        assertThat(search()).isInstanceOf(NodeSearch.Unknown.class);
        assertThat(search().text()).contains("the name a of this node has no address");

        names.put("a", "10.0.0.4");
        assertThat(search()).isInstanceOf(NodeSearch.Unknown.class);
        assertThat(search("d:8081")).isInstanceOf(NodeSearch.PlainGateway.class);

        hostName = "ab";
        assertThat(search()).isInstanceOf(NodeSearch.PlainGateway.class);

        hostName = "a";
        names.put("a", "10.0.0.1");
        assertThat(search()).isEqualTo(new NodeSearch.Node("a:8081", "10.0.0.1"));
    }

    @Test
    void hostWithMetadataNeverBecomesAPlainGateway() throws IOException {
        Files.createDirectory(directory.resolve("state"));
        names.remove("a");
        assertThat(search()).isInstanceOf(NodeSearch.Unknown.class);

        names.put("a", "10.0.0.4");

        assertThat(search()).isInstanceOf(NodeSearch.Unknown.class);
        assertThat(search().text()).contains(directory + " has metadata");
        assertThatThrownBy(() -> search("d:8081")).hasMessageContaining(directory + " has metadata");
    }

    @Test
    void waitsUntilTheNameInSelfAddressLeadsToThisHost() {
        assertThat(search("b:8081"))
                .isEqualTo(new NodeSearch.Unknown(
                        "the name b of this node leads to 10.0.0.2 (expected: an address of this host)"));

        names.remove("b");

        assertThat(search("b:8081")).isInstanceOf(NodeSearch.Unknown.class);
        assertThat(search("b:8081").text()).contains("has no address");
    }

    private NodeSearch.Role search() {
        return search("");
    }

    private NodeSearch.Role search(String self) {
        NodeList nodes = new NodeList(
                NODES,
                Optional.of(self).filter(text -> !text.isEmpty()),
                "secret",
                directory,
                "",
                true,
                AlsoAccepted.NOTHING);
        return new NodeSearch(
                        nodes,
                        name -> Stream.ofNullable(names.get(name))
                                .map(text -> new InetSocketAddress(text, 0).getAddress())
                                .toList(),
                        address -> address.isLoopbackAddress()
                                || address.getHostAddress().equals("10.0.0.1"),
                        hostName)
                .run();
    }
}
