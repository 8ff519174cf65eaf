// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.BROKER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_PAUSED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.INDEX_LAG;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Job;
import org.apache.rocketmq.mqtt.simulation.history.Job.Arrival;
import org.apache.rocketmq.mqtt.simulation.history.Times;

/** A {@link Job} passes each dead-letter exchange once and on time, and ends in the right queue. */
record JobCheck(History history, Excuses excuses, Verdict verdict) {
    private static final long WAIT = Job.WAIT_MILLIS * SECOND / 1_000;

    /** Clocks of machines agree to this time without a fault. */
    private static final long CLOCK_ERROR = SECOND / 20;

    void run() {
        for (Job job : history.jobs) {
            verdict.check(
                    "job-buried",
                    !job.buried,
                    () -> destroyed(job),
                    () -> job + " did not reach its dead-letter exchange");
            job.arrivals.forEach(
                    arrival -> verdict.check("job-misrouted", isOnItsWay(job, arrival), () -> job + " " + arrival));
            if (job.confirmed != NEVER || !job.arrivals.isEmpty()) {
                verdict.await(
                        "job-lost",
                        inRound(job, Math.max(0, job.rejections)).stream().anyMatch(last -> last.answered != NEVER),
                        () -> destroyed(job),
                        () -> job + " did not end in its queue: " + job.arrivals);
            }
            for (int round = 0; round <= Math.max(0, job.rejections); round++) {
                List<Arrival> arrivals = inRound(job, round);
                if (!arrivals.isEmpty() && (round > 0 || job.rejections == Job.EXPIRES)) {
                    checkTime(job, round, arrivals.get(0));
                }
                for (int i = 1; i < arrivals.size(); i++) {
                    checkRepeat(job, arrivals.get(i - 1), arrivals.get(i));
                }
            }
        }
    }

    private static List<Arrival> inRound(Job job, int round) {
        return job.arrivals.stream().filter(arrival -> arrival.round() == round).toList();
    }

    private static boolean isOnItsWay(Job job, Arrival arrival) {
        if (job.rejections == Job.EXPIRES) {
            return arrival.queue.equals(Job.EXPIRED) && arrival.deaths.equals(Map.of(Job.UNREAD + " expired", 1L));
        }
        long round = arrival.round();
        return arrival.queue.equals(Job.WORK)
                && round <= job.rejections
                && arrival.deaths.equals(
                        round == 0 ? Map.of() : Map.of(Job.WORK + " rejected", round, Job.RETRY + " expired", round));
    }

    private void checkTime(Job job, int round, Arrival first) {
        List<Arrival> before = round == 0 ? List.of() : inRound(job, round - 1);
        long earliest = round == 0
                ? job.sent
                : before.stream().mapToLong(each -> each.answered).min().orElse(NEVER);
        verdict.check(
                "job-early",
                first.at - earliest > WAIT - CLOCK_ERROR,
                () -> excuses.causes().clocks(job.sent, first.at),
                () -> job + " " + first + ", although it could enter its last queue only at " + Times.text(earliest));
        long latest = round == 0
                ? job.confirmed
                : before.stream().mapToLong(each -> each.answered).max().orElse(NEVER);
        long due = latest + WAIT;
        long limit = due + Checks.PROMPT / 3;
        if (latest != NEVER
                && history.jobConsumers.entrySet().stream()
                        .anyMatch(each -> each.getValue() < due && each.getKey().isReceiving(due, limit))) {
            verdict.check(
                    "job-late",
                    first.at < limit
                            || history.jobConsumers.keySet().stream()
                                    .anyMatch(each -> each.ended > due && each.ended < limit),
                    () -> late(job, limit, first.at),
                    () -> job + " " + first + ", although it was due at " + Times.text(due));
        }
    }

    private Optional<Excuse> late(Job job, long limit, long arrived) {
        // A job that a fault has held up may still have to wait in its queue.
        Excuses left = excuses.forWait(
                limit,
                arrived - WAIT,
                history.jobConsumers.keySet().stream()
                        .filter(each -> each.ended > job.sent && each.opened < arrived)
                        .toList());
        return left.delays()
                .lateTimer(job.sent, limit)
                .or(() -> disturbed(left.causes().faults(), job.sent, limit));
    }

    /** A queue marks what it delivers again. So two arrivals without the mark show that a dead letter was stored twice. */
    private void checkRepeat(Job job, Arrival first, Arrival second) {
        boolean wasReturned = first.answered >= first.connection.heardByGateway && first.connection.end != null;
        verdict.check(
                "job-repeated",
                wasReturned,
                () -> destroyed(job)
                        .or(() -> storedTwice(job, second))
                        .or(() -> disturbed(faults(), first.at, second.at)),
                () -> job + " " + second + ", although it " + first);
        verdict.check(
                "job-stored-twice",
                first.isRedelivered || second.isRedelivered,
                () -> destroyed(job).or(() -> storedTwice(job, second)),
                () -> job + " " + second + " without `redelivered`, although it " + first);
    }

    private static Optional<Excuse> destroyed(Job job) {
        return Excuse.BROKER_LOST_MESSAGE.when(job.destroyed);
    }

    /** The job itself has QoS 1. Its dead letters are stored once, like messages of QoS 2. */
    private Optional<Excuse> storedTwice(Job job, Arrival second) {
        long stored = Math.min(job.confirmed, job.arrivals.get(0).at);
        return Excuse.SEND_REPEATED
                .when(faults().hit(ANY, job.sent, stored, BROKER_FAILED, INDEX_LAG))
                .or(() -> Excuse.GATEWAY_SUSPENDED.when(faults().hit(ANY, job.sent, second.at, GATEWAY_PAUSED)));
    }

    /** Any gateway may hold a queue, and any connection may have had the job. */
    private Optional<Excuse> disturbed(Disturbances faults, long from, long to) {
        return Excuse.GATEWAY_AWAY
                .when(faults.hitCluster(from, to))
                .or(() -> Excuse.PATH_BROKEN.when(
                        history.jobConsumers.keySet().stream().anyMatch(each -> faults.hitPath(each, from, to))));
    }

    private Disturbances faults() {
        return excuses.causes().faults();
    }
}
