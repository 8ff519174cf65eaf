// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpServerCodec;
import java.util.concurrent.Semaphore;

/** Adds the handlers for HTTP to connections. The event loop only moves bytes; other threads do the work. */
public final class HttpPipeline {

    private static final int MAX_LINE = 16 << 10;
    private static final int MAX_HEADERS = 16 << 10;
    private static final int MAX_CHUNK = 64 << 10;

    /** Most bytes of a body. RocketMQ's largest message is 4 MiB, and Base64 adds a third. */
    static final int MAX_BODY = 8 << 20;

    /** All bodies together may use this part of the heap. */
    private static final int PART_OF_HEAP = 16;

    private final Routes routes;
    /** Free bytes for bodies. */
    private final Semaphore room;

    public HttpPipeline(Routes routes) {
        this(routes, Math.max(MAX_BODY, Runtime.getRuntime().maxMemory() / PART_OF_HEAP));
    }

    /** @param maxBodies most bytes of all bodies together */
    HttpPipeline(Routes routes, long maxBodies) {
        this.routes = routes;
        this.room = new Semaphore((int) Math.min(maxBodies, Integer.MAX_VALUE));
    }

    /** Lets the routes answer requests of a connection. If it has the handlers already, other routes share them. */
    public void addTo(ChannelPipeline pipeline) {
        RouteFilter present = pipeline.get(RouteFilter.class);
        if (present != null) {
            present.add(routes);
            return;
        }
        RouteFilter filter = new RouteFilter(routes);
        pipeline.addLast(
                new HttpServerCodec(MAX_LINE, MAX_HEADERS, MAX_CHUNK),
                filter,
                new BodyCollector(MAX_BODY, room),
                new HttpConnection(filter::routesOf, room));
    }
}
