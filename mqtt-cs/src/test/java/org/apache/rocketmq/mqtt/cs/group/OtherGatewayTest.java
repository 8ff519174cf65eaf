// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.apache.rocketmq.mqtt.cs.group.request.GroupAnswer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test plays the other gateway of a group, and so chooses the order of the requests and their answers. */
final class OtherGatewayTest {

    private static final String SHARED = "$share/g/a";
    private static final GroupName GROUP = new GroupName("g", new TopicFilter("a"));
    private static final long MEMBER = 1;

    private final FakePorts fakes = new FakePorts();

    /** Its name comes before that of the real gateway. */
    private final Peers other = fakes.cluster.join("another");

    private final TestGateway here = new TestGateway(fakes, TestSettings.defaults());
    private final TestClient one = here.connect("one");
    private final List<GroupCall> calls = new ArrayList<>();
    private final List<CompletableFuture<GroupAnswer>> delayed = new ArrayList<>();
    private Predicate<GroupCall> isDelayed = call -> false;
    private boolean otherIsHolder;

    @BeforeEach
    void serve() {
        GroupProtocol.SERVICE.serve(other, (node, call) -> {
            calls.add(call);
            CompletableFuture<GroupAnswer> answer = new CompletableFuture<>();
            if (isDelayed.test(call)) {
                delayed.add(answer);
            } else {
                answer.complete(call instanceof GroupCall.Members && !otherIsHolder ? GroupAnswer.NO : GroupAnswer.YES);
            }
            return answer;
        });
    }

    @AfterEach
    void releasesAllResources() {
        one.drop();
        fakes.cluster.kill("another");
        pass(10, Duration.ofSeconds(1));
        here.close();
    }

    private void pass(int times, Duration time) {
        for (int i = 0; i < times; i++) {
            here.pass(time);
        }
    }

    /** The gateway handles the request when it runs next. */
    private CompletableFuture<GroupAnswer> send(GroupCall call) {
        return GroupProtocol.SERVICE.ask(other, "here", call).toCompletableFuture();
    }

    private CompletableFuture<GroupAnswer> ask(GroupCall call) {
        CompletableFuture<GroupAnswer> answer = send(call);
        here.run();
        return answer;
    }

    private void tell(GroupCall call) {
        assertThat(ask(call)).isCompleted();
    }

    private void answerDelayed(GroupAnswer answer) {
        assertThat(delayed).hasSize(1);
        isDelayed = call -> false;
        delayed.remove(0).complete(answer);
        here.run();
    }

    private static GroupCall search() {
        return new GroupCall.Members(GROUP, 1, List.of());
    }

    private static GroupCall members(long incarnation, boolean isStopped) {
        return new GroupCall.Members(
                GROUP,
                incarnation,
                List.of(new GroupCall.Member(MEMBER, Qos.AT_LEAST_ONCE, 10, false, OrderBy.NONE, isStopped, false, 0)));
    }

    private <T extends GroupCall> List<T> calls(Class<T> type) {
        return calls.stream().filter(type::isInstance).map(type::cast).toList();
    }

    private GroupCall answerToFirstMessage(@Nullable Reason reason) {
        GroupCall.Entry given = calls(GroupCall.Give.class).get(0).entries().get(0);
        return new GroupCall.Answers(GROUP, List.of(new GroupCall.Answer(MEMBER, reason, given)));
    }

    /** The real gateway holds the group, and its only member is at the other gateway. */
    private void giveAMessageToTheOtherGateway() {
        one.subscribe(SHARED, 1);
        tell(members(1, false));
        one.send(Bytes.unsubscribe(2, SHARED));
        one.ignore();
        here.store("a", "m", 1);
        assertThat(calls(GroupCall.Give.class)).hasSize(1);
    }

    /** Returns the number of the member. */
    private long joinAtTheOtherGateway() {
        otherIsHolder = true;
        one.subscribe(SHARED, 1);
        return calls(GroupCall.Members.class).get(1).members().get(0).number();
    }

    private void giveAMessageTo(long member) {
        Message message = new Message(new TopicName("a"), Payload.ofUtf8("m"), Qos.AT_LEAST_ONCE, false, null);
        tell(new GroupCall.Give(
                GROUP,
                member,
                List.of(new GroupCall.Entry(1, 1, Qos.AT_LEAST_ONCE, "broker", 0, 0, message, null, false, 0, 0))));
        assertThat(one.payloads()).containsExactly("m");
    }

    @Test
    void membersOfAnotherGatewayWaitUntilTheSessionIsReady() {
        fakes.claims.shut();
        one.send(subscribe(1, SHARED, 1));

        assertThat(ask(search())).isCompletedWithValue(GroupAnswer.YES);
        assertThat(ask(members(1, false))).isCompletedWithValue(GroupAnswer.WAIT);
        fakes.claims.open();
        here.run();

        assertThat(ask(members(1, false))).isCompletedWithValue(GroupAnswer.YES);
    }

    @Test
    void doesNotTakeAGroupThatItHasLeftToAnotherSearchingGateway() {
        isDelayed = call -> true;
        one.send(subscribe(1, SHARED, 1));
        assertThat(ask(search())).isCompletedWithValue(GroupAnswer.NO);
        otherIsHolder = true;

        answerDelayed(GroupAnswer.NO);
        here.pass(Duration.ofSeconds(1));

        assertThat(one.received()).containsExactly("SUBACK 1 [1]");
        assertThat(here.groups()).isEmpty();
    }

    @Test
    void confirmsAStopBehindTheLastMessages() {
        giveAMessageToTheOtherGateway();
        GroupCall returned = answerToFirstMessage(Reason.UNSENT);
        calls.clear();

        CompletionStage<GroupAnswer> stop = send(members(1, true));
        tell(returned); // the member gets the message again before its stop takes effect

        assertThat(stop).isCompleted();
        assertThat(calls(GroupCall.Give.class))
                .extracting(give -> give.entries().size())
                .containsExactly(1, 0);
    }

    @Test
    void refusesMessagesOnlyAfterTheHolderHasHandledItsEarlierRequests() {
        isDelayed = call -> true;

        CompletableFuture<GroupAnswer> refusal = ask(new GroupCall.Give(GROUP, MEMBER, List.of()));

        assertThat(refusal).isNotDone();
        answerDelayed(GroupAnswer.YES);
        assertThat(refusal).isCompletedWithValue(GroupAnswer.NO);
    }

    @Test
    void refusesTheRequestsOfAFormerHolder() {
        long member = joinAtTheOtherGateway();
        Peers former = fakes.cluster.join("former");

        CompletionStage<GroupAnswer> answer =
                GroupProtocol.SERVICE.ask(former, "here", new GroupCall.Dismiss(GROUP, member));
        here.run();

        assertThat(answer).isCompletedWithValue(GroupAnswer.NO);
    }

    @Test
    void tellsTheNextHolderWhatAMemberKeeps() {
        long member = joinAtTheOtherGateway();
        giveAMessageTo(member);

        tell(new GroupCall.Dismiss(GROUP, member));
        pass(2, Duration.ofSeconds(1));

        assertThat(calls(GroupCall.Keeps.class)).hasSize(1);
    }

    /** A holder of 2.2.0 names a member. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void searchesAtOnceForAGroupThatItsHolderHasGivenUp(boolean namesAMember) {
        long member = joinAtTheOtherGateway();

        tell(new GroupCall.Dismiss(GROUP, namesAMember ? member : GroupCall.Dismiss.HOLDER));
        pass(2, Duration.ofMillis(300));

        assertThat(calls(GroupCall.Members.class))
                .filteredOn(call -> call.members().isEmpty())
                .hasSize(2);
    }

    @Test
    void aMemberOfARestartedGatewayIsNewAlthoughItHasTheSameNumber() {
        giveAMessageToTheOtherGateway();

        tell(members(2, false));

        assertThat(calls(GroupCall.Give.class))
                .extracting(give -> give.entries().size())
                .containsExactly(1, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSilentGatewayLosesItsMessagesUnlessItNamesItsMembersAgain(boolean namesThem) {
        giveAMessageToTheOtherGateway();
        one.subscribe(SHARED, 1);
        isDelayed = call -> true;
        pass(4, Duration.ofSeconds(1));
        if (namesThem) {
            tell(members(1, false));
        }

        answerDelayed(GroupAnswer.NO);

        assertThat(one.payloads()).hasSize(namesThem ? 0 : 1);
    }

    @Test
    void aHolderThatStopsWaitsUntilItsMembersHaveAnswered() {
        Duration check = Duration.ofMillis(20);
        giveAMessageToTheOtherGateway();

        CompletionStage<Void> closed = here.closeGroups();
        pass(10, check);
        assertThat(closed).isNotDone();
        tell(answerToFirstMessage(null));
        pass(2, check);

        assertThat(closed).isCompleted();
    }

    @Test
    void repeatsAnUnconfirmedAcknowledgementToTheNextHolder() {
        long member = joinAtTheOtherGateway();
        giveAMessageTo(member);
        isDelayed = GroupCall.Answers.class::isInstance;
        one.send(Bytes.pubAck(1));
        answerDelayed(GroupAnswer.NO);
        calls.clear();

        pass(2, Duration.ofSeconds(1));

        assertThat(calls(GroupCall.Answers.class))
                .flatExtracting(GroupCall.Answers::answers)
                .hasSize(1);
    }
}
