package io.nokv.fsmeta.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every range of a scan has the rows that a scan of the whole mount has there, but for those outside. */
@Tag(Tier.INTEGRATION)
class SubtreeScansTest {
    private static final String MOUNT = NamespaceUnderTest.MOUNT;

    private final NamespaceUnderTest t = NamespaceUnderTest.open();
    private final List<Long> directories = new ArrayList<>(List.of(Namespace.ROOT_INODE));

    /** Three levels of three directories, each with two files; one file has a second name elsewhere, one directory was moved. */
    @BeforeEach
    void tree() {
        for (int at = 0; at < 13; at++) {
            for (String name : List.of("a", "b", "c")) {
                directories.add(t.mkdir(directories.get(at), name));
            }
        }
        List<Long> files = new ArrayList<>();
        for (long directory : directories) {
            for (String name : List.of("f", "g")) {
                files.add(t.apply(new Mutation.Create(MOUNT, directory, FileName.of(name), NewInode.file(0644))).entry()
                        .inode());
            }
        }
        for (int i = 0; i < files.size(); i += 3) {
            t.apply(new Mutation.SetXattr(MOUNT, files.get(i), XattrName.of("user.a"), new byte[]{1},
                    Mutation.XattrMode.ANY));
        }
        t.apply(new Mutation.Link(MOUNT, files.get(3), directories.get(9), FileName.of("linked")));
        t.apply(new Mutation.Rename(MOUNT, directories.get(2), FileName.of("a"), MOUNT, directories.get(3),
                FileName.of("moved"), Mutation.RenameMode.REPLACE));
    }

    @AfterEach
    void close() {
        t.close();
    }

    private static <T> List<T> all(Rows<T> rows, Predicate<T> seen) {
        List<T> out = new ArrayList<>();
        try (rows) {
            for (T row = rows.next(); row != null; row = rows.next()) {
                if (seen.test(row)) {
                    out.add(row);
                }
            }
        }
        return out;
    }

    private static List<Long> inodes(List<Attributes> rows) {
        return rows.stream().map(Attributes::inode).toList();
    }

    private static List<String> names(List<Entry> rows) {
        return rows.stream().map(entry -> entry.parent() + "/" + entry.name()).toList();
    }

    @Test
    void eachRangeHasWhatIsSeenOfIt() {
        long gone = 1L << 40;
        int stride = Tier.size(5, 1);
        for (Set<Long> granted : List.of(Set.of(directories.get(1)), Set.of(directories.get(3), gone),
                Set.of(directories.get(2), directories.get(5), directories.get(13)), Set.of(gone), Set.<Long>of())) {
            try (NamespaceView view = t.namespace().view(0)) {
                SubtreeView part = new SubtreeView(view, MOUNT, granted,
                        new Rights(new AccessControl(t.namespace(), true), t.namespace().users(), ""));
                List<Long> ends = new ArrayList<>(directories);
                ends.add(0L);
                for (long from : ends) {
                    // In the short form each start meets every fifth end, and the next start meets others.
                    for (int i = ends.indexOf(from) % stride; i < ends.size(); i += stride) {
                        long to = ends.get(i);
                        for (FileName name : Arrays.asList(null, FileName.of("b"), FileName.of("g"))) {
                            EntryRange range = new EntryRange(from, name, to, to == 0 ? null : name);
                            assertEquals(
                                    names(all(view.scanEntries(MOUNT, range, false),
                                            entry -> part.has(entry.parent()))),
                                    names(all(part.scanEntries(range, false), _ -> true)), range::toString);
                        }
                        assertEquals(inodes(all(view.scanInodes(MOUNT, from, to), inode -> part.has(inode.inode()))),
                                inodes(all(part.scanInodes(from, to), _ -> true)));
                        assertEquals(all(view.scanXattrs(MOUNT, from, to), xattr -> part.has(xattr.inode())),
                                all(part.scanXattrs(from, to), _ -> true));
                    }
                }
            }
        }
    }
}
