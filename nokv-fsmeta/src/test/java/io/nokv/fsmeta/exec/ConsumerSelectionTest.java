package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.ConsumerOptions;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Reason;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Consumers that follow a path or wait for a quiet time, and those whose directory is gone. */
class ConsumerSelectionTest {
    private final NamespaceUnderTest fs = TestStore.KV.namespace();
    private final Journals journals = fs.namespace().journals();

    ConsumerSelectionTest() {
        journals.set(MOUNT, 0, 0);
    }

    @AfterEach
    void close() {
        fs.close();
    }

    private List<String> work(String consumer) {
        try (NamespaceTxn txn = fs.namespace().begin()) {
            List<String> changes = txn.claimChanges(MOUNT, consumer, 100).stream().map(JournalTest::show).toList();
            txn.commit();
            return changes;
        }
    }

    private List<Boolean> areGone() {
        return journals.consumers(MOUNT).stream().map(JournalConsumer::directoryGone).toList();
    }

    @Test
    void aPathIsFollowedWhenItsDirectoryIsReplaced() {
        long top = fs.mkdir(ROOT, "top");
        long a = fs.mkdir(top, "a");
        journals.createConsumer(MOUNT, "inode", fs.mkdir(a, "in"), 0, false);
        journals.createConsumer(MOUNT, "path", ROOT, 0, false, "/top/a/in/", ConsumerOptions.NONE);
        journals.createConsumer(MOUNT, "relative", top, 0, false, "a/in", ConsumerOptions.NONE);
        assertEquals(List.of(false, false, false), areGone());
        fs.apply(new Mutation.RemoveSubtree(MOUNT, a, FileName.of("in")));
        assertEquals(List.of(true, true, true), areGone());
        long again = fs.mkdir(a, "in");
        fs.file(again, "new");
        fs.file(fs.mkdir(a, "inner"), "other");
        fs.file(a, "i");
        assertEquals(List.of(true, false, false), areGone());
        assertEquals(List.of("DELETE/TRASH /top/a/in"), work("inode"));
        List<String> all = List.of("DELETE/TRASH /top/a/in", "CREATE /top/a/in", "CREATE /top/a/in/new");
        assertEquals(List.of(all, all), List.of(work("path"), work("relative")));

        fs.rename(ROOT, "top", ROOT, "moved");
        fs.file(again, "late");
        assertEquals(List.of("RENAME /top /moved"), work("path"));
        assertEquals(List.of("CREATE /moved/a/in/late"), work("relative"));
        assertEquals(List.of(true, true, false), areGone());
    }

    @Test
    void aChangeWaitsUntilItsFileIsQuiet() {
        journals.createConsumer(MOUNT, "c", ROOT, 0, false, "", new ConsumerOptions(0, 0, 10_000));
        long growing = fs.file(ROOT, "growing");
        fs.file(ROOT, "done");
        assertEquals(List.of(), work("c"));
        fs.clock.passMillis(8_000);
        fs.resize(growing, 1);
        fs.clock.passMillis(3_000);
        assertEquals(List.of(), journals.claim(MOUNT, "c", new ChangeClaim(5, 1, 0, "reader")).changes(),
                "a reader stays in order");
        fs.clock.passMillis(2);
        assertEquals(List.of("CREATE /done"), work("c"));
        fs.clock.passMillis(8_000);
        assertEquals(List.of("CREATE /growing", "UPDATE /growing"), work("c"));
    }

    @Test
    void aFileThatIsNeverQuietDoesNotExpireTheConsumer() {
        journals.set(MOUNT, 100_000, 0);
        journals.createConsumer(MOUNT, "c", ROOT, 0, false, "", new ConsumerOptions(0, 0, 10_000));
        long log = fs.file(ROOT, "log");
        fs.clock.passMillis(51_000);
        fs.resize(log, 1);
        assertEquals(List.of("CREATE /log"), work("c"));
    }

    @Test
    void invalidPathsAndOptionsAreRejected() {
        long top = fs.mkdir(ROOT, "top");
        for (String path : List.of("a//b", "a/../b", "a\\x00")) {
            assertEquals(Reason.INVALID_NAME,
                    refusal(() -> journals.createConsumer(MOUNT, "c", ROOT, 0, false, path, ConsumerOptions.NONE)));
        }
        assertEquals(Reason.INVALID_ARGUMENT,
                refusal(() -> journals.createConsumer(MOUNT, "c", top, 0, false, "/top", ConsumerOptions.NONE)));
        for (ConsumerOptions options : List.of(new ConsumerOptions(-1, 0, 0), new ConsumerOptions(0, -1, 0),
                new ConsumerOptions(0, 0, Long.MAX_VALUE))) {
            assertEquals(Reason.INVALID_ARGUMENT,
                    refusal(() -> journals.createConsumer(MOUNT, "c", top, 0, false, "", options)));
        }
        assertEquals(List.of(), journals.consumers(MOUNT));
    }
}
