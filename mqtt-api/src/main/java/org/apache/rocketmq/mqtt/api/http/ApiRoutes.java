// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.jspecify.annotations.Nullable;

/** The REST API, which requires a token, and the files of the web console, which do not. */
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
        return ConsoleFiles.isWanted(head) || dispatcher.caller(head.headers()) != null ? null : refuse(head, from);
    }

    @Override
    public void answer(FullHttpRequest request, Channel from, Consumer<Response> answer) {
        if (ConsoleFiles.isWanted(request)) {
            answer.accept(ConsoleFiles.answer(request));
            return;
        }
        Caller caller = dispatcher.caller(request.headers());
        if (caller == null) { // the token has ended since the headers were read
            answer.accept(refuse(request, from));
        } else {
            dispatcher.dispatch(request, caller, address(from), answer);
        }
    }

    private Response refuse(HttpRequest request, Channel from) {
        return dispatcher.refuse(request.method().name(), request.uri(), address(from));
    }

    private static String address(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote && remote.getAddress() != null
                ? remote.getAddress().getHostAddress()
                : "";
    }
}
