// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TlsSettings;

/**
 * The {@link Transport} of each listener. Listeners with the same TLS settings share a {@link TlsContext}.
 *
 * <p>Owns the thread {@code mqtt-tls-files}, which checks the TLS files for changes. It exists only if there are such
 * files, until {@link #close}.
 */
public final class Transports implements AutoCloseable {

    private final Host host;
    private final Map<String, Transport> byListener = new LinkedHashMap<>();
    private final Map<TlsSettings, TlsContext> contexts = new LinkedHashMap<>();
    private final ThreadScheduler thread;

    /** @throws GatewayException FATAL if a certificate or key is invalid; the message names the file */
    public Transports(Host host, Collection<Listener> listeners, int maxPacketSize, Meters meters) {
        this.host = host;
        this.thread = host.newScheduler("mqtt-tls-files");
        for (Listener each : listeners) {
            TlsSettings settings = each.tls();
            TlsContext context = settings == null ? null : context(settings, each.name(), listeners, meters);
            byListener.put(each.name(), new Transport(each, context, maxPacketSize, meters));
        }
        contexts.forEach((settings, context) -> {
            if (!settings.reload().isZero()) {
                Scheduler.RepeatingTask _ = thread.every(settings.reload().toMillis(), context::reloadIfChanged);
            }
        });
    }

    /** @throws GatewayException as the constructor does */
    public static void checkFiles(Host host, TlsSettings settings, Collection<Listener> listeners, Meters meters) {
        var _ = load(host, settings, listeners, meters);
    }

    private static TlsContext load(Host host, TlsSettings settings, Collection<Listener> listeners, Meters meters) {
        boolean servesQuic = listeners.stream().anyMatch(each -> each.isQuic() && settings.equals(each.tls()));
        return new TlsContext(host, settings, servesQuic, meters);
    }

    private TlsContext context(TlsSettings settings, String listener, Collection<Listener> all, Meters meters) {
        TlsContext context = contexts.computeIfAbsent(settings, absent -> load(host, absent, all, meters));
        meters.gauge("mqtt_tls_certificate_seconds_left", context::secondsLeft, "listener", listener);
        if (settings.revoked() != null) {
            meters.gauge("mqtt_tls_crl_seconds_left", context::secondsOfListsLeft, "listener", listener);
        }
        return context;
    }

    /** Thread-safe. */
    public Transport of(Listener listener) {
        return Objects.requireNonNull(byListener.get(listener.name()));
    }

    @Override
    public void close() {
        thread.close();
    }
}
