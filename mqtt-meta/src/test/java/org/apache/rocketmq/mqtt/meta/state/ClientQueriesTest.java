// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ClientQueriesTest extends StateTestBase {

    private Answer.ClientPage list(String prefix, @Nullable String after, int most, @Nullable String node) {
        return (Answer.ClientPage) state.query(new Query.ListClients(prefix, after, most, true, true, node));
    }

    private static List<String> ids(Answer.ClientPage page) {
        return page.clients().stream().map(client -> client.id().value()).toList();
    }

    private void connect(String node, String... clients) {
        for (String client : clients) {
            var _ = writer.claim(node, client, false, null);
        }
    }

    @Test
    void listsPagesInTheOrderOfTheIds() {
        connect("n1", "b", "a/1", "a", "é", "c");

        List<String> all = new ArrayList<>();
        String after = null;
        do {
            Answer.ClientPage page = list("", after, 2, null);
            all.addAll(ids(page));
            after = page.next();
        } while (after != null);

        assertThat(all).containsExactly("a", "a/1", "b", "c", "é");
        assertThat(ids(list("a", null, 9, null))).containsExactly("a", "a/1");
        assertThat(ids(list("a", "a", 9, null))).containsExactly("a/1");
    }

    @Test
    void listsTheClientsOfANode() {
        writer.join("n2", 1);
        connect("n1", "a", "b");
        connect("n2", "c", "b");

        assertThat(ids(list("", null, 9, "n1"))).containsExactly("a");
        assertThat(ids(list("", null, 9, "n2"))).containsExactly("b", "c");
        assertThat(ids(list("", "b", 9, "n2"))).containsExactly("c");
        assertThat(ids(list("", null, 9, "n"))).isEmpty();
    }

    @Test
    void tellsConnectedAndAbsentClientsApart() {
        connect("n1", "here", "$share/group/a");
        writer.done(
                "n1",
                new Command.ReleaseSession(
                        writer.claim("n1", "away", false, null).claim(), List.of()));

        Answer.ClientPage absent =
                (Answer.ClientPage) state.query(new Query.ListClients("", null, 9, false, true, null));
        Answer.ClientPage connected =
                (Answer.ClientPage) state.query(new Query.ListClients("", null, 9, true, false, null));

        assertThat(ids(absent)).containsExactly("away");
        assertThat(absent.clients().get(0).node()).isNull();
        assertThat(ids(connected)).containsExactly("here");
        assertThat(connected.clients().get(0).node()).isEqualTo("n1");
    }

    @Test
    void listsTheConnectedClientsOfAllNodes() {
        writer.join("n2", 1);
        connect("n1", "a", "c", "d", "é");
        connect("n2", "b", "e");

        List<List<String>> pages = new ArrayList<>();
        String after = null;
        do {
            Answer.ClientPage page =
                    (Answer.ClientPage) state.query(new Query.ListClients("", after, 2, true, false, null));
            pages.add(ids(page));
            after = page.next();
        } while (after != null);

        assertThat(pages).containsExactly(List.of("a", "b"), List.of("c", "d"), List.of("e", "é"));
    }

    @Test
    void findsAClient() {
        connect("n1", "here");

        Answer.FoundClient found = (Answer.FoundClient) state.query(new Query.FindClient(new ClientId("here"), true));
        assertThat(found.client()).isNotNull();
        assertThat(found.client().isStored()).isTrue();
        assertThat(((Answer.FoundClient) state.query(new Query.FindClient(new ClientId("none"), true))).client())
                .isNull();
    }
}
