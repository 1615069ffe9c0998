package io.nokv.jdbc.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.nokv.testing.RunSeed;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.apache.calcite.avatica.ColumnMetaData.Rep;
import org.apache.calcite.avatica.Meta;
import org.apache.calcite.avatica.remote.ProtobufTranslation;
import org.apache.calcite.avatica.remote.ProtobufTranslationImpl;
import org.apache.calcite.avatica.remote.Service;
import org.apache.calcite.avatica.remote.TypedValue;
import org.junit.jupiter.api.Test;

/** Avatica and {@link LeanRequests} read the same request from the bytes of either. */
final class LeanRequestsTest {
    private static final long SEED = RunSeed.get();
    private static final String REPLAY = "replay: ./nokv test LeanRequestsTest --seed " + SEED;

    private final ProtobufTranslation avatica = new ProtobufTranslationImpl();
    private final Random random = new Random(SEED);

    private TypedValue value() {
        return switch (random.nextInt(9)) {
            case 0 -> TypedValue.ofSerial(Rep.STRING, "é😀x".repeat(random.nextInt(3) * random.nextInt(2_000)));
            case 1 -> TypedValue.ofSerial(Rep.STRING, "\uFFFD");
            case 2 -> TypedValue.ofSerial(Rep.LONG, random.nextLong() >> random.nextInt(Long.SIZE));
            case 3 -> TypedValue.ofSerial(Rep.INTEGER, random.nextInt() >> random.nextInt(Integer.SIZE));
            case 4 -> TypedValue.ofSerial(Rep.DOUBLE, random.nextInt(3) * random.nextDouble());
            case 5 -> TypedValue.ofSerial(Rep.BOOLEAN, random.nextBoolean());
            case 6 -> TypedValue.ofSerial(Rep.NUMBER, BigDecimal.valueOf(random.nextInt(), 2));
            case 7 -> TypedValue.ofSerial(Rep.JAVA_SQL_TIMESTAMP, random.nextLong());
            default -> TypedValue.EXPLICIT_NULL;
        };
    }

    private List<TypedValue> values() {
        List<TypedValue> values = new ArrayList<>();
        for (int left = random.nextInt(6); left > 0; left--) {
            values.add(value());
        }
        return values;
    }

    private Service.Request request() {
        int statement = random.nextInt(3) << 29;
        int rows = random.nextInt(3) - 1;
        return switch (random.nextInt(3)) {
            case 0 -> new Service.ExecuteRequest(new Meta.StatementHandle("c", statement, null), values(), 100 * rows);
            case 1 -> new Service.PrepareAndExecuteRequest("c", statement, "SELECT 'é'", 7L * (random.nextInt(3) - 1),
                    100 * rows);
            default -> new Service.ExecuteBatchRequest("c", statement, List.of(values(), values()));
        };
    }

    /** Avatica leaves the values of a batch in their messages. */
    private static List<?> fields(Service.Request request) {
        if (request instanceof Service.ExecuteBatchRequest batch) {
            return List.of(batch.connectionId, batch.statementId, batch.hasProtoUpdateBatches()
                    ? batch.getProtoUpdateBatches().stream()
                            .map(row -> row.getParameterValuesList().stream().map(TypedValue::fromProto).toList())
                            .toList()
                    : batch.parameterValues);
        }
        return request instanceof Service.PrepareAndExecuteRequest text
                ? List.of(text, text.maxRowCount, text.maxRowsInFirstFrame)
                : List.of(request);
    }

    @Test
    void bothReadersAgreeOnTheBytesOfBothWriters() throws IOException {
        for (int i = 0; i < 300; i++) {
            Service.Request request = request();
            byte[] theirs = avatica.serializeRequest(request);
            byte[] ours = LeanRequests.write(request);
            List<?> expected = fields(avatica.parseRequest(theirs));
            assertEquals(expected, fields(avatica.parseRequest(ours)), REPLAY);
            assertEquals(expected, fields(LeanRequests.read(ours)), REPLAY);
            assertEquals(expected, fields(LeanRequests.read(theirs)), REPLAY);
            assertNull(LeanRequests.read(Arrays.copyOf(ours, random.nextInt(ours.length))), REPLAY);
        }
    }

    @Test
    void invalidUtf8IsNeverReplaced() throws IOException {
        assertNull(LeanRequests.read(damaged(new Service.PrepareAndExecuteRequest("c", 1, "SELECT '#'", -1, 0))));
        assertThrows(IOException.class, () -> LeanRequests.read(damaged(new Service.ExecuteRequest(
                new Meta.StatementHandle("c", 1, null), List.of(TypedValue.ofSerial(Rep.STRING, "'#'")), 0))));
    }

    private static byte[] damaged(Service.Request request) {
        return new String(LeanRequests.write(request), ISO_8859_1).replace("'#'", "'\u00ff'").getBytes(ISO_8859_1);
    }

    @Test
    void aRowOfABatchKeepsItsBudgetOfAllocations() throws IOException {
        int rows = 1_000;
        Service.Request batch = new Service.ExecuteBatchRequest("c", 1, Collections.nCopies(rows,
                List.of(TypedValue.ofSerial(Rep.STRING, "/data/1/img1234.jpg"), TypedValue.ofSerial(Rep.LONG, 1234L))));
        assertNotNull(LeanRequests.read(LeanRequests.write(batch)));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertNotNull(LeanRequests.read(LeanRequests.write(batch)));
        long bytes = (threads.getCurrentThreadAllocatedBytes() - before) / rows;
        assertTrue(bytes <= 600, bytes + " bytes for each row");
    }
}
