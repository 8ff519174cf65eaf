// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a client may connect, and under which user name. Called on an event loop, so it must not block. If a
 * stage fails or does not complete in time, the client is refused with return code 3 (server unavailable).
 *
 * <p>Several authenticators can be called in order. The first one that does not {@link Abstained abstain} decides. If
 * all abstain, the client is refused.
 */
@FunctionalInterface
public interface Authenticator {

    CompletionStage<Verdict> authenticate(Credentials credentials);

    /**
     * Begins an authentication with AUTH packets (MQTT 5.0 section 4.12).
     *
     * @param method Authentication Method that the client chose
     * @return null if this authenticator does not know the method
     */
    default @Nullable Exchange begin(String method, Credentials credentials) {
        return null;
    }

    /** One authentication in several steps. It belongs to one connection, and each step begins after the last. */
    @FunctionalInterface
    interface Exchange {
        /** @param data Authentication Data of the CONNECT or AUTH; null if it has none */
        CompletionStage<Step> next(@Nullable Payload data);
    }

    /** The gateway's answer to one step of an {@link Exchange}. */
    sealed interface Step {}

    /** The client must answer this data with an AUTH. */
    record Continue(Payload data) implements Step {}

    /** @param data for the CONNACK or the last AUTH; null if there is none */
    record Done(Verdict verdict, @Nullable Payload data) implements Step {}

    /** The decision about a client. It determines the CONNACK return code (MQTT 3.1.1 section 3.2.2.3). */
    sealed interface Verdict {}

    /**
     * The client may connect.
     *
     * @param user user name for authorization rules and logs; empty if the client has none
     * @param client the only client id that this user may have; null to accept the id in CONNECT
     * @param until when the credentials expire and the connection is closed; null: never
     * @param rules what this client may publish and subscribe to
     * @param stamp identifies the entry among the gateway's users that has accepted the client; 0 for other logins
     * @param tenant to which the user and the client id belong. Both are local names
     */
    record Accepted(
            String user,
            @Nullable ClientId client,
            @Nullable Instant until,
            LoginRules rules,
            long stamp,
            Tenant tenant)
            implements Verdict {

        public Accepted {
            Objects.requireNonNull(user, "user: null (expected: a name, or the empty text)");
            Objects.requireNonNull(rules, "rules: null (expected: rules, or LoginRules.NONE)");
            Objects.requireNonNull(tenant, "tenant: null (expected: a tenant, or Tenant.DEFAULT)");
        }

        public Accepted(String user, @Nullable ClientId client, @Nullable Instant until, LoginRules rules, long stamp) {
            this(user, client, until, rules, stamp, Tenant.DEFAULT);
        }

        public Accepted(String user, @Nullable ClientId client, @Nullable Instant until, LoginRules rules) {
            this(user, client, until, rules, 0);
        }

        public Accepted(String user, @Nullable ClientId client, @Nullable Instant until) {
            this(user, client, until, LoginRules.NONE);
        }

        /** Accepts the client id in CONNECT, without an expiry time. */
        public Accepted(String user) {
            this(user, null, null);
        }

        public Accepted withStamp(long ofEntry) {
            return new Accepted(user, client, until, rules, ofEntry, tenant);
        }

        /** The same login in a tenant. The gateway refuses it if {@link Credentials#tenant} names another. */
        public Accepted in(Tenant ofUser) {
            return new Accepted(user, client, until, rules, stamp, ofUser);
        }

        /** The client with qualified names. */
        public Authorizer.Person person(ClientId requested, String address) {
            ClientId id = client == null ? Tenant.local(requested) : client;
            return new Authorizer.Person(tenant.qualify(id), tenant.qualify(user), address, rules, stamp);
        }
    }

    /** The client is refused. No other authenticator is called. */
    record Refused(Cause cause) implements Verdict {
        public Refused {
            Objects.requireNonNull(cause, "cause: null (expected: one of Cause)");
        }
    }

    /** This authenticator is not responsible for the client; the next one decides. */
    record Abstained() implements Verdict {}

    enum Cause {
        /** Return code 4, bad user name or password. */
        BAD_CREDENTIALS,
        /** Return code 5, not authorized. */
        NOT_AUTHORIZED
    }

    /**
     * What a client presents in CONNECT and in the TLS handshake.
     *
     * @param client client id from CONNECT, or a generated one if it was empty
     * @param remoteAddress IP address of the client; behind a load balancer, the one that the load balancer reports
     * @param certificate verified by TLS; null if the client sent none
     * @param tenant that the listener, the TLS server name or the virtual host names, or else the default one. Any client
     *     can choose it, so it proves nothing
     * @param certificateName common name of a certificate that a trusted load balancer has verified; null if it has
     *     named none. With a name, {@code certificate} is null
     */
    record Credentials(
            ClientId client,
            @Nullable String username,
            @Nullable Payload password,
            String remoteAddress,
            @Nullable X509Certificate certificate,
            Tenant tenant,
            @Nullable String certificateName) {

        public Credentials(
                ClientId client,
                @Nullable String username,
                @Nullable Payload password,
                String remoteAddress,
                @Nullable X509Certificate certificate,
                Tenant tenant) {
            this(client, username, password, remoteAddress, certificate, tenant, null);
        }

        public Credentials(
                ClientId client,
                @Nullable String username,
                @Nullable Payload password,
                String remoteAddress,
                @Nullable X509Certificate certificate) {
            this(client, username, password, remoteAddress, certificate, Tenant.DEFAULT);
        }

        public Credentials(
                ClientId client, @Nullable String username, @Nullable Payload password, String remoteAddress) {
            this(client, username, password, remoteAddress, null);
        }

        /** Omits the user name and the password, because both may contain a secret token. */
        @Override
        public String toString() {
            return "Credentials[client=" + client + ", remoteAddress=" + remoteAddress + "]";
        }
    }
}
