// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import de.siegmar.fastcsv.reader.CommentStrategy;
import java.io.IOException;
import java.io.LineNumberReader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ObjIntConsumer;

/** Reads users from a table of EMQX 5, or from one with the columns {@code username} and {@code password}. */
final class UserTable {

    private static final String USER_ID = "user_id";
    private static final String PASSWORD = "password";
    private static final String PASSWORD_HASH = "password_hash";

    /** Other names for the column {@code user_id}. The first one that a table has counts. */
    private static final List<String> USER_COLUMNS = List.of("username", "user_name", "用户名", "user", "login", "name");

    private final EmqxUsers users;

    /** Empty until the header is read. */
    private List<String> headings = List.of();

    private final List<String> columns = new ArrayList<>();
    private boolean isOfEmqx;

    private UserTable(EmqxUsers users) {
        this.users = users;
    }

    static boolean isHeader(String line) {
        List<String> columns = CsvRows.SEPARATOR
                .splitAsStream(line.replace("\"", ""))
                .map(UserTable::columnOf)
                .toList();
        return columns.contains(USER_ID)
                || (USER_COLUMNS.stream().anyMatch(columns::contains)
                        && (columns.contains(PASSWORD) || columns.contains(PASSWORD_HASH)));
    }

    private static String columnOf(String heading) {
        String name =
                heading.replaceAll("^\\h+|\\h+$", "").toLowerCase(Locale.ROOT).replaceAll("[\\h-]", "_");
        return name.equals("密码") ? PASSWORD : name;
    }

    static void read(LineNumberReader text, HashKind hashes, Contents contents) throws IOException {
        String header = text.readLine();
        for (; header != null && !isHeader(header); header = text.readLine()) {
            if (!header.isBlank()) {
                contents.note("line " + text.getLineNumber() + " stands before the header, and is ignored");
            }
        }
        if (header == null) {
            return;
        }
        UserTable table = new UserTable(new EmqxUsers(hashes, contents));
        ObjIntConsumer<String> faults = (reason, line) -> contents.fault(line, reason, false);
        new CsvRows(header, text.getLineNumber(), CommentStrategy.NONE)
                .read(new StringReader(header), (line, cells) -> table.useHeader(textsOf(cells)), faults);
        if (!table.headings.isEmpty()) {
            new CsvRows(header, text.getLineNumber() + 1, CommentStrategy.NONE)
                    .read(text, (line, cells) -> table.add(line, textsOf(cells)), faults);
        }
    }

    private void useHeader(List<String> cells) {
        headings = cells;
        cells.stream().map(UserTable::columnOf).forEach(columns::add);
        isOfEmqx = columns.contains(USER_ID);
        if (!isOfEmqx) {
            USER_COLUMNS.stream()
                    .filter(columns::contains)
                    .findFirst()
                    .ifPresent(name -> columns.set(columns.indexOf(name), USER_ID));
            if (!users.hashes().isAuto() && !columns.contains(PASSWORD_HASH)) { // --hash tells what the column has
                columns.replaceAll(name -> name.equals(PASSWORD) ? PASSWORD_HASH : name);
            }
        }
        if (columns.contains(PASSWORD_HASH) && !columns.contains("salt")) {
            users.contents().note("no column salt, so the hashes are taken to have none");
        }
    }

    private void add(int line, List<String> cells) {
        if (cells.equals(headings)) { // of concatenated files
            return;
        }
        Map<String, String> entry = entryOf(cells);
        String password = entry.getOrDefault(PASSWORD, "");
        if (!isOfEmqx && ForeignFile.isHash(password)) { // as a password, it would lock the user out
            users.contents().user(line, entry.getOrDefault(USER_ID, ""), false, () -> new Secret(password, true));
        } else {
            users.add(line, entry);
        }
    }

    private Map<String, String> entryOf(List<String> cells) {
        if (cells.size() > columns.size()) {
            throw new IllegalArgumentException(
                    cells.size() + " cells (expected: " + columns.size() + ", as in the header)");
        }
        Map<String, String> entry = new HashMap<>();
        for (int i = 0; i < cells.size(); i++) {
            String other = entry.put(columns.get(i), cells.get(i));
            if (other != null && !other.equals(cells.get(i))) {
                throw new IllegalArgumentException("two columns " + columns.get(i) + " (expected: one)");
            }
        }
        return entry;
    }

    private static List<String> textsOf(List<CsvRows.Cell> cells) {
        return cells.stream().map(CsvRows.Cell::text).toList();
    }
}
