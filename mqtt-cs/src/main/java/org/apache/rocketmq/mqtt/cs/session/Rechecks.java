// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessChanges;
import org.apache.rocketmq.mqtt.common.internal.access.LoginCheck.Standing;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.SharedRequest;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.RulesChanged;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.access.LateChecks;
import org.apache.rocketmq.mqtt.cs.session.SessionSurvey.Surveyed;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies changes of users, rules and tenants to the connections of this node. Safe for any thread. */
public final class Rechecks implements AccessChanges {

    private static final Logger LOG = LoggerFactory.getLogger(Rechecks.class);
    private static final Backoff PAUSES = new Backoff(200, 1_000);
    private static final int LOOKUPS_AT_ONCE = 256;

    private final ConnectionRegistry registry;
    private final LateChecks checks;
    private final SessionSurvey survey;
    private final Tenants tenants;
    private final AtomicInteger userChanges = new AtomicInteger();

    // Separate, because only users must wait for the metadata.
    private final Sweep rules = new Sweep(this::checkRules);
    private final Sweep users = new Sweep(this::checkLogins);

    private final Sweep suspensions = new Sweep(this::checkTenants);
    /** Guarded by this. */
    private Set<Tenant> active = Set.of();

    private Rechecks(ConnectionRegistry registry, LateChecks checks, SessionSurvey survey, Tenants tenants) {
        this.survey = survey;
        this.registry = registry;
        this.checks = checks;
        this.tenants = tenants;
    }

    static Rechecks of(ConnectionRegistry registry, LateChecks checks, SessionSurvey survey, Tenants tenants) {
        Rechecks rechecks = new Rechecks(registry, checks, survey, tenants);
        tenants.listen(rechecks::tenantsChanged);
        rechecks.tenantsChanged();
        return rechecks;
    }

    /** Visits the sessions only if a tenant is no longer active. */
    private synchronized void tenantsChanged() {
        Set<Tenant> ended = new HashSet<>(active);
        active = tenants.all().stream()
                .filter(entry -> entry.state() == TenantEntry.State.ACTIVE)
                .map(TenantEntry::tenant)
                .collect(Collectors.toSet());
        ended.removeAll(active);
        if (!ended.isEmpty()) {
            suspensions.request(user -> ended.contains(Tenant.of(user)));
        }
    }

    @Override
    public void rulesChanged(Tenant tenant) {
        rules.request(user -> Tenant.of(user).equals(tenant));
    }

    @Override
    public void usersChanged(Predicate<String> names) {
        userChanges.incrementAndGet();
        users.request(names);
    }

    /** To be read before an authentication, for {@link #loggedIn}. */
    public int userChanges() {
        return userChanges.get();
    }

    /** A session has begun. A change during its login has not found it. */
    public void loggedIn(Person person, SessionOwner connection, int userChangesBefore) {
        if (userChanges.get() != userChangesBefore || !tenants.isActive(person.tenant())) {
            checkLogin(person, connection);
        }
    }

    void checkLogin(Person person, SessionOwner connection) {
        if (!tenants.isActive(person.tenant())) {
            connection.end(EndRequest.DISMISSED_WITHOUT_WILL);
            return;
        }
        CompletionStage<Void> _ = ifRevoked(person, connection.executor(), () -> connection.end(EndRequest.REVOKED));
    }

    /** The reason string of a DISCONNECT. The end of a tenant dismisses its clients, as an operator does. */
    String explain(DisconnectReason reason, Person person) {
        if (reason != DisconnectReason.DISMISSED_WITHOUT_WILL || tenants.isActive(person.tenant())) {
            return reason.tag();
        }
        return tenants.exists(person.tenant()) ? "the tenant is suspended" : "the tenant is deleted";
    }

    private CompletionStage<Void> ifRevoked(Person person, EventExecutor loop, Runnable end) {
        return Retry.on(loop, PAUSES).run(failures -> checks.standingOf(person)).handle((standing, fault) -> {
            if (fault != null) {
                LOG.warn("client={} must log in again: its user cannot be checked", person.client(), fault);
            }
            if (standing != Standing.VALID) {
                end.run();
            }
            return null;
        });
    }

    /** A visit can include more sessions than were requested. */
    private CompletionStage<?> checkTenants(Stream<Surveyed> sessions) {
        return tell(
                sessions.filter(each -> !tenants.isActive(each.view().person().tenant()))
                        .toList(),
                EndRequest.DISMISSED_WITHOUT_WILL);
    }

    private CompletionStage<?> checkRules(Stream<Surveyed> sessions) {
        return tell(sessions.toList(), RulesChanged.EVENT);
    }

    private CompletionStage<?> tell(List<Surveyed> sessions, Object event) {
        return survey.read(sessions, each -> {
            each.channel().pipeline().fireUserEventTriggered(event);
            return null;
        });
    }

    /** A fleet that shares a user needs one lookup. */
    private CompletionStage<?> checkLogins(Stream<Surveyed> sessions) {
        return checkNext(sessions.filter(each -> each.view().person().stamp() != 0)
                .collect(Collectors.groupingBy(each -> Map.entry(
                        each.view().person().user(), each.view().person().stamp())))
                .values()
                .iterator());
    }

    private CompletionStage<Void> checkNext(Iterator<List<Surveyed>> byLogin) {
        List<CompletionStage<Void>> lookups = new ArrayList<>();
        while (byLogin.hasNext() && lookups.size() < LOOKUPS_AT_ONCE) {
            List<Surveyed> alike = byLogin.next();
            lookups.add(ifRevoked(alike.get(0).view().person(), alike.get(0).loop(), () -> {
                var _ = tell(alike, EndRequest.REVOKED);
            }));
        }
        return lookups.isEmpty()
                ? CompletableFuture.completedStage(null)
                : Stages.all(lookups).thenComposeAsync(done -> checkNext(byLogin), survey.threads);
    }

    /** Visits the sessions of some users. Requests that arrive during a visit share the next one. */
    private final class Sweep {

        /** With more requests, the next visit is for all users. */
        private static final int MOST_WAITING = 100;

        private final Function<Stream<Surveyed>, CompletionStage<?>> visit;
        private final List<Predicate<String>> waiting = new ArrayList<>();
        private final SharedRequest<Void> visits = new SharedRequest<>(this::next);

        Sweep(Function<Stream<Surveyed>, CompletionStage<?>> visit) {
            this.visit = visit;
        }

        synchronized void request(Predicate<String> names) {
            if (waiting.size() < MOST_WAITING) {
                waiting.add(names);
            } else {
                waiting.set(0, user -> true);
            }
            var _ = visits.send();
        }

        private synchronized CompletionStage<Void> next() {
            if (waiting.isEmpty()) { // the last visit has taken them
                return CompletableFuture.completedStage(null);
            }
            Predicate<String> names = waiting.stream().reduce(Predicate::or).orElseThrow();
            waiting.clear();
            return CompletableFuture.completedStage(names)
                    .thenComposeAsync(wanted -> visit.apply(sessionsOf(wanted)), survey.threads)
                    .handle((done, fault) -> {
                        if (fault != null) {
                            LOG.warn("a change of users or rules has not reached all connections", fault);
                        }
                        return null;
                    });
        }

        private Stream<Surveyed> sessionsOf(Predicate<String> names) {
            return registry.all().stream()
                    .map(SessionSurvey::of)
                    .filter(each ->
                            each != null && names.test(each.view().person().user()));
        }
    }
}
