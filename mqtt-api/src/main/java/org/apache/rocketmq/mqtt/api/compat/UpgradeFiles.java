// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.compat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Token;
import org.apache.rocketmq.mqtt.api.access.Tokens;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.common.internal.compat.ClusterFormats;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/**
 * Changes users and tokens in the files of all live gateways until format 4 lets the metadata store them.
 * The operations and their JSON are those of release 9dc8cae3. Any thread that may block.
 */
public final class UpgradeFiles {
    private final AccessSource source;
    private final Tokens tokens;
    private final GatewayCalls calls;
    private final Operation<Change, Done> changeUser;
    private final Operation<Token, Done> putToken;
    private final Operation<Name, Done> deleteToken;

    /** @param hash null deletes the user */
    record Change(String name, @Nullable String hash) {}

    record Name(String name) {}

    record Done(boolean existed) {}

    /** @param isUnknown whether no gateway can have had the name */
    public record Outcome(boolean existed, boolean isUnknown, List<Unreached> unreached) {}

    public UpgradeFiles(AccessSource source, Tokens tokens, GatewayCalls calls) {
        this.source = source;
        this.tokens = tokens;
        this.calls = calls;
        changeUser = calls.define("users.change", Change.class, Done.class, change -> confirm(apply(change)));
        putToken = calls.define("tokens.put", Token.class, Done.class, token -> {
            tokens.put(token);
            return confirm(true);
        });
        deleteToken =
                calls.define("tokens.delete", Name.class, Done.class, token -> confirm(tokens.delete(token.name)));
    }

    /** A cluster whose leases have all ended names no features, although its upgrade may be over. */
    public boolean areInUse() {
        return !new ClusterFormats(calls.nodes()).hasFormat4()
                && !calls.nodes().living().isEmpty()
                && !hasStoredRows();
    }

    private boolean hasStoredRows() {
        return tokens.feed().revision() > 0;
    }

    /** The sender may have missed the end of the upgrade, after which a stored row can hide the changed line. */
    private CompletionStage<Done> confirm(boolean existed) {
        if (hasStoredRows()) {
            throw new GatewayException(Category.RETRY, "the upgrade has ended (expected: the same request again)");
        }
        return CompletableFuture.completedStage(new Done(existed));
    }

    private boolean apply(Change change) {
        AccessSource.Users users = source.users();
        if (users == null) {
            throw new GatewayException(
                    Category.REFUSED, "auth: " + String.join(",", source.authentication()) + " (expected: with file)");
        }
        return users.changeFile(change.name, change.hash);
    }

    /** Fails, and changes nothing, if this gateway cannot write its file. */
    public CompletionStage<Outcome> changeUser(String name, @Nullable String hash) {
        Change change = new Change(name, hash);
        boolean wasHere = apply(change);
        return changeUser.askOthers(change).thenApply(others -> {
            // Gateways that share a file find the user whom this one has just added.
            boolean existed =
                    wasHere || (hash == null && others.answers().stream().anyMatch(Done::existed));
            return new Outcome(existed, !existed && others.unreached().isEmpty(), others.unreached());
        });
    }

    /** Fails, and changes nothing, if this gateway cannot write its file. */
    public CompletionStage<List<Unreached>> putToken(Token token) {
        tokens.put(token);
        return putToken.askOthers(token).thenApply(Operation.Answers::unreached);
    }

    public CompletionStage<Outcome> deleteToken(String name) {
        return deleteToken.askAll(new Name(name)).thenApply(all -> {
            boolean existed = all.answers().stream().anyMatch(Done::existed);
            return new Outcome(existed, !existed && all.hasAllLiving(), all.unreached());
        });
    }
}
