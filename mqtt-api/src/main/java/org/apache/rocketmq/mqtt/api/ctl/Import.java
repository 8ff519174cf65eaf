// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.api.imports.Contents;
import org.apache.rocketmq.mqtt.api.imports.ForeignFile;
import org.apache.rocketmq.mqtt.api.imports.HashKind;
import org.apache.rocketmq.mqtt.api.imports.ImportedUser;
import org.apache.rocketmq.mqtt.api.imports.WildcardDenials;
import org.jspecify.annotations.Nullable;

/**
 * The command {@code import}. It reads the files to name all faults, again to find {@link Namesakes}, and again to send the users. Each namespace of EMQX
 * is then imported from the same files into the tenant of its name. Used once.
 */
final class Import {

    private final Arguments arguments;
    private final PrintStream out;
    private final PrintStream messages;
    private final Map<ForeignFile, Contents> files = new LinkedHashMap<>();
    /** Notes are the same for most namespaces. */
    private final Set<String> notes = new HashSet<>();

    Import(Arguments arguments, PrintStream out, PrintStream messages) {
        this.arguments = arguments;
        this.out = out;
        this.messages = messages;
    }

    /** @return whether all of the files was taken */
    boolean run(ApiClient api) throws IOException {
        String print = arguments.options().get("print");
        if (print != null && !print.equals("users") && !print.equals("rules")) {
            throw new UsageException("--print " + print + " (expected: users or rules)");
        }
        long faults = readFiles("");
        Set<String> namespaces = new TreeSet<>();
        files.values().forEach(contents -> namespaces.addAll(contents.namespaces()));
        String tenant = api.tenant();
        if (!namespaces.isEmpty() && (tenant != null || print != null)) {
            boolean isChosen = tenant != null && namespaces.contains(tenant);
            faults = isChosen ? readFiles(Objects.requireNonNull(tenant)) : faults;
            if (tenant != null && !isChosen && userCount() == 0) {
                throw new UsageException(
                        "--tenant " + tenant + " (expected: one of the namespaces " + namespaces + ")");
            }
            tell("note: only the users " + (isChosen ? "of " + tenant : "without a namespace")
                    + " are taken; --tenant chooses one of the namespaces " + namespaces);
            namespaces.clear();
        } else if (faults == 0 && !namespaces.isEmpty()) {
            faults = namespaces.stream().mapToLong(this::readFiles).sum() + readFiles("");
        }
        if (print != null) {
            return print(print) && faults == 0;
        } else if (faults > 0 && !arguments.options().containsKey("partial")) {
            tell("nothing was imported; not translated: " + faults
                    + " (expected: corrected files, or --partial for the rest)");
            return false;
        }
        try {
            String reason = arguments.options().get("reason");
            ImportCalls calls = new ImportCalls(api, reason);
            boolean isComplete = store(calls, faults, null);
            for (String namespace : namespaces) {
                isComplete &= storeAsTenant(calls, namespace);
            }
            return isComplete;
        } catch (ImportCalls.RefusedException e) {
            tell(e.getMessage() + "; the import is not complete, and can be repeated");
            return false;
        } catch (UncheckedIOException e) {
            tell("the import is not complete, and can be repeated");
            throw e.getCause();
        }
    }

    private boolean storeAsTenant(ImportCalls calls, String namespace) {
        long faults = readFiles(namespace);
        ImportCalls within = new ImportCalls(calls.api().within(namespace), calls.reason());
        if (lacksDenial()) { // a tenant without rules allows all
            tell("the namespace " + namespace + " is not imported, because a denial is not translated (expected: "
                    + "corrected files, or a tenant with its rules and then --tenant " + namespace + ")");
            return false;
        } else if (calls.exists("/tenants/" + namespace) && !new RuleUpload(within, this::tell).isMadeFrom(files)) {
            tell("the namespace " + namespace + " is not imported, because a tenant has that name (expected: --tenant "
                    + namespace + ", if the users belong there)");
            return false;
        }
        var _ = calls.send("PUT", "/tenants/" + namespace, new JsonObject());
        tell("note: the namespace " + namespace + " becomes a tenant, whose users log in as " + namespace + ":USER");
        // A tenant without rules allows everything, also where the default tenant does not.
        boolean allowsRest = new RuleUpload(calls, this::tell).allowsOtherwise();
        return store(within, faults, allowsRest ? List.of() : List.of("deny both"));
    }

    private boolean lacksDenial() {
        return files.values().stream().anyMatch(Contents::lacksDenial);
    }

    private long userCount() {
        return files.values().stream().mapToLong(Contents::userCount).sum();
    }

    private long readFiles(String namespace) {
        files.clear();
        WildcardDenials denials = new WildcardDenials();
        for (String name : arguments.values()) {
            ForeignFile file = fileOf(name, namespace);
            Contents contents = file.read(user -> {}, user -> {}, this::tell, denials);
            contents.notes().stream().filter(notes::add).forEach(note -> tell("note: " + note));
            files.put(file, contents);
        }
        return files.values().stream().mapToLong(Contents::faultCount).sum();
    }

    private ForeignFile fileOf(String name, String namespace) {
        Map<String, String> options = arguments.options();
        try {
            return new ForeignFile(
                    Path.of(name),
                    new HashKind(
                            options.getOrDefault("hash", HashKind.AUTO.name()),
                            options.getOrDefault("salt", HashKind.AUTO.saltPosition())),
                    namespace);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private boolean print(String part) {
        if (part.equals("rules")) {
            files.values().forEach(contents -> contents.superusers().forEach(out::println));
            files.values().forEach(contents -> contents.rules().forEach(out::println));
            return !out.checkError();
        }
        AtomicBoolean isComplete = new AtomicBoolean(true);
        boolean isUnchanged = forEachUser(user -> {
            if (user.secret().isHash()) {
                out.println(user.name() + ":" + user.secret().text());
            } else {
                tell(user.place() + ": a password in clear text (expected: no --print, so that the gateway hashes it)");
                isComplete.set(false);
            }
        });
        return isUnchanged && isComplete.get() && !out.checkError();
    }

    /** The rules come first, so that no new user connects without them. */
    private boolean store(ImportCalls calls, long faults, @Nullable List<String> lastRules) {
        if (lacksDenial()) { // its users would get more rights than they had, with the other rules and without them
            tell(
                    "nothing was imported, because a denial is not translated (expected: --print rules, corrected and imported)");
            return false;
        }
        boolean overwrites = arguments.options().containsKey("overwrite");
        long total = userCount();
        if (total > 0) { // rules for users that the gateway cannot take would lock all clients out
            var _ = calls.send("GET", "/users?limit=1", null);
        }
        JsonObject result = new JsonObject();
        if (calls.api().tenant() != null) {
            result.addProperty("tenant", calls.api().tenant());
        }
        result.addProperty(
                "storedRules",
                new RuleUpload(calls, this::tell)
                        .store(
                                files,
                                lastRules,
                                change -> refuseNamesakes(new Namesakes(change, calls, overwrites, this::tell))));
        boolean isComplete;
        try (ProgressBar progress = new ProgressBar(messages, total)) {
            UserUpload users = new UserUpload(calls, overwrites, progress, this::tell, user -> {});
            isComplete = forEachUser(users::add);
            isComplete &= users.finish(result);
        }
        result.addProperty("notTranslated", faults);
        if (arguments.output().equals("table")) {
            new Printer(out).object(result);
        } else {
            out.println(result);
        }
        return isComplete && faults == 0;
    }

    private void refuseNamesakes(Namesakes namesakes) {
        for (ForeignFile file : files.keySet()) {
            var _ = file.read(namesakes::add, namesakes::add, fault -> {}, new WildcardDenials());
        }
        namesakes.requireNone();
    }

    /** @return whether the files are as they were at the first reading, which has named their faults */
    private boolean forEachUser(Consumer<ImportedUser> action) {
        for (Map.Entry<ForeignFile, Contents> each : files.entrySet()) {
            long expected = each.getValue().userCount();
            if (expected > 0 && each.getKey().read(action, fault -> {}).userCount() != expected) {
                tell(each.getKey().path() + " has changed meanwhile (expected: another import)");
                return false;
            }
        }
        return true;
    }

    private void tell(String text) {
        messages.println("mqttctl: " + Printer.printable(text));
    }
}
