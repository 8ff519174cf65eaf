// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonObject;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Prints each generated password at once, also as a part of a JSON array: it has no other copy. Used by one thread. */
final class PasswordOutput implements AutoCloseable {

    private final PrintStream out;
    private final String format;
    private long count;

    /** @param format one of {@link Arguments#OUTPUTS} */
    PasswordOutput(PrintStream out, String format) {
        this.out = out;
        this.format = format;
    }

    /** @return whether it was written */
    boolean print(String name, String password) {
        JsonObject user = new JsonObject();
        user.addProperty("name", name);
        user.addProperty("password", password);
        String text = switch (format) {
            case "json" -> (count == 0 ? "[" : ",") + user + System.lineSeparator();
            case "jsonl" -> user + System.lineSeparator();
            default -> name + ":" + password + System.lineSeparator();
        };
        out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        boolean isWritten = !out.checkError();
        count += isWritten ? 1 : 0;
        return isWritten;
    }

    long count() {
        return count;
    }

    @Override
    public void close() {
        if (format.equals("json")) {
            out.println(count == 0 ? "[]" : "]");
        }
    }
}
