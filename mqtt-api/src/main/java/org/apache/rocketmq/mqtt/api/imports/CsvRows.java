// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CommentStrategy;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.file.EncodingException;

/** Reads the rows of a table, as a spreadsheet saves them. Reports each row that it does not hand on. Used once. */
final class CsvRows extends AbstractBaseCsvCallbackHandler<List<CsvRows.Cell>> {

    static final Pattern SEPARATOR = Pattern.compile("[,;|\\t]");

    /** Without a limit, a quote that is never closed would bring the rest of the file into memory. */
    private static final int MAX_CELL_LENGTH = 1 << 20;

    private final int firstLine;
    private final CsvReader.CsvReaderBuilder format;
    private final List<Cell> cells = new ArrayList<>();

    /** @param isQuoted a text in quotes is as it stands; others are without their outer spaces */
    record Cell(String text, boolean isQuoted) {}

    interface Listener {
        /**
         * @param cells without the empty ones at the end; at least one
         * @throws IllegalArgumentException with the reason, to refuse the row
         */
        void row(int line, List<Cell> cells);
    }

    /** @param sample its first separator is that of the table */
    CsvRows(String sample, int firstLine, CommentStrategy comments) {
        Matcher separator = SEPARATOR.matcher(sample);
        this.firstLine = firstLine;
        this.format = CsvReader.builder()
                .fieldSeparator(separator.find() ? separator.group() : ",")
                .commentStrategy(comments)
                .trimWhitespacesAroundQuotes(true)
                .allowUnclosedQuote(false)
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .maxBufferSize(MAX_CELL_LENGTH);
    }

    /** @param faults gets the reason and the line, but no text of the row: that may be a password */
    void read(Reader text, Listener listener, ObjIntConsumer<String> faults) throws IOException {
        Iterator<List<Cell>> rows = format.build(this, text).iterator();
        while (hasNext(rows, faults)) {
            try {
                handOn(rows.next(), listener);
            } catch (IllegalArgumentException e) {
                faults.accept(String.valueOf(e.getMessage()), line());
            }
        }
    }

    private boolean hasNext(Iterator<?> rows, ObjIntConsumer<String> faults) throws IOException {
        try {
            return rows.hasNext();
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        } catch (CsvParseException e) {
            if (e.getCause() instanceof EncodingException encoding) {
                throw encoding;
            }
            // It is not known where the next row begins.
            faults.accept(
                    "quotes in cell " + (cells.size() + 1) + " (expected: at both ends of at most " + MAX_CELL_LENGTH
                            + " characters); later lines are not read",
                    line());
            return false;
        }
    }

    private void handOn(List<Cell> row, Listener listener) {
        // A forgotten quote looks the same, and hides the rows up to the next quote.
        if (row.stream().anyMatch(cell -> cell.text.contains("\n") || cell.text.contains("\r"))) {
            throw new IllegalArgumentException("a line break within quotes (expected: each row in one line)");
        }
        if (!row.isEmpty()) {
            listener.row(line(), row);
        }
    }

    private int line() {
        return firstLine - 1 + Math.toIntExact(getStartingLineNumber());
    }

    @Override
    protected void handleBegin(long line) {
        cells.clear();
    }

    @Override
    protected void handleField(int index, char[] buffer, int offset, int length, boolean isQuoted) {
        String text = new String(buffer, offset, length);
        cells.add(new Cell(isQuoted ? text : text.strip(), isQuoted));
    }

    @Override
    protected List<Cell> buildRecord() {
        return cells.reversed().stream()
                .dropWhile(cell -> cell.text.isEmpty())
                .toList()
                .reversed();
    }
}
