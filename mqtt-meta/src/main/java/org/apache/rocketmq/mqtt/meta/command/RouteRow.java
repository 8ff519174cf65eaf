// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

/**
 * A route: an owner needs the messages of a filter or client. As a change, it is added or removed. Applying a row twice
 * has the same effect as once, so readers may receive a change repeatedly.
 *
 * @param key a topic filter or a client id; for the other kinds, a shape or a branch
 * @param owner node with the connected subscriber or client, or {@link #STORED}
 * @param isPresent whether the route exists or was added; false if it was removed
 */
public record RouteRow(Kind kind, String key, String owner, boolean isPresent) {

    /** The owner of routes for stored sessions, connected or not. No node has this name. */
    public static final String STORED = "";

    /**
     * The position of a reader in a snapshot of the routes.
     *
     * @param revision revision at the start of the snapshot; later changes must be read after it
     */
    public record Cursor(long revision, RouteRow last) {}

    /** The type of a route. Stored rows are sorted by its tag. */
    public enum Kind {
        /** Messages that match a topic filter. */
        FILTER(1),
        /** Direct messages to a client. */
        PEER(2),
        /** Some filters of a branch with a summary have this {@linkplain RouteShapes shape}. The owner is {@link #STORED}. */
        SHAPE(3),
        /** The shapes of this branch are complete, and snapshots leave its routes out. The owner is {@link #STORED}. */
        SUMMARY(4);

        private final int tag;

        Kind(int tag) {
            this.tag = tag;
        }

        public int tag() {
            return tag;
        }

        /** False for the parts of a summary. */
        public boolean isRoute() {
            return this == FILTER || this == PEER;
        }

        public static Kind of(int tag) {
            return switch (tag) {
                case 1 -> FILTER;
                case 2 -> PEER;
                case 3 -> SHAPE;
                case 4 -> SUMMARY;
                default -> throw new IllegalArgumentException("route kind: " + tag + " (expected: 1..4)");
            };
        }
    }
}
