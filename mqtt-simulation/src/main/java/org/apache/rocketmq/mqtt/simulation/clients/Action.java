// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Parcel;
import org.apache.rocketmq.mqtt.simulation.history.Profile;

/** What a client does. Each action is valid alone: a client connects for its first one, and catches up after an absence. */
public sealed interface Action {
    /** Smaller actions that may show the same fault. */
    default List<Action> simpler() {
        return List.of();
    }

    record Connect(Profile client) implements Action {
        @Override
        public String toString() {
            return client + " connects";
        }
    }
    /**
     * The client returns to the address that is {@code move} places further.
     *
     * @param eager whether its next actions do not wait for the CONNACK, if it can tell which session it will get
     */
    record Leave(Profile client, Connection.End how, int awayMillis, int move, SessionEnd sessionEnd, boolean eager)
            implements Action {
        public enum SessionEnd {
            NONE,
            CLEAN_START,
            /** Needs a DISCONNECT of MQTT 5.0. */
            EXPIRY_ZERO
        }

        public Leave(Profile client, Connection.End how, int awayMillis, int move) {
            this(client, how, awayMillis, move, SessionEnd.NONE, false);
        }

        @Override
        public List<Action> simpler() {
            return eager || sessionEnd != SessionEnd.NONE
                    ? List.of(new Leave(client, how, awayMillis, move))
                    : List.of();
        }

        @Override
        public String toString() {
            return client + " leaves (" + how + (sessionEnd == SessionEnd.NONE ? "" : ", " + sessionEnd)
                    + "), and connects " + move + " addresses further after " + awayMillis + " ms"
                    + (eager ? " without waiting for the CONNACK" : "");
        }
    }
    /** Adds a subscription or changes its QoS. The actions in {@code then} follow at the SUBACK. */
    record Subscribe(Profile client, String filter, int qos, List<Action> then) implements Action {
        @Override
        public List<Action> simpler() {
            return withoutOne(then)
                    .<Action>map(rest -> new Subscribe(client, filter, qos, rest))
                    .toList();
        }

        @Override
        public String toString() {
            return client + " subscribes to " + filter + " with QoS " + qos
                    + (then.isEmpty() ? "" : "; at the SUBACK " + then);
        }
    }

    /** From now on, the client answers each message at once. */
    record Answer(Profile client, Content content) implements Action {
        @Override
        public String toString() {
            return client + " answers each message to " + content;
        }
    }

    record Unsubscribe(Profile client, String filter) implements Action {
        @Override
        public String toString() {
            return client + " unsubscribes from " + filter;
        }
    }

    record Publish(Profile client, Content content) implements Action {
        @Override
        public List<Action> simpler() {
            return content.halves()
                    .<Action>map(half -> new Publish(client, half))
                    .toList();
        }

        @Override
        public String toString() {
            return client + " publishes to " + content;
        }
    }

    /** @param rejections of each job, or {@link org.apache.rocketmq.mqtt.simulation.history.Job#EXPIRES} */
    record PublishJobs(Profile client, List<Integer> rejections) implements Action {
        @Override
        public String toString() {
            return client + " publishes jobs with the rejections " + rejections;
        }
    }

    /** @param commits false to roll them back, if the service uses transactions */
    record PublishParcels(Profile client, Parcel.Way way, int count, boolean commits) implements Action {
        @Override
        public String toString() {
            return client + " publishes " + count + " parcels " + way + (commits ? "" : " and rolls back");
        }
    }

    record Rebind(Profile client, Parcel.Part part, boolean adds) implements Action {
        @Override
        public String toString() {
            return client + (adds ? " adds " : " removes ") + part;
        }
    }

    record Send(Content content) implements Action {
        @Override
        public List<Action> simpler() {
            return content.halves().<Action>map(Send::new).toList();
        }

        @Override
        public String toString() {
            return "the service sends to " + content;
        }
    }

    record Stall(Profile client, Way way, int millis) implements Action {
        public enum Way {
            IS_SILENT,
            DOES_NOT_READ,
            DOES_NOT_ACKNOWLEDGE,
            SKIPS_A_MESSAGE
        }

        @Override
        public String toString() {
            return client + " " + way.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " for " + millis + " ms";
        }
    }
    /** Actions that do not wait for answers. */
    record Together(List<Action> actions) implements Action {
        @Override
        public List<Action> simpler() {
            return actions.size() <= 2
                    ? actions
                    : withoutOne(actions).<Action>map(Together::new).toList();
        }

        @Override
        public String toString() {
            return "at once " + actions;
        }
    }

    private static Stream<List<Action>> withoutOne(List<Action> actions) {
        return IntStream.range(0, actions.size()).mapToObj(index -> {
            List<Action> rest = new ArrayList<>(actions);
            rest.remove(index);
            return rest;
        });
    }
}
