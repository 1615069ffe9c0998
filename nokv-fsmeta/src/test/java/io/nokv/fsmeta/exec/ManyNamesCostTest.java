package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import com.sun.management.ThreadMXBean;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Operation;
import io.nokv.testing.Tier;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Adding or removing a name costs the same however many names its file has. The measure is the allocated memory,
 * because it also grows with the deleted rows that a scan passes inside a transaction.
 */
@Tag(Tier.INTEGRATION)
class ManyNamesCostTest {
    private static final int FEW = 600;
    private static final int MANY = 1_800;
    private static final double MAX_GROWTH = 1.3;
    private static final long MAX_BYTES_PER_STEP = 60_000;

    /** The allocated bytes for each step. */
    private record Cost(long adding, long removing) {}

    /** @param quotas the number of directories with a quota among which the names are divided, each in a directory */
    private static Cost measure(int names, int batch, int quotas) {
        try (NamespaceUnderTest fs = TestStore.KV.namespace()) {
            long file = fs.file(ROOT, "z");
            List<Operation> adding = new ArrayList<>();
            List<Operation> removing = new ArrayList<>();
            long scope = ROOT;
            for (int i = 0; i < names; i++) {
                if (quotas > 0 && i % (names / quotas) == 0) {
                    scope = fs.mkdir(ROOT, "scope" + i);
                    fs.namespace().setQuota(MOUNT, scope, 1L << 40, 1L << 40);
                }
                FileName name = FileName.of("n" + (10_000 + i));
                long parent = quotas > 0 ? fs.mkdir(scope, name.escaped()) : ROOT;
                adding.add(new Mutation.Link(MOUNT, file, parent, name));
                // An import sets the ctime after each link.
                adding.add(new Mutation.SetAttr(MOUNT, file, null, null, null, null, null, null, 1L));
                removing.add(new Mutation.Unlink(MOUNT, parent, name));
            }
            return new Cost(allocatedByEach(fs, adding, batch), allocatedByEach(fs, removing, batch));
        }
    }

    private static long allocatedByEach(NamespaceUnderTest fs, List<Operation> steps, int batch) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        Lists.partition(steps, batch).forEach(some -> fs.namespace().transact(some, null));
        return (threads.getCurrentThreadAllocatedBytes() - before) / steps.size();
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "5000, 0", "5000, 2"})
    void theCostOfANameIsConstant(int batch, int quotas) {
        Cost few = measure(FEW, batch, quotas);
        Cost many = measure(MANY, batch, quotas);
        String costs = FEW + " names: " + few + "; " + MANY + " names: " + many;
        assertTrue(many.adding < MAX_GROWTH * few.adding && many.removing < MAX_GROWTH * few.removing, costs);
        assertTrue(Math.max(many.adding, many.removing) < MAX_BYTES_PER_STEP, costs);
    }
}
