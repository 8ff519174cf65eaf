// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;

/**
 * Channels in the order of their addition, until they close. Netty's {@code ChannelGroup} has a random order, and needs
 * a thread of its own. Safe for any thread.
 */
public final class OpenChannels {
    private final Set<Channel> channels = Collections.synchronizedSet(new LinkedHashSet<>());
    private final ChannelFutureListener remover = closed -> channels.remove(closed.channel());

    public void add(Channel channel) {
        channels.add(channel);
        channel.closeFuture().addListener(remover);
    }

    public int size() {
        return channels.size();
    }

    public List<Channel> all() {
        return new ArrayList<>(channels);
    }

    /** Completes when the present channels are closed. */
    public CompletionStage<Void> closed() {
        return Stages.all(
                all().stream().map(each -> Blocking.endOf(each.closeFuture())).toList());
    }

    public CompletionStage<Void> close(Predicate<Channel> which) {
        return Stages.all(all().stream()
                .filter(which)
                .map(each -> Blocking.endOf(each.close()))
                .toList());
    }
}
