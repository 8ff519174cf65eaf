// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.http.Urls;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.ProxyTrust;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.auth.X509Authenticator;
import org.apache.rocketmq.mqtt.cs.quic.QuicTls;
import org.jspecify.annotations.Nullable;

/** Reads the listeners for clients from the configuration, once. */
final class ListenerSettings {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,50}");
    private static final Set<String> SCHEMES = Set.of("tcp", "tls", "ws", "wss", "quic", "amqp", "amqps");
    private static final Set<String> ENCRYPTED = Set.of("tls", "wss", "quic", "amqps");
    private static final Set<String> OPTIONS =
            new TreeSet<>(Set.of("client", "cert", "key", "ca", "crl", "proxy", "certname", "forwarded", "tenant"));
    private static final int HIGHEST_PORT = 65_535;
    private static final int AMQP_PORT_OF_TRIALS = 5_672;
    private static final int WEB_SOCKET_PORT_OF_TRIALS = 8_888;

    /** A listener with a key for its port. All others are in {@code listeners}. */
    private record Usual(String name, String scheme, Key<OptionalInt> port) {}

    private static final List<Usual> USUAL = List.of(
            new Usual("mqtt", "tcp", ListenerKeys.MQTT_PORT),
            new Usual("mqtt-tls", "tls", ListenerKeys.MQTT_TLS_PORT),
            new Usual("mqtt-ws", "ws", ListenerKeys.MQTT_WS_PORT),
            new Usual("mqtt-wss", "wss", ListenerKeys.MQTT_WSS_PORT),
            new Usual("mqtt-quic", "quic", ListenerKeys.MQTT_QUIC_PORT),
            new Usual("amqp", "amqp", AmqpKeys.PORT),
            new Usual("amqps", "amqps", AmqpKeys.TLS_PORT));

    private final Validation checked;
    private final List<Listener> listeners = new ArrayList<>();

    /** Those of the listeners that serve AMQP. */
    private final List<Listener> amqp = new ArrayList<>();

    private ListenerSettings(Validation checked) {
        this.checked = checked;
    }

    static ListenerSettings of(Validation checked) {
        ListenerSettings settings = new ListenerSettings(checked);
        settings.read(checked.get(FrontKeys.LINK_PORT).isEmpty());
        return settings;
    }

    /** The listeners for MQTT. Those for AMQP belong to a gateway with the same configuration. */
    static List<Listener> ofFront(Validation checked) {
        ListenerSettings settings = new ListenerSettings(checked);
        settings.read(true);
        if (!settings.amqp.isEmpty() && checked.get(FrontKeys.LINK_PORT).isEmpty()) {
            checked.warn(checked.where(keyOf(checked, settings.amqp.get(0)))
                    + ": a front does not serve AMQP (expected: this listener at the gateways)");
        }
        return settings.configuredForMqtt();
    }

    /** The configured listeners of both protocols. */
    List<Listener> all() {
        return listeners;
    }

    /** Those that the gateway opens for MQTT: none if it shares its configuration with a front. */
    List<Listener> mqtt() {
        if (!checked.isSet(FrontKeys.GATEWAYS)) {
            return configuredForMqtt();
        }
        configuredForMqtt().forEach(each -> noteOff(each, "the front listens there, because frontGateways is set"));
        return List.of();
    }

    private void noteOff(Listener listener, String reason) {
        Key<?> key = keyOf(checked, listener);
        if (!key.equals(ListenerKeys.LISTENERS)) {
            checked.instead(key, "off", reason);
        }
    }

    /** The names of the listeners that have a key for their port, by the name of that key. */
    Map<String, String> byPortKey() {
        return listeners.stream()
                .filter(each -> !keyOf(checked, each).equals(ListenerKeys.LISTENERS))
                .collect(Collectors.toMap(each -> keyOf(checked, each).name(), Listener::name));
    }

    private List<Listener> configuredForMqtt() {
        return listeners.stream().filter(each -> !amqp.contains(each)).toList();
    }

    AmqpChoice amqp() {
        return new AmqpChoice(
                amqp,
                amqp.stream().anyMatch(Listener::isOptional),
                checked.get(AmqpKeys.MAX_QUEUES),
                checked.get(AmqpKeys.CONSUMER_TIMEOUT));
    }

    /** A trial serves AMQP and browsers, unless the configuration decides. Neither may be a way around TLS. */
    void addThoseOfTrial() {
        List<Network> balancers = checked.get(ListenerKeys.PROXY_FROM);
        Listener forServices = Listener.tcp("amqp", Trial.LOOPBACK, AMQP_PORT_OF_TRIALS)
                .withBalancers(balancers)
                .optional();
        if (amqp.isEmpty()
                && !checked.isSet(AmqpKeys.PORT)
                && listeners.stream().anyMatch(each -> each.tls() == null)
                && hasRoomFor(forServices)) {
            listeners.add(forServices);
            amqp.add(forServices);
        }
        Listener forBrowsers = Listener.tcp(
                        "mqtt-ws", checked.get(ListenerKeys.BIND_ADDRESS), WEB_SOCKET_PORT_OF_TRIALS)
                .withWebSocket(checked.get(ListenerKeys.WEB_SOCKET_PATH))
                .withBalancers(balancers)
                .with(new ProxyTrust(checked.get(ListenerKeys.FORWARDED_FROM), false))
                .optional();
        if (checked.get(ListenerKeys.MQTT_PORT).isPresent()
                && !checked.isSet(ListenerKeys.MQTT_WS_PORT)
                && listeners.stream().noneMatch(each -> each.scheme().equals("ws"))
                && hasRoomFor(forBrowsers)) {
            // Each page that the user visits could otherwise publish and subscribe.
            listeners.add(hasLogin() ? forBrowsers : forBrowsers.forLocalPages());
        }
    }

    private boolean hasRoomFor(Listener added) {
        return !checked.get(FrontKeys.LINK_PORT).equals(OptionalInt.of(added.port()))
                && listeners.stream()
                        .noneMatch(each ->
                                each.port() == added.port() || each.name().equals(added.name()));
    }

    private boolean hasLogin() {
        return Trial.hasLogin(checked.get(AuthKeys.AUTH));
    }

    /** A named listener has its own address, which a trial does not replace. With a front, only local clients are guests. */
    void warnOfOpenTrial() {
        if (hasLogin() || checked.get(FrontKeys.LINK_PORT).isPresent()) {
            return;
        }
        for (Listener each : listeners) {
            InetAddress address = new InetSocketAddress(each.host(), 0).getAddress();
            boolean asksForCertificate = Optional.ofNullable(each.tls())
                    .map(TlsSettings::clients)
                    .filter(TlsSettings.Clients::required)
                    .isPresent();
            if (address != null && !address.isLoopbackAddress() && !asksForCertificate) {
                checked.warn(
                        checked.where(ListenerKeys.LISTENERS) + ": " + each.name()
                                + " accepts clients of other hosts without a login (expected: auth=file; see docs/guides/access.md)");
            }
        }
    }

    /** The key that sets the port of a listener. */
    static Key<?> keyOf(Validation checked, Listener listener) {
        return USUAL.stream()
                .filter(usual -> usual.name().equals(listener.name())
                        && (listener.isOptional() || checked.get(usual.port()).isPresent()))
                .<Key<?>>map(Usual::port)
                .findFirst()
                .orElse(ListenerKeys.LISTENERS);
    }

    private void read(boolean needsMqtt) {
        int before = checked.faults();
        USUAL.forEach(this::addOnBindAddress);
        List<String> more = Syntax.split(checked.get(ListenerKeys.LISTENERS), ",");
        more.forEach(this::addNamed);
        if (checked.faults() == before && (!needsMqtt || !configuredForMqtt().isEmpty())) {
            checkUnusedKeys();
            dropUnavailableQuic(needsMqtt);
        }
        if (needsMqtt && configuredForMqtt().isEmpty() && checked.faults() == before) {
            checked.fault(ListenerKeys.MQTT_PORT, "off", "a port, because there is no other listener for MQTT");
        }
    }

    /** A platform without QUIC still serves its other listeners. */
    private void dropUnavailableQuic(boolean needsMqtt) {
        for (Listener each : listeners.stream().filter(Listener::isQuic).toList()) {
            QuicTls.whyUnavailable().ifPresent(why -> {
                listeners.remove(each);
                noteOff(each, why);
                if (needsMqtt && configuredForMqtt().isEmpty()) {
                    checked.fault(keyOf(checked, each), "there is no other listener for MQTT, and " + why);
                } else {
                    checked.warn(
                            checked.where(keyOf(checked, each)) + ": the listener " + each.name() + " is off: " + why);
                }
            });
        }
    }

    private void addOnBindAddress(Usual usual) {
        checked.get(usual.port())
                .ifPresent(port -> add(
                        new Source(usual.port(), ""),
                        Listener.tcp(usual.name(), checked.get(ListenerKeys.BIND_ADDRESS), port),
                        usual.scheme(),
                        null,
                        Map.of()));
    }

    /** Where a listener is configured. The name is empty if the key is for one listener. */
    private record Source(Key<?> key, String name) {
        @Override
        public String toString() {
            return key.name() + (name.isEmpty() ? "" : ": " + name);
        }

        String part(String option) {
            return name.isEmpty() ? option : name + ": " + option;
        }
    }

    /** Reads for example {@code plant=tls://10.0.0.1:8883?client=required}. */
    private void addNamed(String text) {
        int equals = text.indexOf('=');
        String name = text.substring(0, Math.max(equals, 0));
        try {
            URI uri = new URI(text.substring(equals + 1));
            if (!NAME.matcher(name).matches()
                    || uri.getScheme() == null
                    || !SCHEMES.contains(uri.getScheme())
                    || Urls.hostOf(uri) == null
                    || Urls.portOf(uri) < 0
                    || Urls.portOf(uri) > HIGHEST_PORT
                    || uri.getUserInfo() != null
                    || uri.getFragment() != null) {
                refuse(text, "name=tcp|tls|ws|wss|quic|amqp|amqps://host:port, such as plant=tls://10.0.0.1:8883");
                return;
            }
            addNamed(text, name, uri);
        } catch (URISyntaxException e) {
            refuse(text, "name=transport://host:port[?option=value]: " + e.getReason());
        }
    }

    private void addNamed(String text, String name, URI uri) {
        if (listeners.stream().anyMatch(other -> other.name().equals(name))) {
            refuse(text, "a name of its own, not " + name + " once more");
            return;
        }
        String host = String.valueOf(Urls.hostOf(uri)).replaceAll("[\\[\\]]", "");
        if (new InetSocketAddress(host, 0).isUnresolved()) {
            refuse(text, "an address of this host, or a name for one, not " + host);
            return;
        }
        String path = uri.getPath().isEmpty() ? null : uri.getPath();
        if (path != null && !uri.getScheme().startsWith("ws")) {
            refuse(text, "no path without a WebSocket, not " + path);
            return;
        }
        Map<String, String> options = new HashMap<>();
        for (String option : Syntax.split(uri.getQuery() == null ? "" : uri.getQuery(), "&")) {
            int equals = option.indexOf('=');
            String key = option.substring(0, Math.max(equals, 0));
            if (!OPTIONS.contains(key)
                    || option.endsWith("=") // an empty value is not the same as "none"
                    || options.put(key, option.substring(equals + 1)) != null) {
                refuse(
                        text,
                        "each at most once and with a value, of " + String.join(", ", OPTIONS) + ", not " + option);
                return;
            }
        }
        add(
                new Source(ListenerKeys.LISTENERS, name),
                Listener.tcp(name, host, Urls.portOf(uri)),
                uri.getScheme(),
                path,
                options);
    }

    private void refuse(String text, String expected) {
        checked.fault(ListenerKeys.LISTENERS, text, expected);
    }

    private void add(Source source, Listener plain, String scheme, @Nullable String path, Map<String, String> options) {
        Listener listener = plain.withBalancers(networks(source, options, "proxy", ListenerKeys.PROXY_FROM))
                .with(tenant(source, options.get("tenant")));
        if (scheme.startsWith("ws")) {
            listener = listener.withWebSocket(path == null ? checked.get(ListenerKeys.WEB_SOCKET_PATH) : path);
        }
        listener = listener.with(proxyTrust(source, listener, options));
        if (ENCRYPTED.contains(scheme)) {
            TlsSettings tls = tls(source, options);
            if (tls == null) {
                return;
            }
            listener = scheme.equals("quic") ? quic(source, listener, tls, options) : listener.with(tls);
        }
        listeners.add(listener);
        if (scheme.startsWith("amqp")) {
            amqp.add(listener);
        }
    }

    private Tenant tenant(Source source, @Nullable String option) {
        String fault = option == null ? null : Tenant.fault(option);
        if (fault != null) {
            checked.fault(source.key(), source.part("tenant") + ": " + fault);
        }
        return option == null || fault != null ? Tenant.DEFAULT : new Tenant(option);
    }

    private Listener quic(Source source, Listener plain, TlsSettings tls, Map<String, String> options) {
        String proxy = options.getOrDefault("proxy", "none");
        if (!proxy.equalsIgnoreCase("none")) {
            checked.fault(source.key(), source.part("proxy") + ": " + proxy, "none: QUIC has no PROXY protocol");
        }
        if (!tls.protocols().contains("TLSv1.3")) {
            checked.fault(
                    ListenerKeys.TLS_PROTOCOLS,
                    String.join(",", tls.protocols()),
                    "also TLSv1.3, because of " + source);
        }
        return Listener.quic(plain.name(), plain.host(), plain.port(), tls).with(plain.tenant());
    }

    private ProxyTrust proxyTrust(Source source, Listener listener, Map<String, String> options) {
        List<Network> webProxies = networks(source, options, "forwarded", ListenerKeys.FORWARDED_FROM);
        boolean isWebSocket = listener.webSocketPath() != null;
        if (!isWebSocket && options.containsKey("forwarded") && !webProxies.isEmpty()) {
            checked.fault(
                    source.key(),
                    source.part("forwarded") + ": " + options.get("forwarded"),
                    "none without a WebSocket");
        }
        boolean hasBalancers = !listener.balancers().isEmpty();
        boolean takesNames = hasBalancers && checked.get(ListenerKeys.PROXY_CERTIFICATE_NAMES);
        String typed = options.get("certname");
        if (typed != null) {
            Optional<Boolean> flag = Syntax.flag().parse(typed);
            takesNames = flag.orElse(false);
            if (flag.isEmpty() || (takesNames && !hasBalancers)) {
                checked.fault(
                        source.key(),
                        source.part("certname") + ": " + typed,
                        "false, or true with load balancers in proxy");
            }
        }
        return new ProxyTrust(isWebSocket ? webProxies : List.of(), takesNames);
    }

    /** A load balancer passes on only the common name of a certificate. */
    void checkCertificateNames(AccessSettings access) {
        boolean isEnough = access.methods().stream()
                .anyMatch(each -> each instanceof AccessSettings.Certificate login
                        && login.name() == X509Authenticator.Name.CN
                        && login.tenantPart().isEmpty());
        if (!isEnough && listeners.stream().anyMatch(each -> each.proxyTrust().takesCertificateNames())) {
            boolean isKey = checked.get(ListenerKeys.PROXY_CERTIFICATE_NAMES);
            checked.fault(
                    isKey ? ListenerKeys.PROXY_CERTIFICATE_NAMES : ListenerKeys.LISTENERS,
                    isKey ? "true" : "certname: true",
                    "false, unless auth has x509 with x509Name=cn and x509Tenant=none: a load balancer passes on only the common name");
        }
    }

    /** The networks of an option, or else of a key. */
    private List<Network> networks(Source source, Map<String, String> options, String name, Key<List<Network>> key) {
        String option = options.get(name);
        if (option == null) {
            return checked.get(key);
        }
        if (option.equalsIgnoreCase("none")) {
            return List.of();
        }
        try {
            return Syntax.split(option, ";").stream().map(Network::parse).toList();
        } catch (IllegalArgumentException e) {
            checked.fault(source.key(), source.part(name) + ": " + e.getMessage());
            return List.of();
        }
    }

    private @Nullable TlsSettings tls(Source source, Map<String, String> options) {
        int before = checked.faults();
        Optional<Path> certificate = file(source, options, "cert", ListenerKeys.TLS_CERTIFICATE);
        Optional<Path> key = file(source, options, "key", ListenerKeys.TLS_KEY);
        TlsSettings.Clients clients = clients(source, options);
        return certificate.isEmpty() || key.isEmpty() || checked.faults() > before
                ? null
                : new TlsSettings(
                        certificate.get(),
                        key.get(),
                        clients,
                        checked.get(ListenerKeys.TLS_PROTOCOLS),
                        checked.get(ListenerKeys.TLS_CIPHERS),
                        TlsSettings.Library.valueOf(
                                checked.get(ListenerKeys.TLS_LIBRARY).toUpperCase(Locale.ROOT)),
                        checked.get(ListenerKeys.TLS_RELOAD),
                        checked.get(ListenerKeys.TLS_LIST_AUTHORITIES),
                        checked.get(ListenerKeys.TLS_HANDSHAKE_TIMEOUT));
    }

    /** Null if clients have no certificates, or after a fault. */
    private TlsSettings.@Nullable Clients clients(Source source, Map<String, String> options) {
        Syntax<String> choice = ListenerKeys.TLS_CLIENT_AUTH.syntax();
        String typed = options.getOrDefault("client", checked.get(ListenerKeys.TLS_CLIENT_AUTH));
        String client = choice.parse(typed).orElse("");
        if (client.isEmpty()) {
            checked.fault(source.key(), source.part("client") + ": " + typed, choice.expectation());
            return null;
        }
        if (client.equals("none")) {
            if (options.containsKey("ca") || options.containsKey("crl")) {
                checked.fault(
                        source.key(),
                        source.part("client") + ": none",
                        "optional or required, because ca or crl is set");
            }
            return null;
        }
        Optional<Path> authorities = file(source, options, "ca", ListenerKeys.TLS_CLIENT_CA);
        boolean hasLists =
                options.containsKey("crl") || checked.find(ListenerKeys.TLS_CRL).isPresent();
        Path revoked =
                hasLists ? file(source, options, "crl", ListenerKeys.TLS_CRL).orElse(null) : null;
        return authorities
                .map(found -> new TlsSettings.Clients(found, client.equals("required"), revoked))
                .orElse(null);
    }

    /** The file of an option, or else of a key. It must exist. */
    private Optional<Path> file(Source source, Map<String, String> options, String option, Key<String> key) {
        Optional<Path> found = Optional.ofNullable(options.get(option))
                .or(() -> checked.find(key))
                .map(checked::resolve);
        if (found.isEmpty()) {
            checked.missing(key, "a file, because of " + source);
            return found;
        }
        Optional<String> expected = checked.expectedFile(key, found.get());
        if (expected.isPresent() && options.containsKey(option)) {
            checked.fault(source.key(), source.part(option) + ": " + found.get(), expected.get());
        } else if (expected.isPresent()) {
            checked.fault(key, found.get().toString(), expected.get());
        }
        return expected.isPresent() ? Optional.empty() : found;
    }

    /** A TLS key that no listener uses is a fault: the user expects a protection that is not there. */
    private void checkUnusedKeys() {
        boolean isEncrypted = listeners.stream().anyMatch(listener -> listener.tls() != null);
        checked.find(ListenerKeys.TLS_CERTIFICATE)
                .filter(set -> !isEncrypted)
                .ifPresent(
                        set -> checked.fault(
                                ListenerKeys.TLS_CERTIFICATE,
                                set,
                                "not set, or a listener with TLS: mqttTlsPort, mqttWssPort, mqttQuicPort, amqpTlsPort or listeners"));
        boolean asksClients =
                listeners.stream().map(Listener::tls).anyMatch(tls -> tls != null && tls.clients() != null);
        if (!asksClients
                && isEncrypted
                && checked.find(ListenerKeys.TLS_CLIENT_CA).isPresent()) {
            checked.fault(ListenerKeys.TLS_CLIENT_AUTH, "none", "optional or required, because tlsClientCa is set");
        }
        checked.find(ListenerKeys.TLS_CRL)
                .filter(set -> !asksClients)
                .ifPresent(set -> checked.fault(
                        ListenerKeys.TLS_CRL, set, "not set, or a listener that asks for certificates: tlsClientAuth"));
    }
}
