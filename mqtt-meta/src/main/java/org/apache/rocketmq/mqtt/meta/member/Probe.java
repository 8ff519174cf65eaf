// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.rocketmq.mqtt.meta.command.Query;

/**
 * The regular request by which a gateway or a member tests its connection to a member. It travels as a query for
 * bookmarks. No bookmark has its prefix.
 *
 * @param sender the address of a member, which gets a {@link MemberReport} as the answer, or the name of a gateway
 * @param unreached the members from which a gateway gets no answers
 */
public record Probe(String sender, boolean isOfMember, Set<String> unreached) {

    private static final String OF_MEMBER = "\0member";
    private static final String OF_GATEWAY = "\0gateway";

    public static Probe ofGateway(String node, Set<String> unreached) {
        return new Probe(node, false, unreached);
    }

    static Probe ofMember(String address) {
        return new Probe(address, true, Set.of());
    }

    public Query query() {
        return new Query.LoadBookmarks(
                String.join("\n", isOfMember ? OF_MEMBER : OF_GATEWAY, String.join(",", unreached), sender));
    }

    /** Reads a {@link #query}; empty for any other query. */
    static Optional<Probe> in(Query query) {
        String[] parts =
                query instanceof Query.LoadBookmarks load ? load.prefix().split("\n", 3) : new String[0];
        if (parts.length < 3 || !(parts[0].equals(OF_MEMBER) || parts[0].equals(OF_GATEWAY))) {
            return Optional.empty();
        }
        Set<String> unreached = parts[1].isEmpty() ? Set.of() : Set.copyOf(List.of(parts[1].split(",", -1)));
        return Optional.of(new Probe(parts[2], parts[0].equals(OF_MEMBER), unreached));
    }
}
