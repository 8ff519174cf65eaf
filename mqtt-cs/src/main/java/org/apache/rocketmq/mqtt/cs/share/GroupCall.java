// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.share;

import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.jspecify.annotations.Nullable;

/** A request between the gateway that holds a group's session and one that has members of the group. */
sealed interface GroupCall {

    GroupName group();

    /**
     * All members of the group on the calling gateway. Sent when they change and once per second.
     *
     * @param incarnation identifies the run of the calling gateway
     */
    record Members(GroupName group, long incarnation, List<Member> members) implements GroupCall {}

    /** @param number unique in one run of the member's gateway */
    record Member(long number, Qos qos, int window, boolean isStored, OrderBy order, boolean isStopped) {}

    /** The connection of a member has ended, see {@link org.apache.rocketmq.mqtt.cs.deliver.SharedGroup#leave}. */
    record Leave(GroupName group, long member, boolean hasUnknownResult) implements GroupCall {}

    record Answers(GroupName group, List<Answer> answers) implements GroupCall {}

    /** @param reason why the message is returned; null if it is done */
    record Answer(long member, @Nullable Reason reason, Entry entry) {}

    /** From the holder, to a member on the called gateway. */
    record Give(GroupName group, long member, List<Entry> entries) implements GroupCall {}

    /**
     * A message in the group's light queue, and in flight in the group's session.
     *
     * @param message null if the called gateway must read it from RocketMQ, or knows it
     */
    record Entry(
            long epoch,
            int packetId,
            Qos qos,
            String broker,
            long offset,
            long logPosition,
            @Nullable Message message) {

        static Entry of(GroupMessage message, boolean withContent) {
            Delivery.Queued source = message.source();
            return new Entry(
                    message.group().epoch(),
                    message.packetId(),
                    message.qos(),
                    source.broker(),
                    source.offset(),
                    source.place(),
                    withContent ? message.message() : null);
        }

        Delivery.Queued sourceIn(QueueName queue) {
            return new Delivery.Queued(queue, broker, offset, logPosition);
        }
    }

    default Payload encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            int tag = this instanceof Members ? 1 : this instanceof Leave ? 2 : this instanceof Answers ? 3 : 4;
            out.writeByte(tag);
            CallFormat.text(out, group().name());
            CallFormat.text(out, group().filter().value());
            if (this instanceof Members all) {
                out.writeLong(all.incarnation);
                out.writeInt(all.members.size());
                for (Member each : all.members) {
                    out.writeLong(each.number);
                    out.writeByte(each.qos.level());
                    out.writeInt(each.window);
                    out.writeBoolean(each.isStored);
                    CallFormat.text(out, each.order.name());
                    out.writeBoolean(each.isStopped);
                }
            } else if (this instanceof Leave leave) {
                out.writeLong(leave.member);
                out.writeBoolean(leave.hasUnknownResult);
            } else if (this instanceof Answers all) {
                out.writeInt(all.answers.size());
                for (Answer each : all.answers) {
                    out.writeLong(each.member);
                    out.writeByte(each.reason == null ? 0 : 1 + each.reason.number());
                    entry(out, each.entry);
                }
            } else if (this instanceof Give give) {
                out.writeLong(give.member);
                out.writeInt(give.entries.size());
                for (Entry each : give.entries) {
                    entry(out, each);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Payload.of(bytes.toByteArray());
    }

    private static void entry(DataOutputStream out, Entry entry) throws IOException {
        out.writeLong(entry.epoch);
        out.writeInt(entry.packetId);
        out.writeByte(entry.qos.level());
        CallFormat.text(out, entry.broker);
        out.writeLong(entry.offset);
        out.writeLong(entry.logPosition);
        out.writeBoolean(entry.message != null);
        if (entry.message != null) {
            CallFormat.message(out, entry.message);
        }
    }

    /** @throws IllegalArgumentException if the request is invalid */
    static GroupCall decode(Payload request) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(request.bytes()))) {
            int tag = in.readByte();
            GroupName group = new GroupName(CallFormat.text(in), new TopicFilter(CallFormat.text(in)));
            GroupCall call = switch (tag) {
                case 1 -> new Members(group, in.readLong(), CallFormat.list(in, GroupCall::member));
                case 2 -> new Leave(group, in.readLong(), in.readBoolean());
                case 3 -> new Answers(group, CallFormat.list(in, GroupCall::answer));
                case 4 -> new Give(group, in.readLong(), CallFormat.list(in, GroupCall::entry));
                default -> throw new IllegalArgumentException("request: " + tag + " (expected: 1..4)");
            };
            if (in.available() > 0) {
                throw new IllegalArgumentException(in.available() + " bytes after the request (expected: none)");
            }
            return call;
        } catch (IOException e) {
            throw new IllegalArgumentException("request of " + request.size() + " bytes: cut short", e);
        }
    }

    private static Member member(DataInputStream in) throws IOException {
        return new Member(
                in.readLong(),
                Qos.of(in.readByte()),
                in.readInt(),
                in.readBoolean(),
                new OrderBy(CallFormat.text(in)),
                in.readBoolean());
    }

    private static Answer answer(DataInputStream in) throws IOException {
        long member = in.readLong();
        int reason = in.readByte();
        return new Answer(member, reason == 0 ? null : Reason.of(reason - 1), entry(in));
    }

    private static Entry entry(DataInputStream in) throws IOException {
        return new Entry(
                in.readLong(),
                in.readInt(),
                Qos.of(in.readByte()),
                CallFormat.text(in),
                in.readLong(),
                in.readLong(),
                in.readBoolean() ? CallFormat.message(in) : null);
    }
}
