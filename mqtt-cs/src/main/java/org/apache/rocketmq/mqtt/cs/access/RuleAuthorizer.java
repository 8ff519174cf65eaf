// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.file.WatchedFiles;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.FileLogins;
import org.apache.rocketmq.mqtt.common.internal.access.RulesOfClients;
import org.apache.rocketmq.mqtt.common.internal.access.StoredRuleText;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the stored rules of the cluster, then those of a file: the first matching rule decides. Uses
 * a changed file as soon as it is free of errors. In a tenant, only its own stored rules apply. Thread-safe.
 */
public final class RuleAuthorizer implements Authorizer {

    /** The source of the rules in the metadata. */
    public static final String STORED = RuleFile.STORED;

    private static final Logger LOG = LoggerFactory.getLogger(RuleAuthorizer.class);

    private static final int MAX_LOGGED_WARNINGS = 20;
    private static final int MAX_STORED_EXPRESSIONS = 100;
    private static final RuleFile NO_FILE = RuleFile.parse("", "", false);

    private static final RuleFile NO_STORED = RuleFile.parse(STORED, "", false);
    private static final RuleSources NO_RULES = new RuleSources(NO_STORED, NO_FILE, AclDefault.DENY_IF_NEW);

    private final AclDefault otherwise;
    private final boolean skipsSlash;
    private final LongSupplier millis;
    private final RuleHistory history;
    private final @Nullable WatchedFiles<RuleFile> file;
    private final List<Consumer<Tenant>> listeners = new CopyOnWriteArrayList<>();
    /** Of the default tenant, and of the others that have rules. */
    private final Map<Tenant, RuleSources> byTenant = new ConcurrentHashMap<>();
    /** The rows in use. Guarded by this. */
    private Map<Tenant, String> texts = Map.of();

    private volatile FileVersion fileInUse;

    /** See {@link AccessStore#NEW_RULES}. */
    private volatile boolean isNew;

    /**
     * The rule that decides about a request.
     *
     * @param source see {@link RuleListing#source}
     */
    public record Match(String source, int line, String text, boolean allows) {
        @Override
        public String toString() {
            return source + ":" + line + ": " + text;
        }
    }

    private RuleAuthorizer(
            @Nullable WatchedFiles<RuleFile> file, AclDefault otherwise, boolean skipsSlash, LongSupplier millis) {
        this.file = file;
        this.otherwise = otherwise;
        this.skipsSlash = skipsSlash;
        this.millis = millis;
        fileInUse = new FileVersion(millis.getAsLong(), file == null ? NO_FILE : file.current());
        history = new RuleHistory(fileInUse.sinceMillis());
        byTenant.put(Tenant.DEFAULT, sourcesOf(Tenant.DEFAULT, NO_STORED, fileInUse.file()));
    }

    /**
     * @param file null: none
     * @param allowByDefault whether a request without a matching rule is allowed
     * @throws GatewayException FATAL if the file cannot be read or has errors; the message names all of them
     */
    public static RuleAuthorizer open(@Nullable Path file, boolean allowByDefault, Meters meters) {
        return open(
                file,
                allowByDefault ? AclDefault.ALLOW : AclDefault.DENY,
                FileLogins.WITHOUT_TENANTS,
                true,
                () -> 0,
                meters);
    }

    /**
     * The same with a clock, without which former versions of the file never apply.
     *
     * @param skipsSlash whether {@code /a} and {@code a} share a RocketMQ topic, and so their denials
     */
    public static RuleAuthorizer open(
            @Nullable Path file,
            AclDefault otherwise,
            FileLogins logins,
            boolean skipsSlash,
            LongSupplier millis,
            Meters meters) {
        WatchedFiles<RuleFile> watched = file == null
                ? null
                : WatchedFiles.open(
                        file,
                        content -> {
                            RuleFile read = RuleFile.read(file, content);
                            read.listing().refuse(logins);
                            return read;
                        },
                        meters.counter("mqtt_acl_reloads", "result", "done"),
                        meters.counter("mqtt_acl_reloads", "result", "refused"));
        RuleAuthorizer rules = new RuleAuthorizer(watched, otherwise, skipsSlash, millis);
        meters.gauge("mqtt_acl_rules", () -> rules.of(Tenant.DEFAULT).size());
        logWarnings(rules.listing());
        return rules;
    }

    private static void logWarnings(RuleListing listing) {
        List<String> warnings = listing.warningTexts();
        warnings.stream().limit(MAX_LOGGED_WARNINGS).forEach(warning -> LOG.warn("{}", warning));
        if (warnings.size() > MAX_LOGGED_WARNINGS) {
            LOG.warn("{}: {} warnings in all; mqttctl rules list shows them", listing.source(), warnings.size());
        }
    }

    /**
     * Reads a file without using its rules.
     *
     * @throws IllegalArgumentException if the file has errors; the message names them
     */
    public static RuleListing check(Path file) throws IOException {
        return RuleFile.read(file, Files.readAllBytes(file)).listing();
    }

    /** The same for rules that are about to be stored. Here a denial in the syntax of another program is an error. */
    public static RuleListing checkStored(String text) {
        RuleListing listing = RuleFile.parse(STORED, text, true)
                .withMostExpressions(MAX_STORED_EXPRESSIONS)
                .listing();
        for (RuleListing.Line line : listing.rules()) {
            String fault = Tenant.faultOfLocal(line.text());
            if (fault != null) {
                throw new IllegalArgumentException(STORED + ":" + line.number() + ": " + fault);
            }
        }
        return listing;
    }

    /** Whether the value of a row has more than comments. */
    public static boolean hasRulesIn(Tenant tenant, String value) {
        return !RuleFile.stored(tenant, value).rules().rules.isEmpty();
    }

    /** Replaces the stored rules outside tenants. Not for event loops: the time grows with the rules. */
    public synchronized void useStored(String text) {
        use(Tenant.DEFAULT, sourcesWith(Tenant.DEFAULT, RuleFile.stored(Tenant.DEFAULT, text)));
        logWarnings(listing());
        logWarnings(storedListing(Tenant.DEFAULT));
    }

    /** Uses all rows of {@link AccessStore#RULES}, and parses the rows that have changed. */
    public synchronized void useRows(Collection<AccessStore.Row> rows) {
        Map<Tenant, String> next = new LinkedHashMap<>();
        rows.stream()
                .filter(row -> Tenant.local(row.name()).equals(AccessStore.RULES))
                .forEach(row -> next.put(Tenant.of(row.name()), row.value()));
        isNew = rows.stream().anyMatch(row -> row.name().equals(AccessStore.NEW_RULES));
        history.useRows(
                rows,
                (tenant, value) -> value.equals(texts.get(tenant))
                        ? of(tenant).stored()
                        : RuleFile.stored(tenant, textOf(tenant, value)));
        Set<Tenant> tenants = new LinkedHashSet<>(next.keySet());
        tenants.addAll(texts.keySet());
        for (Tenant tenant : tenants) {
            String value = next.getOrDefault(tenant, "");
            if (!value.equals(texts.getOrDefault(tenant, ""))) {
                useStored(tenant, textOf(tenant, value));
            }
        }
        texts = next;
    }

    /** The rules that the value of a row stands for, as they apply and as operators edit them. Not for event loops. */
    public String textOf(Tenant tenant, String value) {
        if (StoredRuleText.isMarked(value)) {
            return StoredRuleText.withoutMark(value);
        }
        return otherwise.allowedTheRest(tenant, isNew) ? EarlierRules.migrated(tenant, value) : value;
    }

    private void useStored(Tenant tenant, String text) {
        if (tenant.isDefault()) {
            useStored(text);
            return;
        }
        use(tenant, text.isEmpty() ? null : sourcesWith(tenant, RuleFile.stored(tenant, text)));
    }

    private void use(Tenant tenant, @Nullable RuleSources sources) {
        byTenant.compute(tenant, (same, old) -> sources);
        listeners.forEach(listener -> listener.accept(tenant));
    }

    private RuleSources of(Tenant tenant) {
        return byTenant.getOrDefault(tenant, NO_RULES);
    }

    /** Loads the file if it has changed. Called every {@link WatchedFiles#CHECK_INTERVAL}. */
    public synchronized void reloadIfChanged() {
        if (file != null) {
            file.reloadIfChanged();
            RuleSources current = of(Tenant.DEFAULT);
            if (!file.current().rules().equals(current.file().rules())) {
                fileInUse = new FileVersion(millis.getAsLong(), file.current());
                history.fileEnds(current, fileInUse.sinceMillis());
                use(Tenant.DEFAULT, sourcesWith(Tenant.DEFAULT, current.stored()));
                logWarnings(listing());
            }
        }
    }

    FileVersion fileInUse() {
        return fileInUse;
    }

    boolean skipsSlash() {
        return skipsSlash;
    }

    boolean needsFileLog() {
        return history.keepsFiles(of(Tenant.DEFAULT));
    }

    private RuleSources sourcesWith(Tenant tenant, RuleFile stored) {
        return sourcesOf(
                tenant,
                stored,
                file == null || !tenant.isDefault() ? NO_FILE : file.current().after(stored));
    }

    private RuleSources sourcesOf(Tenant tenant, RuleFile stored, RuleFile ofFile) {
        return new RuleSources(stored, ofFile, tenant.isDefault() ? otherwise : AclDefault.DENY_IF_NEW);
    }

    /** Whether a request without a matching rule is allowed. */
    public boolean allowsOtherwise(Tenant tenant) {
        return of(tenant).allowByDefault();
    }

    /** Compares the rules in use with a draft. Not for event loops. */
    public RuleChange changeTo(RulesOfClients.Draft draft) {
        RuleFile stored = RuleFile.parse(STORED, draft.text(), false);
        return new RuleChange(of(draft.tenant()), sourcesWith(draft.tenant(), stored), skipsSlash);
    }

    /** The rules at an earlier time; null if they are the present ones, or were not kept. */
    @Nullable
    RuleSources formerAt(Tenant tenant, long time) {
        RuleSources now = of(tenant); // first, because replaced rules enter the history before they end
        RuleFile formerStored = history.storedAt(tenant, time);
        RuleFile formerFile = history.fileAt(tenant, time);
        RuleFile stored = formerStored == null ? now.stored() : formerStored;
        return formerStored == null && formerFile == null
                ? null
                : sourcesOf(tenant, stored, formerFile == null ? now.file() : formerFile);
    }

    /** The listener runs on the thread that changed the rules, when the new ones are in use. */
    public void onChange(Consumer<Tenant> listener) {
        listeners.add(listener);
    }

    List<Rule> rulesOf(Person person) {
        return of(person.tenant()).rulesOf(person);
    }

    /** An empty file counts: it leaves all requests to the default. */
    public boolean hasRules(Tenant tenant) {
        return (file != null && tenant.isDefault()) || !of(tenant).isEmpty();
    }

    /** The rules of the file that are in use, and the warnings about them. Without a file, the source is empty. */
    public RuleListing listing() {
        return of(Tenant.DEFAULT).file().listing();
    }

    public RuleListing storedListing(Tenant tenant) {
        return of(tenant).stored().listing();
    }

    @Override
    public boolean mayPublish(Person person, TopicName topic, Qos qos, boolean retain) {
        Tenant tenant = person.tenant();
        RuleSources sources = of(tenant);
        return (sources.isEmpty() && sources.allowsRestTo(person))
                || isAllowed(new AccessRequest.Publish(tenant, person, topic, qos, retain, skipsSlash), sources);
    }

    @Override
    public boolean maySubscribe(Person person, TopicFilter filter, Qos qos) {
        return isAllowed(new AccessRequest.Subscribe(person, filter, qos));
    }

    @Override
    public boolean maySubscribeInPart(Person client, TopicFilter filter, Qos qos) {
        Rule rule = of(client.tenant()).firstMatch(AccessRequest.partial(client, filter, qos));
        return rule != null && rule.allows();
    }

    /** Only a rule with a topic allows it, because rules for all topics were often written for other reasons. */
    @Override
    public boolean maySeeClients(Person client, TopicFilter filter, Qos qos) {
        Rule rule = of(client.tenant()).firstMatch(new AccessRequest.Subscribe(client, filter, qos));
        return rule != null && rule.allows() && rule.pattern() != null;
    }

    @Override
    public boolean mayReplay(Person client, TopicFilter filter, Qos qos) {
        return isAllowed(AccessRequest.replay(client, filter, qos));
    }

    @Override
    public boolean mayReply(Person client, TopicName topic, Qos qos) {
        return isAllowed(new AccessRequest.Reply(client, topic, qos));
    }

    @Override
    public boolean mayJoin(Person client, String group, TopicFilter filter, Qos qos) {
        return isAllowed(AccessRequest.join(client, group, filter, qos));
    }

    @Override
    public boolean mayUseQueue(Person client, String queue, QueueAction action) {
        return isAllowed(AccessRequest.queue(client, queue, action));
    }

    @Override
    public String ruleAgainst(Person person, String action, String topic, Qos qos) {
        AccessRequest request = AccessRequest.of(person, action, topic, qos, skipsSlash);
        return (of(request.tenant).allowsRestTo(person) && !hasRules(request.tenant)) || isAllowed(request)
                ? ""
                : causeOfDenial(request);
    }

    /** The parameters are those of {@link #ruleAgainst}. Returns null if no rule matches. */
    public @Nullable Match decisive(Person person, String action, String topic, Qos qos) {
        return decisive(AccessRequest.of(person, action, topic, qos, skipsSlash));
    }

    @Nullable
    Match decisive(AccessRequest request) {
        RuleSources sources = of(request.tenant);
        for (RuleFile each : List.of(sources.stored(), sources.file())) {
            Rule rule = each.rules().firstMatch(request);
            if (rule != null) {
                return new Match(each.listing().source(), rule.line(), rule.text(), rule.allows());
            }
        }
        return null;
    }

    private String causeOfDenial(AccessRequest request) {
        Match match = decisive(request);
        if (match != null) {
            return match.toString();
        }
        return "no rule "
                + (file == null || !request.tenant.isDefault()
                        ? ""
                        : "of " + listing().source() + " ") + "allows it";
    }

    private boolean isAllowed(AccessRequest request) {
        return isAllowed(request, of(request.tenant));
    }

    private boolean isAllowed(AccessRequest request, RuleSources sources) {
        Rule rule = sources.firstMatch(request);
        boolean allowed =
                rule == null ? request.isAllowedWithoutRule(sources.allowsRestTo(request.person)) : rule.allows();
        if (!allowed && LOG.isDebugEnabled()) {
            LOG.debug("client={} is denied: {}", request.person.client(), causeOfDenial(request));
        }
        return allowed;
    }
}
