// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.meta.command.RouteRow.Kind;
import org.junit.jupiter.api.Test;

final class RouteShapesTest {

    @Test
    void shapesKeepTheirStoredForm() {
        assertThat(RouteShapes.of("dev7/17/cmd")).isEqualTo("dev7/0/y");
        assertThat(RouteShapes.of("/+//car-x9/#")).isEqualTo("/+//0/#");
    }

    @Test
    void onlyFiltersBelowAnOrdinaryFirstLevelHaveABranch() {
        assertThat(RouteShapes.branchOf(Kind.FILTER, "dev/#")).isEqualTo("dev");
        assertThat(RouteShapes.branchOf(Kind.FILTER, "/a")).isEmpty();
        assertThat(RouteShapes.branchOf(Kind.PEER, "a/b")).isEqualTo(RouteShapes.CLIENTS);
        assertThat(List.of("dev", "#", "+/a", "$SYS/a", "$share/g/a", "$amqp/exchange/key"))
                .allSatisfy(filter ->
                        assertThat(RouteShapes.branchOf(Kind.FILTER, filter)).isNull());
    }

    @Test
    void eachTenantHasBranchesOfItsLocalFirstLevels() {
        Tenant tenant = new Tenant("team7");
        String filter = tenant.qualify("dev7/+/cmd");
        TopicName topic = new TopicName(tenant.qualify("dev7/17/cmd"));

        assertThat(RouteShapes.branchOf(Kind.FILTER, filter))
                .isEqualTo(tenant.qualify("dev7"))
                .isEqualTo(RouteShapes.branchOf(topic));
        assertThat(RouteShapes.of(topic.value())).isEqualTo(tenant.qualify("dev7/0/y"));
        assertThat(RouteShapes.filterFor(RouteShapes.of(filter), topic.value())).isEqualTo(filter);
        assertThat(List.of("dev", "#", "+/a", "$SYS/a", "$amqp/exchange/key"))
                .allSatisfy(local -> assertThat(RouteShapes.branchOf(Kind.FILTER, tenant.qualify(local)))
                        .isNull());
    }

    @Test
    void eachMatchingFilterFollowsFromItsShapeAndTheTopic() {
        int matches = 0;
        for (String filter : texts("", "a", "17", "\u00e4", "+", "#")) {
            for (String topic : texts("", "a", "17", "\u00e4")) {
                if (TopicFilter.fault(filter) == null
                        && TopicName.fault(topic) == null
                        && new TopicFilter(filter).matches(new TopicName(topic))) {
                    matches++;
                    TopicFilter shape = new TopicFilter(RouteShapes.of(filter));
                    assertThat(shape.matches(new TopicName(RouteShapes.of(topic))))
                            .as("%s and %s", filter, topic)
                            .isTrue();
                    assertThat(RouteShapes.filterFor(shape.value(), topic)).isEqualTo(filter);
                }
            }
        }
        assertThat(matches).isGreaterThan(1_000);
    }

    /** With up to three levels after the first. */
    private static List<String> texts(String... levels) {
        List<String> all = new ArrayList<>(List.of("", "dev"));
        for (int i = 0; all.get(i).split("/", -1).length < 4; i++) {
            for (String level : levels) {
                all.add(all.get(i) + "/" + level);
            }
        }
        return all;
    }
}
