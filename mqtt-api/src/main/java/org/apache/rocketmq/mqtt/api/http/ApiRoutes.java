// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The REST API, which requires a token or a sign-in, and the files of the web console, which do not. */
public record ApiRoutes(Dispatcher dispatcher) implements Routes {

    @Override
    public boolean has(String uri) {
        return uri.startsWith("/api/") || uri.startsWith("/console") || ConsoleFiles.isRoot(uri);
    }

    @Override
    public boolean keepsConnections() {
        return true;
    }

    @Override
    public @Nullable Response refusal(HttpRequest head, Channel from) {
        from.attr(ConnectionBudget.TENANT).set(dispatcher.tenantOf(head));
        return ConsoleFiles.isWanted(head) ? null : dispatcher.refusal(head, address(from));
    }

    @Override
    public void answer(FullHttpRequest request, Channel from, Consumer<Response> answer) {
        if (ConsoleFiles.isWanted(request)) {
            answer.accept(ConsoleFiles.answer(request));
        } else {
            dispatcher.dispatch(request, address(from), answer);
        }
    }

    private static String address(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote && remote.getAddress() != null
                ? remote.getAddress().getHostAddress()
                : "";
    }
}
