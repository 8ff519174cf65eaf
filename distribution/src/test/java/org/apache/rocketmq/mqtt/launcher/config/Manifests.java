// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Objects of Kubernetes, from a file or rendered by Helm. */
record Manifests(List<JsonObject> objects) {

    static final List<String> LAYOUTS = List.of("three-nodes", "separate-members");
    static final String ALL_OPTIONS = "src/test/kubernetes/all-options.yaml";

    static Manifests shipped(String layout) throws IOException {
        return read(Path.of("kubernetes"), layout);
    }

    static Manifests read(Path folder, String layout) throws IOException {
        return parse(Files.readString(folder.resolve(layout).resolve("mqtt.yaml")));
    }

    static Manifests rendered(String... options) throws IOException, InterruptedException {
        Outcome outcome = helm(options);
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        // warnings come before the first document
        return parse(outcome.output().substring(outcome.output().indexOf("---")));
    }

    static Outcome helm(String... options) throws IOException, InterruptedException {
        requireHelm();
        List<String> command = new ArrayList<>(List.of("helm", "template", "mqtt", "helm/rocketmq-mqtt"));
        command.addAll(List.of(options));
        return Outcome.of(new ProcessBuilder(command));
    }

    static void requireHelm() {
        assertThat(Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, "helm"))))
                .as("helm is in PATH")
                .isTrue();
    }

    private static Manifests parse(String text) {
        Iterable<Object> documents = new Yaml(new SafeConstructor(new LoaderOptions())).loadAll(text);
        return new Manifests(StreamSupport.stream(documents.spliterator(), false)
                .filter(Objects::nonNull)
                .map(document -> new Gson().toJsonTree(document).getAsJsonObject())
                .toList());
    }

    List<JsonObject> all(String kind) {
        return objects.stream().filter(each -> text(each, "kind").equals(kind)).toList();
    }

    JsonObject find(String kind, String name) {
        return all(kind).stream()
                .filter(each -> text(each, "metadata/name").equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** The variables of the first pod of a stateful set. Of the optional secrets, it has those for auth=hmac. */
    Map<String, String> environment(String set) {
        Map<String, String> variables = new HashMap<>();
        for (JsonElement variable : at(find("StatefulSet", set), "spec/template/spec/containers/0/env")
                .getAsJsonArray()) {
            String name = text(variable, "name");
            if (variable.getAsJsonObject().has("value")) {
                variables.put(name, text(variable, "value").replaceFirst("^\\$\\(POD_NAME\\)", set + "-0"));
            } else if (variable.toString().contains("fieldRef")) {
                variables.put(name, variable.toString().contains("podIP") ? "127.0.0.1" : set + "-0");
            } else if (!variable.toString().contains("optional") || name.matches("MQTT_(USERNAME|SECRET_KEY)")) {
                variables.put(name, "the value that a secret has for " + text(variable, "valueFrom/secretKeyRef/key"));
            }
        }
        return variables;
    }

    /** @param path names and indexes, separated by slashes */
    static JsonElement at(JsonElement root, String path) {
        JsonElement found = root;
        for (String step : path.split("/", -1)) {
            found = Objects.requireNonNull(
                    found.isJsonArray()
                            ? found.getAsJsonArray().get(Integer.parseInt(step))
                            : found.getAsJsonObject().get(step),
                    path);
        }
        return found;
    }

    static String text(JsonElement root, String path) {
        return at(root, path).getAsString();
    }
}
