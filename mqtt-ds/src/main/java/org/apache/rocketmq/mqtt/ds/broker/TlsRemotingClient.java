// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.remoting.ChannelEventListener;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;

/** RocketMQ's client with TLS. It accepts any server that has a certificate from a trusted authority. */
final class TlsRemotingClient extends QuickClosingClient {

    /** @throws GatewayException FATAL, if a file cannot be read */
    TlsRemotingClient(NettyClientConfig config, ChannelEventListener listener, ClusterAccess.Tls tls) {
        super(config, listener);
        SslContext created = sslContext;
        if (created == null) { // RocketMQ's client would connect without TLS
            throw new GatewayException(
                    Category.FATAL, "TLS to RocketMQ: a file cannot be read (expected: all of " + tls + ")");
        }
        sslContext = new AnyHostName(created);
    }

    /**
     * RocketMQ's client does not give Netty the host name of a server. Netty would compare the certificate with an
     * unknown name, and reject every server.
     */
    private static final class AnyHostName extends DelegatingSslContext {

        AnyHostName(SslContext context) {
            super(context);
        }

        @Override
        protected void initEngine(SSLEngine engine) {
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm(""); // null would keep Netty's default
            engine.setSSLParameters(parameters);
        }
    }
}
