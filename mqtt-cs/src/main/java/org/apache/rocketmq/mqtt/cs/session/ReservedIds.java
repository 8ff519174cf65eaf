// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.access.UserNames;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Occupied;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.access.Permissions;
import org.apache.rocketmq.mqtt.cs.access.RightsComparison;
import org.apache.rocketmq.mqtt.cs.session.Succession.Outcome;

/**
 * Keeps a client id that is the name of a user from the logins that lack a right of this user. A password does not bind
 * the client id, and no rule protects the messages to one client. So without this check, each user could read the
 * commands of a device by connecting with its name.
 *
 * <p>The name gives its user nothing: {@link Succession} still protects the session that another user has under it.
 *
 * <p>Safe for any thread. Each method is called on the loop of the asking connection, and fails with RETRY if the users
 * cannot be read.
 */
public final class ReservedIds {

    private final UserNames users;
    private final Permissions permissions;
    private final RightsComparison rights;

    ReservedIds(Authenticator authenticator, Authorizer authorizer, Permissions permissions) {
        this.users = UserNames.of(authenticator);
        this.permissions = permissions;
        this.rights = new RightsComparison(authorizer, permissions);
    }

    /** Whether the client id of a login is the name of another user of its tenant, with a right that the login lacks. */
    public CompletionStage<Boolean> isKeptFrom(Person login, SessionOwner asking) {
        Person local = login.local();
        String id = local.client().value();
        if (id.equals(local.user()) || permissions.isUnrestricted(login)) {
            return completedStage(false);
        }
        return users.findUser(login.tenant(), id)
                .thenCompose(found -> found.filter(user -> !user.equals(local.user()))
                        .map(user -> lacksRightOf(user, login, asking))
                        .orElse(completedStage(false)));
    }

    private CompletionStage<Boolean> lacksRightOf(String user, Person login, SessionOwner asking) {
        return onLoop(
                asking, () -> Succession.anyOf(rights.checks(login, user), BooleanSupplier::getAsBoolean, asking));
    }

    /**
     * Decides for a login that the client id is kept from. A session can be older than the user or the rule that
     * reserves its id. Then the id is kept from the holder too, and the session passes on like any other session.
     * See {@code ReservedIdsTest#aSessionThatIsOlderThanTheUserStaysWithItsHolder}.
     */
    CompletionStage<Outcome> decide(Person next, Occupied session, Succession succession, SessionOwner asking) {
        Person holder = session.holder();
        if (holder == null) {
            return completedStage(Outcome.REFUSED);
        }
        return (holder.user().equals(next.user()) ? completedStage(true) : isKeptFrom(holder, asking))
                .thenCompose(mayPassOn -> mayPassOn
                        ? onLoop(asking, () -> succession.decide(next, session, asking))
                        : completedStage(Outcome.REFUSED))
                // A fresh session would be a new use of the id.
                .thenApply(outcome -> outcome == Outcome.GRANTED ? outcome : Outcome.REFUSED);
    }

    /** The users may come on a thread of the metadata, which must not check rules. */
    private static <T> CompletionStage<T> onLoop(SessionOwner asking, Supplier<CompletionStage<T>> work) {
        return asking.executor().inEventLoop() ? work.get() : Stages.start(work, asking.executor());
    }
}
