package io.nokv.server.cluster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CallBatchesTest {
    private final List<byte[]> messages = new ArrayList<>();
    private final CallBatches batches = new CallBatches(messages::add);

    @Test
    void smallItemsShareAMessageAndALargeOneGoesAlone() {
        int[] sizes = {0, 10, 1 << 20, 20, 30};
        for (int number = 0; number < sizes.length; number++) {
            batches.add(number, new byte[sizes[number]]);
        }
        batches.flush(false);
        List<List<String>> sent = new ArrayList<>();
        for (byte[] message : messages) {
            sent.add(new ArrayList<>());
            CallBatches.unpack(message, (number, body) -> sent.getLast().add(number + ":" + body.length));
        }
        assertEquals(List.of(List.of("0:0", "1:10"), List.of("2:1048576"), List.of("3:20", "4:30")), sent);
    }

    @Test
    void concurrentItemsAreEachSentOnce() {
        List<Long> numbers = LongStream.range(0, 5_000).boxed().toList();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            numbers.forEach(number -> threads.execute(() -> {
                batches.add(number, new byte[1]);
                batches.flush(true);
            }));
        }
        List<Long> sent = new ArrayList<>();
        messages.forEach(message -> CallBatches.unpack(message, (number, _) -> sent.add(number)));
        assertEquals(numbers, sent.stream().sorted().toList());
    }
}
