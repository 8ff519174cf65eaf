// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer.Kind;
import org.apache.rocketmq.mqtt.ds.webhook.WebhookClient.Result;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a receiver that refuses arrays from a receiver that refuses a bad message. Both answer 400 to an array with one
 * event, but only the second accepts an empty array, which CloudEvents allows as a batch.
 *
 * <p>A refusal of both arrays counts as a failure, so the messages wait. Some receivers read batches but want an event
 * in each. The session then tries another message, as after each repeated failure, and gives the first one up if the
 * receiver accepts that.
 *
 * <p>Any thread; guarded by this. Ends with the session of its forward.
 */
final class ArraySupport {
    private static final Logger LOG = LoggerFactory.getLogger(ArraySupport.class);

    private static final String REMEDY =
            " (expected: it reads batches; otherwise save the forward with the mode structured or binary)";
    private static final int UNSUPPORTED_TYPE = 415;
    private static final int SERVER_ERROR = 500;

    private final String forward;
    private Support support = Support.UNKNOWN;

    private enum Support {
        UNKNOWN,
        READS_ARRAYS,
        REFUSES_ARRAYS
    }

    /** @param forward for the log */
    ArraySupport(String forward) {
        this.forward = forward;
    }

    /** Returns the answer for the session. A failure that may come from the array names the remedy. */
    synchronized Answer afterBatch(Result result) {
        Answer answer = result.answer();
        if (answer.kind() == Kind.ACCEPTED) {
            support = Support.READS_ARRAYS;
        } else if (result.status() == UNSUPPORTED_TYPE) {
            return refusalOfArrays(result);
        } else if (result.status() == SERVER_ERROR && support == Support.UNKNOWN) {
            return new Answer(Kind.FAILED, "status 500, and no array has been accepted yet" + REMEDY, answer.pause());
        }
        return answer;
    }

    /**
     * Returns the answer for the session.
     *
     * @param refusal of an array with one event
     * @param ofEmpty the result of the empty array that followed it
     */
    synchronized Answer afterEmptyBatch(Result refusal, Result ofEmpty) {
        Answer answer = ofEmpty.answer();
        if (answer.kind() == Kind.ACCEPTED) {
            support = Support.READS_ARRAYS;
            return new Answer(Kind.REFUSED, refusal.answer().reason(), answer.pause());
        }
        if (answer.kind() == Kind.UNAVAILABLE || ofEmpty.reply() == null) {
            return answer;
        }
        Answer failure = refusalOfArrays(refusal);
        if (support != Support.REFUSES_ARRAYS) {
            support = Support.REFUSES_ARRAYS;
            LOG.warn("{} waits: {}", forward, failure.reason());
        }
        return failure;
    }

    private static Answer refusalOfArrays(Result result) {
        return new Answer(
                Kind.FAILED,
                "the receiver refuses arrays with status " + result.status() + REMEDY,
                result.answer().pause());
    }
}
