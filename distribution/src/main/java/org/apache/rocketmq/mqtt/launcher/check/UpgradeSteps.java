// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.access.AclDefault;
import org.apache.rocketmq.mqtt.ds.internal.TopicAccess;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;

/**
 * The steps of {@code CHANGELOG.md} that concern one installation. Other parts of the check find the steps for plug-ins,
 * for keys that stop the start, and for brokers.
 *
 * @param hasOwnFiles false if the installation's {@code conf/} applies, as in a container. In 2.2.0 that set some keys
 */
record UpgradeSteps(Settings settings, StoredSite site, boolean hasOwnFiles) {

    /** @param wasUnsetInImage whether the image of 2.2.0 left the key unset too */
    private record NewDefault(String key, String former, boolean wasUnsetInImage, boolean matters, String effect) {}

    List<String> steps() {
        List<String> steps = new ArrayList<>();
        if (site.format() < DataFormat.WITH_FORMAT_6) {
            steps.add(
                    "this installation uses format " + site.format() + ", so a rolling upgrade is refused. Upgrade all"
                            + " hosts to 2.2.0 first and remove compatibleWith there, or stop all gateways and members before"
                            + " you start this release");
        }
        steps.addAll(new LinkSteps(settings).steps());
        for (NewDefault each : newDefaults()) {
            if (each.matters && (hasOwnFiles || each.wasUnsetInImage) && isUnset(each.key)) {
                steps.add(each.key + " has a new default: " + each.effect + ". To keep what you have, set " + each.key
                        + "=" + each.former);
            }
        }
        if (closesUnlistedTopics()) {
            steps.add(
                    "otherTopics=closedIfNew now closes the RocketMQ topics that openTopics does not list and no gateway"
                            + " has created. Complete the list, or set otherTopics=open");
        }
        steps.addAll(site.rules().steps(settings.acl()));
        steps.addAll(site.rules().stepsOfTenants());
        steps.addAll(stepsOfFiles());
        steps.addAll(new LoginSteps(settings.access()).steps());
        steps.addAll(new RevocationSteps(settings).steps());
        steps.addAll(EmqxRuleSteps.of(
                settings, String.join("\n", site.rules().byTenant().values())));
        site.legacyForwards().stream().map(UpgradeSteps::ofForward).forEach(steps::add);
        return steps;
    }

    boolean stopsTheStart() {
        return !settings.access().missingForUpgrade().isEmpty()
                || !stepsOfFiles().isEmpty();
    }

    private List<String> stepsOfFiles() {
        return new FileLoginSteps(settings, site.rules().byTenant().keySet()).steps();
    }

    private List<NewDefault> newDefaults() {
        boolean hasStoredRules = !site.rules().outsideTenants().isBlank();
        boolean hasRules = hasStoredRules
                || settings.acl().file().isPresent()
                || settings.acl().own().isPresent();
        var tls = settings.listeners().stream()
                .map(listener -> listener.tls())
                .filter(Objects::nonNull)
                .toList();
        return List.of(
                new NewDefault(
                        "aclDefault",
                        "allow",
                        false,
                        hasStoredRules
                                && site.rules().areNew()
                                && settings.acl().own().isEmpty()
                                && settings.acl().otherwise() == AclDefault.DENY_IF_NEW,
                        "what no stored rule allows is denied"),
                // Also without rules: tenants have their own, and some topics are always denied.
                new NewDefault(
                        "dropDeniedMessages",
                        "false",
                        true,
                        true,
                        "a denied message of an MQTT 3.x client is dropped, and the client stays connected"),
                new NewDefault(
                        "aclCoversReading",
                        "false",
                        true,
                        hasRules,
                        "the role operator sees a payload only if the rules let it subscribe to the topic"),
                new NewDefault(
                        "privateP2pMessages",
                        "false",
                        false,
                        true,
                        "subscribers of # no longer get the messages to single clients"),
                new NewDefault(
                        "strictStrings",
                        "false",
                        true,
                        true,
                        "topics and properties with control characters or non-characters are refused, and waiting"
                                + " messages with a non-character in their topic no longer reach MQTT clients"),
                new NewDefault(
                        "maxMessagesBeforeFirstAnswer",
                        "0",
                        true,
                        true,
                        "a returning MQTT 3.x client gets 20 waiting messages, then its first answer, then the rest"),
                new NewDefault(
                        "tlsListAuthorities",
                        "true",
                        true,
                        tls.stream().anyMatch(each -> each.clients() != null),
                        "the handshake names no authorities, so a client with several certificates may choose another"),
                new NewDefault("tlsHandshakeTimeoutMs", "0", false, !tls.isEmpty(), "a TLS handshake may take 30 s"),
                new NewDefault(
                        "drainWillDelaySeconds",
                        "0",
                        false,
                        true,
                        "after a planned stop, wills wait 60 s, and are not published if their client returns"),
                new NewDefault(
                        "maxNumberedTopics",
                        "1000",
                        false,
                        settings.ownStore().isEmpty(),
                        "gateways create 20 RocketMQ topics of a series such as plant1, plant2; messages of further"
                                + " ones go to the default topic"));
    }

    /** Without the key, a list has always closed the other topics. The conf/ of 2.2.0 had the key. */
    private boolean closesUnlistedTopics() {
        TopicAccess topics = settings.store().topicAccess();
        return topics.others() == TopicAccess.Others.CLOSED_IF_NEW
                && !topics.open().isEmpty()
                && !topics.open().contains("*")
                && !site.wasNewForTopics()
                && !(hasOwnFiles && isUnset("otherTopics"));
    }

    private boolean isUnset(String key) {
        return settings.effective().entries().stream()
                .anyMatch(entry -> entry.key().equals(key) && entry.source().equals("default"));
    }

    private static String ofForward(Forward forward) {
        String name = Tenant.local(forward.name())
                + (forward.tenant().isDefault()
                        ? ""
                        : " of the tenant " + forward.tenant().name());
        return "the forward " + name + " has the mode legacy, and becomes "
                + (forward.mode() == Forward.Mode.BATCHED
                        ? "batched. Unless its receiver reads arrays of events, save it with --mode structured first: Google's Functions Framework accepts arrays and drops them"
                        : "structured")
                + ". Payloads such as 21.5 or true then arrive as strings";
    }
}
