// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Divides routes into branches, and filters into shapes. A <em>branch</em> has the filters below one local first level of a tenant, or all
 * clients. A <em>shape</em> is a filter in which each later level is reduced to one character, so that {@code dev/17/cmd}
 * and {@code dev/18/cmd} have the same one. If a filter matches a topic, its shape matches the shape of the topic.
 *
 * <p>These functions are part of the stored format. See ADR 043.
 */
public final class RouteShapes {

    /** The branch of all clients. No first level of a branch has this name. */
    public static final String CLIENTS = "#";

    /** Stands for each level with a digit, which is likely to name a device. */
    private static final char NUMBERED = '0';

    /** Other levels get one of the characters from this one on, by their hash. */
    private static final char FIRST_WORD = '?';

    private static final int WORDS = 64;

    private RouteShapes() {}

    /** Null if each gateway needs the route itself. Parts of the gateway look for certain filters that begin with $. */
    public static @Nullable String branchOf(RouteRow.Kind kind, String key) {
        if (kind == RouteRow.Kind.PEER) {
            return CLIENTS;
        }
        int first = Homes.startOfLocal(key);
        int slash = key.indexOf('/', first);
        return kind != RouteRow.Kind.FILTER || slash < 0 || key.charAt(first) == '+' || key.charAt(first) == '$'
                ? null
                : key.substring(0, slash);
    }

    /** The branch of the filters that begin like a topic. */
    public static String branchOf(TopicName topic) {
        return topic.value().substring(0, levelEnd(topic.value(), Homes.startOfLocal(topic.value())));
    }

    /** The shape of a filter or topic, which is never longer than that. */
    public static String of(String text) {
        int slash = levelEnd(text, Homes.startOfLocal(text));
        StringBuilder shape = new StringBuilder(slash + 16).append(text, 0, slash);
        while (slash < text.length()) {
            int from = slash + 1;
            slash = levelEnd(text, from);
            shape.append('/');
            if (slash > from) {
                shape.append(signOf(text, from, slash));
            }
        }
        return shape.toString();
    }

    private static char signOf(String text, int from, int to) {
        int hash = 0;
        for (int i = from; i < to; i++) {
            char c = text.charAt(i);
            if (c == '+' || c == '#') {
                return c;
            }
            if (c >= '0' && c <= '9') {
                return NUMBERED;
            }
            hash = 31 * hash + c;
        }
        return (char) (FIRST_WORD + Math.floorMod(hash, WORDS));
    }

    /** The only filter of a shape that matches a topic. The shape must match that of the topic. */
    public static String filterFor(String shape, String topic) {
        if (shape.indexOf('+') < 0 && !shape.endsWith("#")) {
            return topic;
        }
        StringBuilder filter = new StringBuilder(topic.length() + 2);
        int inTopic = 0;
        for (int inShape = 0; inShape <= shape.length(); inShape = levelEnd(shape, inShape) + 1) {
            if (inShape > 0) {
                filter.append('/');
            }
            int end = levelEnd(topic, inTopic);
            if (shape.startsWith("+", inShape) || shape.startsWith("#", inShape)) {
                filter.append(shape.charAt(inShape));
            } else {
                filter.append(topic, inTopic, end);
            }
            inTopic = end + 1;
        }
        return filter.toString();
    }

    private static int levelEnd(String text, int from) {
        int slash = text.indexOf('/', from);
        return slash < 0 ? text.length() : slash;
    }
}
