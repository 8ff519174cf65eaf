// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The result of a check: what was found, and the necessary changes in their order. */
record Report(List<Section> sections, List<Step> steps) {

    private static final int REQUIREMENT_WIDTH = 44;
    private static final String FAILED = "CHANGE";

    /** The rows about one subject, for example a broker. */
    record Section(String title, List<Row> rows) {}

    /**
     * A requirement and its result.
     *
     * @param requirement what a gateway needs, as a noun phrase
     * @param detail what was found and expected; may be empty
     */
    record Row(String verdict, String requirement, String detail) {

        boolean hasFailed() {
            return verdict.equals(FAILED);
        }

        static Row passed(String requirement) {
            return passed(requirement, "");
        }

        static Row passed(String requirement, String detail) {
            return new Row("ok", requirement, detail);
        }

        static Row failed(String requirement, String detail) {
            return new Row(FAILED, requirement, detail);
        }

        /** The gateway works without it, but more slowly or with limits. */
        static Row advice(String requirement, String detail) {
            return new Row("advice", requirement, detail);
        }

        /** The gateway works, but is less safe than a new installation. */
        static Row warning(String requirement, String detail) {
            return new Row("warning", requirement, detail);
        }

        /** Not known until another problem is solved. */
        static Row unknown(String requirement, String detail) {
            return new Row("unknown", requirement, detail);
        }
    }

    /**
     * A change that an operator has to make.
     *
     * @param title purpose of the change
     * @param lines explanations; commands and lines for files are indented by two
     */
    record Step(String title, List<String> lines) {}

    /** Whether a gateway can work with this cluster. */
    boolean hasPassed() {
        return sections.stream().flatMap(section -> section.rows().stream()).noneMatch(Row::hasFailed);
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (Section section : sections) {
            lines.add(section.title());
            section.rows().forEach(row -> lines.add(line(row)));
            lines.add("");
        }
        if (!steps.isEmpty()) {
            lines.add(hasPassed() ? "Recommended:" : "To do, in this order:");
            for (int i = 0; i < steps.size(); i++) {
                lines.add("");
                lines.add((i + 1) + ". " + steps.get(i).title());
                steps.get(i).lines().forEach(line -> lines.add(line.isEmpty() ? "" : "   " + line));
            }
            lines.add("");
        }
        lines.add(
                hasPassed()
                        ? "Passed: a gateway can be started."
                        : "Not passed: make the changes above, then run this check again.");
        return lines;
    }

    private static String line(Row row) {
        String format = row.detail().isEmpty() ? "  %-8s%s%s" : "  %-8s%-" + (REQUIREMENT_WIDTH - 1) + "s %s";
        return String.format(Locale.ROOT, format, row.verdict(), row.requirement(), row.detail());
    }
}
