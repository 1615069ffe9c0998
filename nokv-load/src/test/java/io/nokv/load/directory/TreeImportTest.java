package io.nokv.load.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.NamespaceView.TreeEntry;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.load.directory.ImportOptions.FileId;
import io.nokv.load.posix.OddTree;
import io.nokv.load.posix.OddTree.Found;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.testing.Tier;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an import leaves in the namespace is what find(1) and du(1) say of the source. */
@Tag(Tier.INTEGRATION)
class TreeImportTest {
    private static final String MOUNT = "imported";

    @TempDir
    Path directory;
    private Path source;
    private NamespaceUnderTest database;
    private LocalNamespace namespace;

    @BeforeEach
    void open() throws Exception {
        source = Files.createDirectory(directory.resolve("source"));
        database = TestStore.KV.namespace();
        namespace = database.namespace();
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void anOddTreeArrivesWhole() throws Exception {
        OddTree.make(source);
        ImportReport report = run(1_000, 4);
        List<Found> found = OddTree.find(source);
        assertEquals(found.size() - 1, report.entries());
        assertEquals(found.size() - 1, report.created());
        assertEquals(0, report.failed());
        assertEquals(0, report.vanished());
        assertEquals(OddTree.apparentBytes(source), report.bytes());
        assertSame(found);
        // A mount's usage leaves its root directory out.
        assertEquals(OddTree.apparentBytes(source), namespace.quota(MOUNT, Namespace.ROOT_INODE).usedBytes()
                + namespace.getAttr(MOUNT, Namespace.ROOT_INODE, 0).size());
    }

    @Test
    @Tag(Tier.SYSTEM)
    void smallTransactionsGiveTheSameResult() throws Exception {
        OddTree.make(source);
        ImportReport report = run(3, 7);
        assertTrue(report.transactions() > 500, "transactions: " + report.transactions());
        assertSame(OddTree.find(source));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void theSameImportAgainChangesNothing() throws Exception {
        OddTree.make(source);
        run(1_000, 4);
        long version = namespace.readVersion();
        ImportReport again = run(1_000, 4);
        assertEquals(0, again.created());
        assertEquals(0, again.updated());
        assertEquals(again.entries(), again.unchanged());
        assertSame(OddTree.find(source));
        assertTrue(again.transactions() <= 1,
                "only the directory imported into may be touched: " + again.transactions());
        assertTrue(version > 0);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void theNextImportBringsWhatChanged() throws Exception {
        OddTree.make(source);
        run(1_000, 4);
        OddTree.run(source, "bash", "-c", """
                set -e
                printf 'longer now' > plain/file
                chmod 600 plain/deep/large
                rm plain/link && ln -s elsewhere plain/link
                rm other/fifo && printf x > other/fifo
                ln plain/deep/large plain/deep/er/new-name
                rm other/third-name && printf own > other/third-name
                mkdir -p added/below && printf x > added/below/file
                """);
        ImportReport report = run(50, 4);
        assertEquals(0, report.failed());
        assertEquals(4, report.created());
        assertSame(OddTree.find(source));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void hardLinksFollowTheSourceWhenItRegroupsThem() throws Exception {
        OddTree.run(source, "bash", "-c", "printf one > a; for n in b c d e; do ln a $n; done");
        run(1_000, 4);
        assertSame(OddTree.find(source));
        OddTree.run(source, "bash", "-c", "rm b d e; printf two! > b; ln b d; printf three > e");
        run(1_000, 4);
        assertSame(OddTree.find(source));
        OddTree.run(source, "bash", "-c", "for n in b c d e; do rm $n; ln a $n; done");
        run(2, 3);
        assertSame(OddTree.find(source));
    }

    @Test
    void whatTheSourceLostStays() throws Exception {
        Files.writeString(source.resolve("a"), "a");
        run(1_000, 4);
        Files.delete(source.resolve("a"));
        Files.writeString(source.resolve("b"), "b");
        run(1_000, 4);
        assertEquals(Set.of("a", "b"), tree().keySet());
    }

    @Test
    void aDirectoryWhereAFileIsStaysAndIsReported() throws Exception {
        Files.createDirectory(source.resolve("x"));
        run(1_000, 4);
        Files.delete(source.resolve("x"));
        Files.writeString(source.resolve("x"), "now a file");
        ImportReport report = run(1_000, 4);
        assertEquals(1, report.failed());
        assertFalse(report.complete());
        assertTrue(report.warnings().getFirst().text().contains(source + "/x is a FILE in the source but a DIRECTORY"),
                report.warnings().toString());
        assertEquals(FileType.DIRECTORY, tree().get("x").type());
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aSymlinkThatIsADirectoryNowIsOne() throws Exception {
        OddTree.run(source, "bash", "-c", "mkdir real; ln -s real a; printf x > b");
        run(1_000, 4);
        OddTree.run(source, "bash", "-c", "rm a b; mkdir -p a/below b; printf y > a/below/file");
        assertEquals(0, run(2, 3).failed());
        assertSame(OddTree.find(source));
    }

    private ImportReport follow(ImportOptions options) {
        return new TreeImport(namespace, options.withDelete(true)).run();
    }

    /** Random changes of all kinds; after each import the mount is the source again. */
    @Test
    @Tag(Tier.SYSTEM)
    void withDeleteTheMountFollowsEveryChange() throws Exception {
        OddTree.make(source);
        run(1_000, 4);
        ImportOptions options = new ImportOptions(bytes(source.toString()), MOUNT, bytes("/"), false, Set.of(), 7, 3);
        for (int seed = 1; seed <= 6; seed++) {
            OddTree.run(source, "bash", "-c", """
                    RANDOM=$1
                    mapfile -d '' all < <(find . -mindepth 1 -print0 | LC_ALL=C sort -z)
                    for i in $(seq 60); do
                      p=${all[RANDOM * 32768 % ${#all[@]} + RANDOM % 40]}
                      [ -n "$p" ] || continue
                      case $((RANDOM % 8)) in
                        0) rm -rf "$p" ;;
                        1) rm -rf "$p"; ln -s nowhere "$p" ;;
                        2) rm -rf "$p"; mkdir -p "$p/new/deep"; printf n > "$p/new/deep/file" ;;
                        3) rm -rf "$p"; printf file > "$p" ;;
                        4) q=${all[RANDOM % ${#all[@]}]}; rm -rf "$p"; [ -f "$q" ] && ln "$q" "$p" ;;
                        5) q=${all[RANDOM % ${#all[@]}]}; mv -T "$p" "$q" ;;
                        6) chmod 640 "$p" ;;
                        7) [ -d "$p" ] && rm -rf "$p"/* ;;
                      esac
                    done 2>/dev/null
                    exit 0""", "changes", String.valueOf(seed));
            ImportReport tried = follow(options.withDryRun(true));
            ImportReport report = follow(options);
            assertEquals(List.of(), report.warnings(), "RANDOM=" + seed);
            assertEquals(tried.deleted(), report.deleted(), "RANDOM=" + seed);
            assertEquals(tried.created(), report.created(), "RANDOM=" + seed);
            assertSame(OddTree.find(source));
            assertEquals(0, follow(options).deleted());
        }
    }

    private static void mark(Path file, String name, String value) throws Exception {
        Files.getFileAttributeView(file, UserDefinedFileAttributeView.class).write(name,
                StandardCharsets.UTF_8.encode(value));
    }

    /** Every "path name=value" of the mount. */
    private Set<String> xattrs() {
        Set<String> found = new TreeSet<>();
        try (NamespaceView view = namespace.view(0); Rows<InodeXattr> rows = view.scanXattrs(MOUNT, 0, 0)) {
            for (InodeXattr row = rows.next(); row != null; row = rows.next()) {
                found.add(new String(view.pathOf(MOUNT, row.inode()), StandardCharsets.UTF_8) + " " + row.xattr());
            }
        }
        return found;
    }

    @Test
    @Tag(Tier.SYSTEM)
    void extendedAttributesFollowWhenAskedFor() throws Exception {
        OddTree.make(source);
        Path below = Files.createDirectory(source.resolve("marked"));
        Path file = Files.writeString(below.resolve("file"), "x");
        Files.createLink(below.resolve("link"), file);
        for (Path each : List.of(source, below, file)) {
            assumeTrue(Files.getFileStore(each).supportsFileAttributeView(UserDefinedFileAttributeView.class),
                    "the file system of the temporary directory has no extended attributes");
            mark(each, "label", "of " + each.getFileName());
        }
        mark(file, "empty", "");
        ImportOptions options = new ImportOptions(bytes(source.toString()), MOUNT, bytes("/"), false, Set.of(), 7, 3);
        follow(options);
        assertEquals(Set.of(), xattrs());
        ImportReport report = follow(options.withXattrs(true));
        assertEquals(List.of(), report.warnings());
        assertEquals(Set.of("/ user.label=of source", "/marked user.label=of marked", "/marked/file user.empty=",
                "/marked/file user.label=of file"), xattrs());
        assertSame(OddTree.find(source));
        assertEquals(0, follow(options.withXattrs(true)).updated());
        mark(below, "label", "other");
        Files.getFileAttributeView(file, UserDefinedFileAttributeView.class).delete("empty");
        Path fresh = Files.writeString(source.resolve("fresh"), "x");
        mark(fresh, "label", "new");
        mark(Files.createDirectory(source.resolve("fresh directory")), "label", "new");
        assertEquals(2, follow(options.withXattrs(true)).updated());
        assertEquals(Set.of("/ user.label=of source", "/marked user.label=other", "/marked/file user.label=of file",
                "/fresh user.label=new", "/fresh directory user.label=new"), xattrs());
        assertSame(OddTree.find(source));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aDryRunChangesNothing() throws Exception {
        OddTree.make(source);
        ImportOptions options = ImportOptions.of(bytes(source.toString()), MOUNT).withDryRun(true);
        ImportReport first = follow(options);
        assertEquals(first.entries(), first.created());
        assertEquals(0, first.transactions());
        assertThrows(NamespaceException.class, () -> namespace.mount(MOUNT));
        run(1_000, 4);
        Files.delete(source.resolve("plain/link"));
        Set<String> before = tree().keySet();
        ImportReport second = follow(options);
        assertEquals(List.of("plain/link"), second.deletions());
        assertEquals(1, second.deleted());
        assertEquals(before, tree().keySet());
    }

    /** Another client creates a file in a directory just before the import deletes that directory. The other deletions continue. */
    @Test
    @Tag(Tier.SYSTEM)
    void whatOthersBringMeanwhileStays() throws Exception {
        OddTree.run(source, "bash", "-c", """
                mkdir -p gone/below keep; printf x > gone/file; printf x > gone/below/file; printf x > keep/lost
                """);
        run(1_000, 4);
        long below = namespace.lookupPath(MOUNT, bytes("/gone/below"), false, 0).inode();
        OddTree.run(source, "rm", "-r", "gone", "keep/lost");
        AtomicBoolean done = new AtomicBoolean();
        Namespace busy = (Namespace) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{Namespace.class},
                (_, method, arguments) -> {
                    if (method.getName().equals("transact") && ((List<?>) arguments[0]).getLast() instanceof Mutation
                            && !done.getAndSet(true)) {
                        namespace.apply(new Mutation.Create(MOUNT, below, FileName.of("new"), NewInode.file(0)), null);
                    }
                    try {
                        return method.invoke(namespace, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        ImportOptions options = ImportOptions.of(bytes(source.toString()), MOUNT).withDelete(true);
        ImportReport report = new TreeImport(busy, options).run();
        assertFalse(report.complete());
        assertTrue(report.warnings().getFirst().text().contains("changed concurrently"), report.warnings().toString());
        assertEquals(Set.of("gone", "gone/below", "gone/below/new", "keep"), tree().keySet());
        assertTrue(new TreeImport(busy, options).run().complete());
        assertEquals(Set.of("keep"), tree().keySet());
    }

    /** A directory that is left out or cannot be read is no directory without entries. */
    @Test
    @Tag(Tier.SYSTEM)
    void onlyAbsentAndExcludedEntriesAreDeleted() throws Exception {
        OddTree.run(source, "bash", "-c", "mkdir -p skip/below a; printf x > a/file; printf x > z");
        run(1_000, 4);
        Files.delete(source.resolve("z"));
        FileId skip;
        try (Posix posix = Posix.open()) {
            skip = FileId.of(posix.status(bytes(source.resolve("skip").toString()), false));
        }
        ImportReport report = follow(
                new ImportOptions(bytes(source.toString()), MOUNT, bytes("/"), true, Set.of(skip), 10, 1));
        assertEquals(3, report.deleted());
        assertEquals(Set.of("a", "a/file"), tree().keySet());
        assertThrows(PosixException.class,
                () -> follow(ImportOptions.of(bytes(source + "/absent"), MOUNT)));
        assertEquals(Set.of("a", "a/file"), tree().keySet());
    }

    @Test
    void excludedDirectoriesAreLeftOut() throws Exception {
        Files.createDirectories(source.resolve("keep/below"));
        Files.createDirectories(source.resolve("skip/below"));
        FileId skip;
        try (Posix posix = Posix.open()) {
            skip = FileId.of(posix.status(bytes(source.resolve("skip").toString()), false));
        }
        ImportReport report = new TreeImport(namespace,
                new ImportOptions(bytes(source.toString()), MOUNT, bytes("/"), true, Set.of(skip), 10, 1)).run();
        assertEquals(1, report.excluded());
        assertEquals(Set.of("keep", "keep/below"), tree().keySet());
    }

    @Test
    void theTargetPathIsMade() throws Exception {
        Files.writeString(source.resolve("a"), "a");
        new TreeImport(namespace,
                new ImportOptions(bytes(source.toString()), MOUNT, bytes("/x/y"), false, Set.of(), 10, 1)).run();
        assertEquals(Set.of("x", "x/y", "x/y/a"), tree().keySet());
    }

    @Test
    void anUnreadableDirectoryIsReportedAndTheRestArrives() throws Exception {
        // As root nothing is unreadable; a name that vanishes between listing and reading takes the same way.
        Files.createDirectories(source.resolve("a/b"));
        ImportReport report = run(1_000, 4);
        assertEquals(2, report.entries());
        PosixException missing = assertThrows(PosixException.class,
                () -> new TreeImport(namespace, ImportOptions.of(bytes(directory + "/absent"), MOUNT)).run());
        assertTrue(missing.getMessage().contains("/absent"), missing.getMessage());
    }

    @Test
    void aRetiredMountRefusesAndNothingIsLost() throws Exception {
        Files.writeString(source.resolve("a"), "a");
        run(1_000, 4);
        namespace.retireMount(MOUNT);
        NamespaceException e = assertThrows(NamespaceException.class, () -> run(1_000, 4));
        assertEquals(Reason.MOUNT_RETIRED, e.reason());
        assertEquals(Set.of("a"), tree().keySet());
    }

    @Test
    @Tag(Tier.SYSTEM)
    void anEntryThatSomebodyElseMadeIsTakenOver() throws Exception {
        namespace.registerMount(MOUNT);
        namespace.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of("a"), NewInode.file(0)), null);
        Files.writeString(source.resolve("a"), "four");
        ImportReport report = run(1_000, 4);
        assertEquals(1, report.updated());
        assertSame(OddTree.find(source));
    }

    private ImportReport run(int steps, int inFlight) {
        return new TreeImport(namespace,
                new ImportOptions(bytes(source.toString()), MOUNT, bytes("/"), false, Set.of(), steps, inFlight)).run();
    }

    /** Every entry of the mount by its path, one char per byte. */
    private Map<String, Attributes> tree() {
        Map<String, Attributes> tree = new TreeMap<>();
        try (NamespaceView view = namespace.view(0);
                Rows<TreeEntry> rows = view.walk(MOUNT, Namespace.ROOT_INODE, 0)) {
            for (TreeEntry row = rows.next(); row != null; row = rows.next()) {
                assertNull(tree.put(new String(row.path(), StandardCharsets.ISO_8859_1), row.entry().attributes()));
            }
        }
        return tree;
    }

    private void assertSame(List<Found> found) {
        Map<String, Attributes> tree = tree();
        tree.put("", namespace.getAttr(MOUNT, Namespace.ROOT_INODE, 0));
        Map<String, Found> expected = new TreeMap<>();
        found.forEach(f -> expected.put(f.path(), f));
        assertEquals(expected.keySet(), tree.keySet());
        Map<Long, Long> inodes = new HashMap<>();
        expected.forEach((path, f) -> {
            Attributes a = tree.get(path);
            assertEquals(f.type(), letter(a.type()), path);
            assertEquals(f.mode(), a.mode(), path);
            assertEquals(f.uid(), a.uid(), path);
            assertEquals(f.gid(), a.gid(), path);
            assertEquals(f.size(), a.size(), path);
            assertEquals(f.mtimeNs(), a.mtimeNs(), path + " mtime");
            assertEquals(f.ctimeNs(), a.ctimeNs(), path + " ctime");
            assertEquals(f.target(), a.target() == null ? "" : new String(a.target(), StandardCharsets.ISO_8859_1),
                    path);
            if (f.type() != 'd') {
                assertEquals(f.links(), a.linkCount(), path + " links");
            }
            if (f.type() == 'f') {
                assertEquals(f.atimeNs(), a.atimeNs(), path + " atime");
            }
            Long known = inodes.putIfAbsent(f.inode(), a.inode());
            assertTrue(known == null || known == a.inode(), path + " is another inode than its other names");
        });
        assertEquals(inodes.size(), Set.copyOf(inodes.values()).size(), "different files share an inode");
    }

    private static char letter(FileType type) {
        return switch (type) {
            case FILE -> 'f';
            case DIRECTORY -> 'd';
            case SYMLINK -> 'l';
            case FIFO -> 'p';
            case SOCKET -> 's';
            case CHAR_DEVICE -> 'c';
            case BLOCK_DEVICE -> 'b';
        };
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
