// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.apache.rocketmq.mqtt.api.resource.Contract;
import org.junit.jupiter.api.Test;

final class CommandsTest {

    private static final JsonObject DOCUMENT = JsonParser.parseString(
                    new String(Contract.document(), StandardCharsets.UTF_8))
            .getAsJsonObject();

    private static JsonObject operation(Command command) {
        return DOCUMENT.getAsJsonObject("paths")
                .getAsJsonObject(command.path().split("\\?", 2)[0])
                .getAsJsonObject(command.method().toLowerCase(Locale.ROOT));
    }

    private static Set<String> parameters(JsonObject operation) {
        Set<String> names = new TreeSet<>();
        if (operation.get("parameters") instanceof JsonArray parameters) {
            for (JsonElement each : parameters) {
                if (each.getAsJsonObject().get("in").getAsString().equals("query")) {
                    names.add(each.getAsJsonObject().get("name").getAsString());
                }
            }
        }
        return names;
    }

    private static Set<String> properties(JsonObject operation) {
        if (!operation.has("requestBody")) {
            return Set.of();
        }
        String schema = operation
                .getAsJsonObject("requestBody")
                .getAsJsonObject("content")
                .getAsJsonObject("application/json")
                .getAsJsonObject("schema")
                .get("$ref")
                .getAsString();
        return propertiesOf(schema.substring(schema.lastIndexOf('/') + 1));
    }

    private static Set<String> propertiesOf(String schema) {
        return DOCUMENT.getAsJsonObject("components")
                .getAsJsonObject("schemas")
                .getAsJsonObject(schema)
                .getAsJsonObject("properties")
                .keySet();
    }

    @Test
    void anOptionTakesAllValuesThatTheGatewayLists() {
        for (Command command : Commands.ALL) {
            if (operation(command).get("parameters") instanceof JsonArray parameters) {
                for (JsonElement each : parameters) {
                    String name = each.getAsJsonObject().get("name").getAsString();
                    if (command.options().contains(name)
                            && each.getAsJsonObject().getAsJsonObject("schema").get("enum")
                                    instanceof JsonArray values) {
                        assertThat(Option.of(command, name).value().choices())
                                .as("%s --%s", command.words(), name)
                                .hasSameElementsAs(values.asList().stream()
                                        .map(JsonElement::getAsString)
                                        .toList());
                    }
                }
            }
        }
    }

    @Test
    void theGatewayKnowsAllOptions() {
        assertThat(Commands.ALL)
                .filteredOn(command -> !command.path().equals(Commands.IMPORT.path()))
                .allSatisfy(command -> {
                    JsonObject operation = operation(command);
                    List<String> sent = command.options().stream()
                            .filter(name -> !name.equals(Command.STRICT))
                            .filter(name -> !name.equals("reason")
                                    || !parameters(operation).contains(name)) // never in a body
                            .map(name -> name.startsWith("no-") ? name.substring(3) : name)
                            .map(name -> command.hasJsonBody() ? name.replace(JsonBody.FILE, "") : name)
                            .toList();
                    boolean isBridge = command.parameters().contains(Command.DIRECTED_FILTERS);
                    assertThat(
                                    isBridge
                                            ? propertiesOf("BridgeRequest")
                                            : command.hasJsonBody() ? properties(operation) : parameters(operation))
                            .as(command.words())
                            .containsAll(sent);
                    if (command.path().contains("?")) {
                        assertThat(parameters(operation))
                                .as(command.words())
                                .contains(command.path().replaceAll(".*\\?(\\w+)=.*", "$1"));
                    }
                });
    }
}
