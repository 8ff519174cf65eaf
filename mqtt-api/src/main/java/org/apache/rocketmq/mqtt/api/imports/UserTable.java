// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import java.io.IOException;
import java.io.LineNumberReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads users from a table of EMQX 5, or from one with the columns {@code username} and {@code password}. */
final class UserTable {

    private static final String USER_ID = "user_id";
    private static final String PASSWORD = "password";
    private static final String PASSWORD_HASH = "password_hash";

    /** Other names for the column {@code user_id}. The first one that a table has counts. */
    private static final List<String> USER_COLUMNS = List.of("username", "user_name", "用户名", "user", "login", "name");

    private static final Pattern SEPARATOR = Pattern.compile("[" + CsvRows.SEPARATORS + "]");

    private final CsvRows rows;

    private UserTable(String header) {
        rows = new CsvRows(SEPARATOR
                .matcher(header)
                .results()
                .map(MatchResult::group)
                .findFirst()
                .orElse(","));
    }

    static boolean isHeader(String line) {
        List<String> columns = SEPARATOR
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
        if (header != null) {
            new UserTable(header).readRows(header, text, new EmqxUsers(hashes, contents));
        }
    }

    private void readRows(String header, LineNumberReader text, EmqxUsers users) throws IOException {
        List<String> columns = new ArrayList<>(
                cellsOf(header).stream().map(UserTable::columnOf).toList());
        boolean isOfEmqx = columns.contains(USER_ID);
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
        for (String line = text.readLine(); line != null; line = text.readLine()) {
            try {
                List<String> cells = cellsOf(line);
                if (!cells.isEmpty() && !line.equals(header)) {
                    Map<String, String> entry = entryOf(columns, cells);
                    String password = entry.getOrDefault(PASSWORD, "");
                    if (!isOfEmqx && ForeignFile.isHash(password)) { // as a password, it would lock the user out
                        users.contents()
                                .user(
                                        text.getLineNumber(),
                                        entry.getOrDefault(USER_ID, ""),
                                        false,
                                        () -> new Secret(password, true));
                    } else {
                        users.add(text.getLineNumber(), entry);
                    }
                }
            } catch (IllegalArgumentException e) {
                users.contents().fault(text.getLineNumber(), e.getMessage(), false);
            }
        }
    }

    private static Map<String, String> entryOf(List<String> columns, List<String> cells) {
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

    private List<String> cellsOf(String line) {
        return rows.cellsOf(line).stream().map(CsvRows.Cell::text).toList();
    }
}
