// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.Kept;
import org.apache.rocketmq.mqtt.cs.group.GroupConnection.Notice;
import org.jspecify.annotations.Nullable;

/**
 * One member of a {@link LocalGroup}, across the connections to the group's holders. After a move or the loss of the
 * holder, it keeps what the member says until a holder listens, and the member gets no messages before. That is about
 * one answer for each message of its window. Event loop only, except for {@link #isRejoining}; ends when the member leaves.
 */
final class Membership {

    final CompletableFuture<Void> joined = new CompletableFuture<>();
    private final GroupMember member;
    private final OrderBy order;
    private final List<Consumer<GroupConnection>> postponed = new ArrayList<>(0);
    private @Nullable GroupConnection connection;
    private volatile boolean isRejoining;
    private boolean isStopped;
    private @Nullable Runnable onTold;

    Membership(GroupMember member, OrderBy order) {
        this.member = member;
        this.order = order;
        this.isStopped = member.joinsStopped();
        Kept arrival = member.arrival();
        if (arrival != null) {
            isRejoining = true;
            postponed.add(group -> group.keeps(member, arrival));
        }
    }

    boolean isRejoining() {
        return isRejoining;
    }

    void join(GroupConnection group) {
        connection = group;
        // A member that rejoins is stopped until the holder has its postponed answers and knows what it keeps.
        // Otherwise it could get new messages before older messages that it must be given again.
        // (GroupMoveTest#aSlowMemberGetsEachMessageOnceWhileItMovesAndEachHolderStops)
        group.join(member, order, isStopped || isRejoining, () -> {
            if (isRejoining) {
                rejoined(group);
            }
            joined.complete(null);
        });
    }

    private void rejoined(GroupConnection group) {
        isRejoining = false;
        postponed.forEach(call -> call.accept(group));
        postponed.clear();
        if (onTold == null) {
            setStopped(isStopped);
        } else {
            onTold.run();
        }
    }

    /** The next holder dispatches the member's messages again. */
    void disconnect() {
        connection = null;
    }

    /** Like {@link #disconnect}, but the next holder learns what has become of the member's messages. */
    void awaitNextHolder(List<Notice> unconfirmed) {
        disconnect();
        isRejoining = true;
        // The last holder may not have got the member's last answers. The member does not name these messages as kept,
        // so the next holder would deliver them again.
        // (OtherGatewayTest#repeatsAnUnconfirmedAcknowledgementToTheNextHolder)
        postponed.addAll(0, unconfirmed.stream().map(Notice::call).toList());
        member.holderLost();
    }

    void tell(Consumer<GroupConnection> call) {
        if (isRejoining) {
            postponed.add(call);
        } else if (connection != null) {
            call.accept(connection);
        }
    }

    void setStopped(boolean now) {
        isStopped = now;
        if (connection == null || isRejoining) {
            return;
        }
        if (now) {
            connection.stop(member);
        } else {
            connection.start(member);
        }
    }

    /** @param then called when the holder has been told everything */
    void leave(Consumer<GroupConnection> last, Runnable then) {
        // The member has nothing to tell the next holder. If it waited for that holder, the group would stay open on
        // this gateway, and could claim the session for a member that has left.
        // (RemoteGroupTest#takesTheGroupOfAGatewayThatHasLostItsLease)
        if (postponed.isEmpty()) {
            isRejoining = false;
        }
        tell(last);
        if (isRejoining) {
            onTold = then;
        } else {
            then.run();
        }
    }
}
