// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.reports;

import java.util.List;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.api.report.AccessSource.Setting;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.cs.access.RuleAuthorizer;
import org.apache.rocketmq.mqtt.ds.internal.NameBudget;
import org.apache.rocketmq.mqtt.launcher.config.EffectiveSettings.Entry;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.storage.StorageHealth;

/**
 * The settings of a running gateway. Some values depend on the metadata or on free ports, and this class fills them in.
 * All other values are final when the configuration has been read.
 *
 * @param open the listeners that are bound
 */
record SettingsInEffect(
        Settings configured, Authorizer authorizer, StorageHealth storage, List<AccessSource.Listener> open) {

    List<Setting> list() {
        return configured.effective().entries().stream()
                .map(this::inEffect)
                .map(each -> new Setting(each.key(), each.value(), each.source(), each.description(), each.note()))
                .toList();
    }

    private Entry inEffect(Entry entry) {
        return switch (entry.key()) {
            case "aclDefault" -> aclDefault(entry);
            case "otherTopics" -> otherTopics(entry);
            case NameBudget.KEY ->
                storage.holdsBackNameBudget()
                        ? entry.instead("0", "an upgrade alone sets no limit; set this key")
                        : entry;
            default -> port(entry);
        };
    }

    private Entry aclDefault(Entry entry) {
        if (!(authorizer instanceof RuleAuthorizer rules)) {
            return entry.instead("", "your own authorizer decides");
        }
        if (!rules.allowsOtherwise(Tenant.DEFAULT)) {
            return entry.instead("deny", "there are rules");
        }
        return entry.instead("allow", "there are no rules");
    }

    private Entry otherTopics(Entry entry) {
        if (configured.ownStore().isPresent()) {
            return entry.instead("", "your own store has no RocketMQ topics");
        }
        if (configured.store().topicAccess().open().contains("*")) {
            return entry.instead("open", "openTopics is *");
        }
        if (storage.keepsOtherTopicsOpen()) {
            return entry.instead("open", "this installation began with open topics");
        }
        return entry.value().equals("closedIfNew")
                ? entry.instead("closed", "this installation began with closed topics, or openTopics is set")
                : entry;
    }

    /** Port 0 means any free one, and a trial opens further ports if they are free. */
    private Entry port(Entry entry) {
        String name = configured.effective().listenerOfPortKey().get(entry.key());
        return open.stream()
                .filter(listener -> listener.name().equals(name))
                .findFirst()
                .map(listener -> entry.instead(portOf(listener.url()), "the gateway has chosen this port"))
                .orElse(entry);
    }

    private static String portOf(String url) {
        return url.replaceFirst("^\\w+://[^/]*:(\\d+).*", "$1");
    }
}
