// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpRequest;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers the requests for some paths of the server. Called by the event loop, so no method may block. */
public interface Routes {

    /** @param uri path and query of a request */
    boolean has(String uri);

    /** Whether requests have bodies, and a connection stays open for more. If not, it gets one answer. */
    boolean keepsConnections();

    /** Returns the answer to a request whose body must not be read; null if the request may go on. */
    default @Nullable Response refusal(HttpRequest head, Channel from) {
        return null;
    }

    /** @param answer called once, by any thread */
    void answer(FullHttpRequest request, Channel from, Consumer<Response> answer);
}
