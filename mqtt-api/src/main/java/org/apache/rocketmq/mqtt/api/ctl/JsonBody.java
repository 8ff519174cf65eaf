// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.imports.IoFailure;
import org.apache.rocketmq.mqtt.common.file.EncodingException;
import org.apache.rocketmq.mqtt.common.file.FileText;

/**
 * Makes the body of a request from options and arguments. Other users of the host can see the arguments of a process, so
 * secrets can come from a file or the standard input.
 */
final class JsonBody {

    /** The option {@code --secretFile} sets the property {@code secret} to the first line of a file; likewise others. */
    static final String FILE = "File";

    private static final String INPUT = "-";
    private static final Pattern SIZE = Pattern.compile("(\\d{1,9}) ?([kmg])(?:i?b)?");

    private final JsonObject json = new JsonObject();
    private final JsonObject bridge = new JsonObject();
    private boolean hasReadInput;
    private boolean isOfBytes;

    private JsonBody() {}

    static String of(Arguments arguments) {
        JsonBody body = new JsonBody();
        List<String> parameters = arguments.command().parameters();
        for (int i = 0; i < parameters.size(); i++) {
            body.addArgument(
                    parameters.get(i),
                    arguments.values().subList(i, arguments.values().size()));
        }
        arguments
                .options()
                .forEach(parameters.contains(Command.DIRECTED_FILTERS) ? body::addBridgeOption : body::addOption);
        return body.json.toString();
    }

    /** @param values that of the parameter, and all later ones */
    private void addArgument(String parameter, List<String> values) {
        String value = values.get(0);
        switch (parameter) {
            case Command.PASSWORD -> json.addProperty("password", value.equals(INPUT) ? password() : value);
            case "URL" -> json.addProperty("url", value.equals(INPUT) ? firstLine(INPUT) : value);
            case "KIND" -> isOfBytes = value.contains("byte");
            case "LIMIT" -> json.addProperty("limit", limit(value));
            case Command.TEXT_FILE -> json.addProperty("text", contents(value));
            case "FILTER" -> json.addProperty("filter", value);
            case Command.FILTERS -> {
                JsonArray filters = new JsonArray();
                values.forEach(filters::add);
                json.add("filters", filters);
            }
            case Command.DIRECTED_FILTERS -> addDirectedFilters(values);
            default -> {} // it is in the path
        }
    }

    /** Sizes are in powers of 1024, as in the configuration. */
    private String limit(String text) {
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (isOfBytes && size.matches()) {
            return Long.toString(Long.parseLong(size.group(1)) << (10 * ("kmg".indexOf(size.group(2)) + 1)));
        }
        return text.equals("unlimited") ? "-1" : text;
    }

    private void addDirectedFilters(List<String> values) {
        JsonArray outbound = new JsonArray();
        JsonArray inbound = new JsonArray();
        for (String value : values) {
            String direction = value.substring(0, value.indexOf(':') + 1);
            List<JsonArray> lists = switch (direction) {
                case "in:" -> List.of(inbound);
                case "out:" -> List.of(outbound);
                case "both:" -> List.of(inbound, outbound);
                default -> throw new UsageException(value + " (expected: in:FILTER, out:FILTER or both:FILTER)");
            };
            lists.forEach(list -> list.add(value.substring(direction.length())));
        }
        json.add("filters", outbound);
        json.add("bridge", bridge);
        bridge.add("inbound", inbound);
    }

    private void addBridgeOption(String name, String value) {
        switch (name) {
            case "reason" -> addOption(name, value);
            case "no-retain", "no-queueQos0" -> bridge.addProperty(name.substring("no-".length()), false);
            case "relay" -> bridge.addProperty(name, true);
            case "passwordFile" -> bridge.addProperty("password", firstLine(value));
            case "trustedCertificatesFile", "certificateFile", "keyFile" ->
                bridge.addProperty(name.substring(0, name.length() - FILE.length()), contents(value));
            default -> bridge.addProperty(name, value);
        }
    }

    private String password() {
        Console terminal = PasswordPrompt.terminal();
        char[] typed = terminal == null ? null : terminal.readPassword("password: ");
        return typed == null ? firstLine(INPUT) : new String(typed);
    }

    private void addOption(String name, String value) {
        if (name.equals("serverNames")) {
            JsonArray names = new JsonArray();
            Stream.of(value.split(",", -1))
                    .map(String::strip)
                    .filter(each -> !each.isEmpty())
                    .forEach(names::add);
            json.add(name, names);
        } else if (name.endsWith(FILE)) {
            json.addProperty(name.substring(0, name.length() - FILE.length()), firstLine(value));
        } else {
            json.addProperty(name, value);
        }
    }

    private String firstLine(String file) {
        return contents(file).lines().findFirst().orElse("");
    }

    private String contents(String file) {
        boolean isInput = file.equals(INPUT);
        if (isInput && hasReadInput) {
            throw new UsageException("- is given twice (expected: one value from the standard input)");
        }
        hasReadInput |= isInput;
        return textOf(file);
    }

    /** The contents of a file, or of the standard input. */
    static String textOf(String file) {
        try {
            byte[] bytes = file.equals(INPUT) ? System.in.readAllBytes() : Files.readAllBytes(Path.of(file));
            return FileText.of(bytes);
        } catch (InvalidPathException e) {
            throw new UsageException(
                    file + ": no name of a file here (expected: a locale with UTF-8, such as LANG=C.UTF-8)");
        } catch (EncodingException e) {
            throw new UsageException(file + ", " + e.getMessage());
        } catch (IOException e) {
            throw new UsageException(file + ": " + IoFailure.of(e) + " (expected: a file that can be read)");
        }
    }
}
