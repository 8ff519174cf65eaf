// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import de.siegmar.fastcsv.reader.CommentStrategy;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.api.imports.CsvRows.Cell;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.jspecify.annotations.Nullable;

/**
 * The user names in a text with one in each line, which may be a single column of a spreadsheet. A fault does not repeat its
 * line, because that may have a password.
 */
public final class NameList {

    /** Six or eight bytes, maybe after a prefix such as {@code esp-}. */
    static final Pattern MAC_ADDRESS =
            Pattern.compile("[^:]*\\p{XDigit}{2}(:\\p{XDigit}{2}){5}((:\\p{XDigit}{2}){2})?");

    /** In small letters, without spaces and punctuation. */
    private static final Pattern HEADER = Pattern.compile("(mqtt)?(device|user|client|login)?"
            + "(name|id|serial(number|no|nr)?|sn|mac(address(es)?)?|imei|iccid|eui)?s?|deveui"
            + "|(serien|geräte?)(nummer|nr|name|id)"
            + "|(设备|用户|客户端)?(名|名称|编号|序列号|id|sn|mac地址)|设备|用户|账号");

    private static final Pattern OUTER_SPACES = Pattern.compile("^\\h+|\\h+$");
    private static final Pattern SEPARATOR_HINT = Pattern.compile("sep=.");
    private static final Pattern MORE_THAN_A_NAME = Pattern.compile("\\h(#|//|\\h)|[，；]|" + CsvRows.SEPARATOR);
    private static final Pattern STRAY_QUOTES = Pattern.compile("[\"“”„`]|^['‘’]");
    private static final Pattern ROUNDED_NUMBER = Pattern.compile("\\d[.,]\\d+E\\+\\d+");

    /** How certificates and keys, XML, JSON and INI files begin. Their lines would otherwise pass as names. */
    private static final Pattern OTHER_FORMAT = Pattern.compile("^(---|[<{\\[])");

    private static final Pattern COMMENT_OR_QUOTED = Pattern.compile("(?m)^#.*|\"[^\"]*\"");

    /** A line of the text, counted from 1. */
    public record Line(int number, String text) {}

    private final List<Line> names = new ArrayList<>();
    private final List<Line> faults = new ArrayList<>();
    private final Map<String, Integer> lineOfName = new HashMap<>();
    private @Nullable Line header;
    private int column = -1;

    public NameList(String text) {
        String table = text.lines()
                .map(NameList::trimmed)
                .map(line -> SEPARATOR_HINT.matcher(line).matches() ? "" : line)
                .collect(Collectors.joining("\n"));
        try {
            new CsvRows(COMMENT_OR_QUOTED.matcher(table).replaceAll(""), 1, CommentStrategy.SKIP)
                    .read(new StringReader(table), this::add, (reason, line) -> faults.add(new Line(line, reason)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<Line> names() {
        return names;
    }

    /** The reason for each line that is refused. */
    public List<Line> faults() {
        return faults;
    }

    public @Nullable Line header() {
        return header;
    }

    private static String trimmed(String text) {
        return OUTER_SPACES.matcher(text).replaceAll("");
    }

    private void add(int line, List<Cell> cells) {
        List<Cell> filled =
                cells.stream().filter(cell -> !trimmed(cell.text()).isEmpty()).toList();
        if (filled.isEmpty()) {
            return;
        }
        refuseIf(
                filled.size() > 1,
                filled.size() + " cells (expected: one column with the names"
                        + (filled.stream().anyMatch(cell -> cell.text().equalsIgnoreCase("password"))
                                ? "; mqttctl import takes users with their passwords)"
                                : ")"));
        Cell cell = filled.get(0);
        String name = trimmed(cell.text());
        if (header == null && isHeader(name) && names.stream().allMatch(NameList::mayBeTitle)) {
            names.forEach(title -> faults.add(new Line(title.number, "text above the header (expected: none)")));
            names.clear();
            header = new Line(line, name);
            column = cells.indexOf(cell);
            return;
        }
        column = column < 0 ? cells.indexOf(cell) : column;
        refuseIf(cells.indexOf(cell) != column, "a cell of another column (expected: one column with the names)");
        refuseIf(header != null && header.text.equals(name), "the header again (expected: only names below it)");
        check(name, cell.isQuoted());
        Integer earlier = lineOfName.putIfAbsent(name, line);
        refuseIf(earlier != null, name + " again, as in line " + earlier + " (expected: each name once)");
        names.add(new Line(line, name));
    }

    private static boolean isHeader(String text) {
        String letters = text.toLowerCase(Locale.ROOT).replaceAll("[\\h_./#-]", "");
        return letters.length() > 1 && HEADER.matcher(letters).matches();
    }

    /** Below a name without spaces, a word such as {@code device} is a name too. */
    private static boolean mayBeTitle(Line line) {
        return line.text.contains(" ");
    }

    private static void check(String name, boolean isQuoted) {
        refuseIf(
                name.contains(":") && !MAC_ADDRESS.matcher(name).matches(),
                "a colon (expected: only a name or a MAC address; for a tenant, --tenant)");
        refuseIf(!PlainText.of(name, ' ').equals(name), "an invisible character (expected: only a name)");
        refuseIf(name.startsWith("#"), "a name with # at its beginning (expected: another character)");
        refuseIf(
                !isQuoted && OTHER_FORMAT.matcher(name).find(),
                "a line of another kind of file (expected: a list of names)");
        refuseIf(
                ROUNDED_NUMBER.matcher(name).matches(),
                "a number that a spreadsheet has rounded (expected: all digits; format the column as text)");
        refuseIf(
                !isQuoted && MORE_THAN_A_NAME.matcher(name).find(),
                "text after the name (expected: only a name, or all of it in quotes)");
        refuseIf(
                !isQuoted && STRAY_QUOTES.matcher(name).find(),
                "a quotation mark (expected: none, or \" at both ends)");
        refuseIf(
                name.length() > AccessStore.MAX_NAME_LENGTH,
                name.length() + " characters (expected: at most " + AccessStore.MAX_NAME_LENGTH + ")");
        String fault = ClientId.fault(name);
        refuseIf(fault != null, "user name: " + fault);
    }

    private static void refuseIf(boolean isWrong, String reason) {
        if (isWrong) {
            throw new IllegalArgumentException(reason);
        }
    }
}
