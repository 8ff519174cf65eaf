// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits the rows of a table, as a spreadsheet saves them, into cells. Each row is one line. */
final class CsvRows {

    static final String SEPARATORS = ",;|\\t";

    private final Pattern cell;

    /** @param isQuoted a text in quotes is as it stands; others are without their outer spaces */
    record Cell(String text, boolean isQuoted) {}

    /** @param separators as in a character class */
    CsvRows(String separators) {
        cell = Pattern.compile(
                "\\G *+(?:\"((?:[^\"]|\"\")*+)\" *+|(?!\")([^" + separators + "]*+))([" + separators + "]|\\z)");
    }

    /**
     * Without the empty cells at the end.
     *
     * @throws IllegalArgumentException if quotes are wrong
     */
    List<Cell> cellsOf(String line) {
        List<Cell> cells = new ArrayList<>();
        Matcher next = cell.matcher(line);
        do {
            if (!next.find()) {
                throw new IllegalArgumentException(
                        "quotes in cell " + (cells.size() + 1) + " (expected: at both ends, in one line)");
            }
            cells.add(
                    next.group(1) == null
                            ? new Cell(next.group(2).strip(), false)
                            : new Cell(next.group(1).replace("\"\"", "\""), true));
        } while (!next.group(3).isEmpty());
        while (!cells.isEmpty() && cells.get(cells.size() - 1).text.isEmpty()) {
            cells.remove(cells.size() - 1);
        }
        return cells;
    }
}
