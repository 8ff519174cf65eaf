// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.rocketmq.common.BrokerConfig;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExtBrokerInner;
import org.apache.rocketmq.store.DefaultMessageStore;
import org.apache.rocketmq.store.GetMessageResult;
import org.apache.rocketmq.store.config.MessageStoreConfig;
import org.apache.rocketmq.store.stats.BrokerStatsManager;

/** RocketMQ's message store without a broker, with very small files. */
final class TestStore implements AutoCloseable {

    static final int LOG_FILE_BYTES = 1_024;

    final Path folder;
    final DefaultMessageStore store;
    private final BrokerStatsManager statistics = new BrokerStatsManager("cluster", false);

    TestStore(Path folder, boolean inRocksDb, int entriesInQueueFile) throws Exception {
        this.folder = folder;
        MessageStoreConfig config = new MessageStoreConfig();
        config.setStorePathRootDir(folder.toString());
        config.setMappedFileSizeCommitLog(LOG_FILE_BYTES);
        config.setMappedFileSizeConsumeQueue(entriesInQueueFile * Entry.BYTES);
        config.setMessageIndexEnable(false);
        config.setEnableCompaction(false);
        config.setHaListenPort(0);
        config.setOsPageCacheBusyTimeOutMills(10_000_000);
        config.setEnableLmq(true);
        config.setEnableMultiDispatch(true);
        String home =
                System.setProperty("user.home", folder.resolveSibling("home").toString()); // for RocksDB's log
        try {
            store = new DefaultMessageStore(config, statistics, null, new BrokerConfig(), new ConcurrentHashMap<>());
        } finally {
            System.setProperty("user.home", home);
        }
        LightQueueStart start = new LightQueueStart(store);
        assertThat(inRocksDb ? start.inRocksDb(store::load, Set::of) : start.inFiles(store::load))
                .isTrue();
        store.start();
    }

    /** Stores one message for each body, and waits until they are indexed. */
    void send(String queues, String... bodies) {
        for (String body : bodies) {
            MessageExtBrokerInner message = message("parent", body);
            MessageAccessor.putProperty(message, MessageConst.PROPERTY_INNER_MULTI_DISPATCH, queues);
            put(message);
        }
        awaitIndex();
    }

    /** With the light queue as the topic. */
    void sendTo(String queue, String body) {
        put(message(queue, body));
        awaitIndex();
    }

    private static MessageExtBrokerInner message(String topic, String body) {
        MessageExtBrokerInner message = new MessageExtBrokerInner();
        message.setTopic(topic);
        message.setBody(body.getBytes(UTF_8));
        message.setBodyCRC(UtilAll.crc32(message.getBody()));
        message.setBornHost(new InetSocketAddress("127.0.0.1", 1));
        message.setStoreHost(message.getBornHost());
        message.setKeys("key");
        return message;
    }

    private void put(MessageExtBrokerInner message) {
        message.setPropertiesString(MessageDecoder.messageProperties2String(message.getProperties()));
        assertThat(store.asyncPutMessage(message).join().isOk()).isTrue();
    }

    private void awaitIndex() {
        await().pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofMinutes(1))
                .until(() -> store.dispatchBehindBytes() == 0);
    }

    /** "offset:body" of all messages of a light queue. */
    List<String> read(String queue) throws Exception {
        List<String> found = new ArrayList<>();
        long offset = store.getMinOffsetInQueue(queue, 0);
        while (offset < store.getMaxOffsetInQueue(queue, 0)) {
            GetMessageResult page = store.getMessage("group", queue, 0, offset, 3, null);
            assertThat(page.getNextBeginOffset()).as(page.toString()).isGreaterThan(offset);
            for (int i = 0; i < page.getMessageCount(); i++) {
                byte[] body = MessageDecoder.decode(page.getMessageBufferList().get(i))
                        .getBody();
                found.add(page.getMessageQueueOffset().get(i) + ":" + new String(body, UTF_8));
            }
            offset = page.getNextBeginOffset();
            page.release();
        }
        return found;
    }

    /** The files as {@code kill -9} leaves them: with all writes to mapped files, without those in RocksDB's memory. */
    Path killed(Path copy) {
        await().pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptionsMatching(e -> e instanceof NoSuchFileException || e instanceof UncheckedIOException)
                .until(() -> copiesAtOneMoment(copy));
        return copy;
    }

    /** False if RocksDB or RocketMQ changed their files in the background meanwhile. */
    private boolean copiesAtOneMoment(Path copy) throws IOException {
        Trash.delete(copy);
        Map<Path, Long> before = sizes();
        for (Path file : before.keySet()) {
            Files.copy(file, copy.resolve(folder.relativize(file)));
        }
        return before.equals(sizes());
    }

    private Map<Path, Long> sizes() throws IOException {
        Map<Path, Long> sizes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            files.filter(file -> !file.startsWith(folder.resolve("rocksdbstore"))) // unused
                    .forEach(file -> sizes.put(file, file.toFile().length()));
        }
        return sizes;
    }

    @Override
    public void close() {
        statistics.shutdown();
        Thread.currentThread().interrupt(); // ends a fixed pause of three seconds in the shutdown
        store.shutdown();
    }
}
