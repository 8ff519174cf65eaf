// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.common.tls.TlsIdentity;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.member.PartitionAdminClient.PartitionInfo;
import org.jspecify.annotations.Nullable;

/** Asks all members of a partition how they are, for a node that starts or stops. Blocks for seconds; safe for any thread. */
public final class PartitionSurvey {

    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration REST_PATIENCE = Duration.ofSeconds(2);

    private final List<String> addresses;
    private final PartitionAdminClient partitionAdmin;

    /** @param tls null for connections without TLS */
    public PartitionSurvey(List<String> addresses, @Nullable TlsFiles tls, Host host) {
        this.addresses = List.copyOf(addresses);
        this.partitionAdmin =
                new PartitionAdminClient(RaftSetup.tls(tls == null ? null : TlsIdentity.of(tls)), PATIENCE, host);
    }

    /**
     * @param silent the addresses without an answer
     * @param untrusted the silent addresses with a certificate that this process refuses
     * @param partitions the answers of the members that belong to a partition, by their address
     */
    public record Result(List<String> silent, List<String> untrusted, Map<String, PartitionInfo> partitions) {

        /** Whether a member that belongs to a partition has answered. */
        public boolean hasAnswer() {
            return !partitions.isEmpty();
        }

        /** Whether a member leads, or knows one that does. */
        public boolean hasLeader() {
            return partitions.values().stream()
                    .anyMatch(partition -> !partition.leader().isEmpty());
        }

        /** Whether no change can be stored until a further member starts. */
        public boolean lacksMajority() {
            return !hasLeader()
                    && partitions.values().stream()
                            .map(PartitionInfo::members)
                            .allMatch(members -> 2
                                            * members.stream()
                                                    .filter(member -> !silent.contains(member))
                                                    .count()
                                    <= members.size());
        }

        /** The addresses that answer, by their partition. More than one partition is a mistake of an operator. */
        public Collection<List<String>> byPartition() {
            return partitions.keySet().stream()
                    .sorted()
                    .collect(Collectors.groupingBy(address ->
                            Objects.requireNonNull(partitions.get(address)).id()))
                    .values();
        }
    }

    /** For operators. A node with other keys looks the same as one that does not run. */
    public static String noAnswerFrom(Collection<String> nodes) {
        return "no answer from " + String.join(",", nodes)
                + " (expected: running, with the same clusterSecret and metaTls)";
    }

    public Result run() {
        Set<String> untrusted = ConcurrentHashMap.newKeySet();
        Map<String, Optional<PartitionInfo>> answers =
                partitionAdmin.askAll(addresses, REST_PATIENCE, (address, fault) -> {
                    if (Stages.causesOf(fault).anyMatch(CertificateException.class::isInstance)) {
                        untrusted.add(address);
                    }
                });
        return new Result(
                addresses.stream()
                        .filter(address -> !answers.containsKey(address))
                        .toList(),
                addresses.stream().filter(untrusted::contains).toList(),
                PartitionAdminClient.present(answers));
    }

    /** Whether one of the members that have answered without TLS has this secret; see {@link SecretProof}. */
    public boolean provesSecret(Result result, String secret) {
        return result.partitions().entrySet().stream()
                .anyMatch(each -> partitionAdmin.provesSecret(
                        each.getKey(), each.getValue().id(), secret));
    }

    /**
     * Asks the leader that a result names, without joining.
     *
     * @throws IOException if there is no answer
     */
    public Answer askLeader(Result result, Query query) throws IOException {
        PartitionInfo partition = withLeader(result);
        return partitionAdmin.query(partition.leader(), partition.id(), query);
    }

    /**
     * Has the leader that a result names apply an entry, without joining.
     *
     * @throws IOException if there is no answer; the entry may still be applied
     */
    public Reply writeAtLeader(Result result, Entry entry) throws IOException {
        PartitionInfo partition = withLeader(result);
        return partitionAdmin.write(partition.leader(), partition.id(), entry);
    }

    private PartitionInfo withLeader(Result result) throws IOException {
        return result.partitions().values().stream()
                .filter(each -> !each.leader().isEmpty())
                .findFirst()
                .orElseThrow(() -> new IOException("the members " + String.join(",", addresses) + " have no leader"));
    }
}
