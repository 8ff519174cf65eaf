// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chromium without a window, driven by the protocol of <a href="https://www.w3.org/TR/webdriver2/">WebDriver</a>. */
final class Browser implements AutoCloseable {

    private static final Pattern PORT = Pattern.compile("started successfully on port (\\d+)");

    /** Calls back with the first element that has the text, as soon as the page shows one. */
    private static final String AWAIT = """
            const [selector, text, done] = arguments;
            const check = () => {
              const isShown = (one) => one.textContent.includes(text) && one.checkVisibility();
              const found = [...document.querySelectorAll(selector)].find(isShown);
              if (found) { observer.disconnect(); done(found); }
            };
            const observer = new MutationObserver(check);
            observer.observe(document, { subtree: true, childList: true, characterData: true, attributes: true });
            check();
            """;

    /** Calls back when the view has its data. The page removes the former view before this script gets the event. */
    private static final String SHOW = """
            const [hash, done] = arguments;
            const check = () => {
              if (!document.querySelector('main[aria-busy=false]')) return;
              observer.disconnect();
              done();
            };
            const observer = new MutationObserver(check);
            const begin = () => {
              observer.observe(document, { subtree: true, childList: true, attributes: true });
              check();
            };
            if (location.hash === hash) return begin();
            addEventListener('hashchange', begin, { once: true });
            location.hash = hash;
            """;

    private final HttpClient http = HttpClient.newHttpClient();
    private final Gson gson = new Gson();
    private final Process driver;
    private final String session;

    private static String chromedriver() throws IOException {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> Path.of(folder, "chromedriver"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IOException("chromedriver is missing (Debian: apt install chromium-driver)"))
                .toString();
    }

    /** @param language of the user, such as {@code zh-CN} */
    Browser(Path profile, String language) throws IOException, InterruptedException {
        driver = new ProcessBuilder(chromedriver(), "--port=0")
                .redirectErrorStream(true)
                .start();
        String address = "http://127.0.0.1:" + port(driver.inputReader()) + "/session";
        List<String> arguments = new ArrayList<>(List.of(
                "--headless=new",
                "--disable-gpu",
                "--disable-quic",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--no-first-run",
                "--accept-lang=" + language,
                "--user-data-dir=" + profile));
        if ("root".equals(System.getProperty("user.name"))) {
            arguments.add("--no-sandbox"); // Chromium does not start as root otherwise
        }
        Map<String, Object> wanted = Map.of(
                "browserName", "chrome",
                "timeouts", Map.of("script", 20_000),
                "goog:chromeOptions", Map.of("args", arguments));
        JsonObject answer = post(address, Map.of("capabilities", Map.of("alwaysMatch", wanted)))
                .getAsJsonObject();
        session = address + "/" + answer.get("sessionId").getAsString();
    }

    private static String port(BufferedReader output) throws IOException {
        StringBuilder read = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            Matcher port = PORT.matcher(line);
            if (port.find()) {
                return port.group(1);
            }
            read.append(line).append('\n');
        }
        throw new IOException("chromedriver did not start: " + read);
    }

    void open(String url) throws IOException, InterruptedException {
        post(session + "/url", Map.of("url", url));
    }

    /** Opens a view of the console, and waits until it has its data. */
    void show(String hash) throws IOException, InterruptedException {
        runAsync(SHOW, hash);
    }

    void resize(int width, int height) throws IOException, InterruptedException {
        post(session + "/window/rect", Map.of("width", width, "height", height));
    }

    /** Waits until an element shows the text. @return the element, for scripts */
    JsonElement await(String selector, String text) throws IOException, InterruptedException {
        return post(session + "/execute/async", Map.of("script", AWAIT, "args", List.of(selector, text)));
    }

    /** Waits for the element and clicks it as a user does. */
    void click(String selector, String text) throws IOException, InterruptedException {
        post(elementOf(await(selector, text)) + "/click", Map.of());
    }

    /** Waits for the field, and replaces its text. */
    void type(String selector, String text) throws IOException, InterruptedException {
        String field = elementOf(await(selector, ""));
        post(field + "/clear", Map.of());
        post(field + "/value", Map.of("text", text));
    }

    private String elementOf(JsonElement element) {
        return session + "/element/"
                + element.getAsJsonObject()
                        .entrySet()
                        .iterator()
                        .next()
                        .getValue()
                        .getAsString();
    }

    /** Runs the body of a function. */
    JsonElement run(String script, Object... arguments) throws IOException, InterruptedException {
        return post(session + "/execute/sync", Map.of("script", script, "args", List.of(arguments)));
    }

    /** Runs a function that calls its last argument when it is ready. */
    JsonElement runAsync(String script, Object... arguments) throws IOException, InterruptedException {
        return post(session + "/execute/async", Map.of("script", script, "args", List.of(arguments)));
    }

    private JsonElement post(String url, Object body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .POST(BodyPublishers.ofString(gson.toJson(body)))
                .build();
        String answer = http.send(request, BodyHandlers.ofString()).body();
        JsonElement value = JsonParser.parseString(answer).getAsJsonObject().get("value");
        if (value.isJsonObject() && value.getAsJsonObject().has("error")) {
            throw new IOException(url + " " + gson.toJson(body) + ": "
                    + value.getAsJsonObject().get("message").getAsString());
        }
        return value;
    }

    @Override
    public void close() throws IOException {
        try {
            http.send(HttpRequest.newBuilder(URI.create(session)).DELETE().build(), BodyHandlers.discarding());
            driver.destroy();
            driver.waitFor();
        } catch (InterruptedException e) {
            driver.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
