package io.nokv.load.tree;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules that all sources share, with entries that the test passes itself. */
class TreeWriterTest {
    private static final String MOUNT = NamespaceUnderTest.MOUNT;
    private static final LoadOptions MIRROR = new LoadOptions(true, true, false, 1_000, 2);
    private static final TreeSource SOURCE = new TreeSource() {
        @Override
        public void conflict(PathEntry entry, String cause) {
            throw new AssertionError(cause);
        }

        @Override
        public String place(PathEntry entry) {
            return "row " + entry.line;
        }
    };

    private final NamespaceUnderTest fs = NamespaceUnderTest.open();
    private final LocalNamespace namespace = fs.namespace();

    @AfterEach
    void close() {
        fs.close();
    }

    /** A path that ends with a slash is a directory. */
    private static PathEntry entry(String path) {
        PathEntry entry = new PathEntry();
        entry.path = path.replaceAll("/$", "").getBytes(UTF_8);
        entry.type = path.endsWith("/") ? FileType.DIRECTORY : FileType.FILE;
        return entry;
    }

    /** Returns one of the two names of a file. */
    private static PathEntry linked(String path, String firstName) {
        PathEntry entry = entry(path);
        entry.set(EntryField.INODE, firstName.hashCode());
        entry.set(EntryField.LINK_COUNT, 2);
        entry.linkTo = path.equals(firstName) ? null : firstName.getBytes(UTF_8);
        return entry;
    }

    private static LoadCounters write(Namespace into, Consumer<TreeWriter> source) {
        LoadCounters counters = new LoadCounters();
        try (TreeWriter writer = new TreeWriter(into, TargetDirectory.existing(into, MOUNT, new byte[]{'/'}, false),
                MIRROR, SOURCE, counters)) {
            source.accept(writer);
            assertTrue(counters.merged.sum() == 0 || counters.committed.sum() < counters.merged.sum(),
                    "the last entries are not committed yet");
            writer.finish();
        }
        assertEquals(counters.merged.sum(), counters.committed.sum());
        return counters;
    }

    private void write(PathEntry... entries) {
        write(namespace, List.of(entries)::forEach);
    }

    private void insert(PathEntry... entries) {
        try (NamespaceTxn txn = namespace.begin(0)) {
            TreeInserter inserter = new TreeInserter(txn, MOUNT, new byte[0], SOURCE,
                    (path, followLast) -> txn.lookupPath(MOUNT, Bytes.concat(new byte[]{'/'}, path), followLast), 0);
            List.of(entries).forEach(inserter);
            inserter.finish();
            txn.commit();
        }
    }

    private void put(boolean inOneTransaction, PathEntry... entries) {
        if (inOneTransaction) {
            insert(entries);
        } else {
            write(entries);
        }
    }

    private Attributes stored(String path) {
        return namespace.lookupPath(MOUNT, path.getBytes(UTF_8), false, 0).attributes();
    }

    private List<String> names(String path) {
        return namespace.readDir(MOUNT, stored(path).inode(), null, 100, 0).items().stream()
                .map(item -> item.name().toString()).toList();
    }

    @Test
    void regroupedHardLinksStayTwoFiles() {
        write(linked("a", "a"), linked("b", "a"), linked("c", "c"), linked("d", "c"));
        write(linked("a", "a"), linked("b", "b"), linked("c", "a"), linked("d", "b"));
        assertEquals(stored("/a").inode(), stored("/c").inode());
        assertEquals(stored("/b").inode(), stored("/d").inode());
        assertNotEquals(stored("/a").inode(), stored("/b").inode());
    }

    @Test
    void aSkippedEntryAndAPartialDirectoryKeepWhatIsStored() {
        write(entry("gone/f"), entry("partial/old"), entry("skipped/f"));
        PathEntry partial = entry("partial/");
        partial.isPartial = true;
        write(namespace, writer -> {
            writer.accept(partial);
            writer.accept(entry("partial/new"));
            writer.skip("skipped".getBytes(UTF_8));
        });
        assertEquals(List.of("partial", "skipped"), names("/"));
        assertEquals(List.of("new", "old"), names("/partial"));
        assertEquals(List.of("f"), names("/skipped"));
    }

    @Test
    void manySmallDirectoriesAreComparedAndDeletedWithFewCalls() {
        Consumer<TreeWriter> source = writer -> IntStream.range(100, 400)
                .forEach(i -> writer.accept(entry("top/" + i + "/d/f")));
        write(namespace, source);
        AtomicInteger calls = new AtomicInteger();
        Namespace counted = (Namespace) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{Namespace.class},
                (_, method, arguments) -> {
                    calls.incrementAndGet();
                    return method.invoke(namespace, arguments);
                });
        assertEquals(300, write(counted, source).unchanged.sum());
        assertEquals(901, write(counted, _ -> {}).deleted.sum());
        assertEquals(List.of(), names("/"));
        assertTrue(calls.get() < 40, "calls: " + calls);
    }

    @Test
    void aFailedLoadKeepsWhatAnotherClientHasCreatedInTheRoot() {
        TargetDirectory target = TargetDirectory.fresh(namespace, MOUNT, new byte[]{'/'}, "load", false);
        write(entry("a/listed"));
        namespace.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of("other"), NewInode.file(0644)),
                null);
        target.abandon(new IllegalStateException("the load failed"),
                visitor -> assertTrue(visitor.test(entry("a/listed"))));
        assertEquals(List.of("other"), names("/"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theListedTimesSurviveLinksAndExtendedAttributes(boolean inOneTransaction) {
        PathEntry[] entries = {entry("d/"), linked("d/e/a", "d/e/a"), linked("d/z", "d/e/a")};
        for (PathEntry entry : entries) {
            entry.set(EntryField.MTIME, 5);
            entry.set(EntryField.CTIME, 7);
            entry.xattrs = List.of(new Xattr(XattrName.of("user.label"), new byte[]{'x'}));
        }
        put(inOneTransaction, entries);
        for (String path : List.of("/d", "/d/e/a", "/d/z")) {
            assertEquals(List.of(5L, 7L), List.of(stored(path).mtimeNs(), stored(path).ctimeNs()), path);
            assertEquals(entries[0].xattrs, namespace.listXattrs(MOUNT, stored(path).inode(), 0));
        }
        assertEquals(2, stored("/d/z").linkCount());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAclDoesNotWidenTheListedMode(boolean inOneTransaction) {
        PathEntry entry = entry("f");
        entry.set(EntryField.MODE, 0600);
        entry.xattrs = List.of(new Xattr(PosixAcl.ACCESS, PosixAcl.ofMode(0666).encode()));
        put(inOneTransaction, entry);
        assertEquals(0600, stored("/f").mode());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailureNamesTheRowOfItsStep(boolean inOneTransaction) {
        namespace.setQuota(MOUNT, Namespace.ROOT_INODE, 10, 0);
        PathEntry large = entry("d/large");
        large.line = 2;
        large.set(EntryField.SIZE, 11);
        NamespaceException failure = assertThrows(NamespaceException.class,
                () -> put(inOneTransaction, entry("d/a"), large, entry("d/z")));
        assertEquals(Reason.QUOTA_EXCEEDED, failure.reason());
        assertTrue(failure.getMessage().startsWith("row 2: /d/large: ") && !failure.getMessage().contains("step"),
                failure.getMessage());
    }
}
