// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.http;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.rocketmq.mqtt.common.internal.tls.CertifiedNames;
import org.apache.rocketmq.mqtt.common.runtime.DaemonThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a host with an underscore in its name. The JDK's {@code HttpClient} refuses such names; {@link
 * HttpURLConnection} takes them, but needs a thread for each running request. Owns these threads until {@link #close}.
 */
final class BlockingEndpoint implements HttpEndpoint {

    private static final Logger LOG = LoggerFactory.getLogger(BlockingEndpoint.class);

    private static final int MAX_THREADS = 32;
    private static final int MAX_WAITING = 65_535;
    private static final int DNS_NAME = 2;

    /** Only the builder of requests sees it. */
    private static final URI UNUSED = URI.create("http://unused.invalid/");

    /** One instance, because connections are only reused with the same verifier. */
    private static final HostnameVerifier VERIFIER = BlockingEndpoint::isCertified;

    private final URI url;
    private final int timeoutMillis;
    private final ThreadPoolExecutor threads;

    BlockingEndpoint(URI url, String threadName, Duration timeout) {
        this.url = url;
        this.timeoutMillis = Math.toIntExact(timeout.toMillis());
        this.threads = DaemonThreads.pool(threadName, MAX_THREADS, MAX_WAITING);
    }

    @Override
    public HttpRequest.Builder newRequest() {
        return HttpRequest.newBuilder(UNUSED);
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> send(HttpRequest request, BodyHandler<T> body) {
        BlockingExchange<T> exchange = new BlockingExchange<>(url, request, body);
        threads.execute(() -> {
            try {
                if (!exchange.result.isDone()) {
                    exchange.run(open(request));
                }
            } catch (IOException | RuntimeException e) {
                exchange.result.completeExceptionally(e);
            }
        });
        return exchange.result;
    }

    private HttpURLConnection open(HttpRequest request) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection();
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(timeoutMillis);
        connection.setReadTimeout(
                request.timeout().map(own -> Math.toIntExact(own.toMillis())).orElse(timeoutMillis));
        if (connection instanceof HttpsURLConnection secure) {
            secure.setHostnameVerifier(VERIFIER);
        }
        return connection;
    }

    /** The JDK has checked the chain of the certificate, but compares no names with an underscore. */
    private static boolean isCertified(String host, SSLSession session) {
        try {
            Collection<List<?>> names =
                    ((X509Certificate) session.getPeerCertificates()[0]).getSubjectAlternativeNames();
            return names != null
                    && names.stream()
                            .anyMatch(name ->
                                    name.get(0).equals(DNS_NAME) && CertifiedNames.covers((String) name.get(1), host));
        } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
            LOG.warn("host={} has no certificate that can be read", host, e);
            return false;
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
