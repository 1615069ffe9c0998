package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.XattrMode;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Extended attributes of files, directories and links, as xattr(7) has them. */
@Tag(Tier.SYSTEM_CASES)
@ParameterizedClass
@EnumSource(TestStore.class)
class XattrsTest {
    private static final XattrName LABEL = XattrName.of("user.label");
    private static final XattrName OTHER = XattrName.of("user.other/one");

    private final NamespaceUnderTest fs;

    XattrsTest(TestStore store) {
        fs = store.namespace();
    }

    /** Also sees to it that no attribute is left of an inode that went. */
    @AfterEach
    void close() {
        fs.close();
    }

    private MutationResult apply(Mutation mutation) {
        return fs.namespace().apply(mutation, null);
    }

    private long create(long parent, String name, NewInode inode) {
        return apply(new Mutation.Create(MOUNT, parent, FileName.of(name), inode)).entry().inode();
    }

    private MutationResult set(long inode, XattrName name, XattrMode mode, int... value) {
        byte[] bytes = new byte[value.length];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) value[i];
        }
        return apply(new Mutation.SetXattr(MOUNT, inode, name, bytes, mode));
    }

    private List<Xattr> list(long inode) {
        return fs.namespace().listXattrs(MOUNT, inode, 0);
    }

    private List<InodeXattr> all() {
        List<InodeXattr> all = new ArrayList<>();
        try (NamespaceView view = fs.namespace().view(0); Rows<InodeXattr> rows = view.scanXattrs(MOUNT, 0, 0)) {
            for (InodeXattr row = rows.next(); row != null; row = rows.next()) {
                all.add(row);
            }
        }
        return all;
    }

    @Test
    void everyKindOfInodeHasThem() {
        long directory = create(ROOT, "d", NewInode.directory(0755));
        long file = create(directory, "f", NewInode.file(0644));
        long linked = create(directory, "l", NewInode.file(0644));
        apply(new Mutation.Link(MOUNT, linked, ROOT, FileName.of("l2")));
        for (long inode : new long[]{ROOT, directory, file, linked}) {
            long before = fs.namespace().getAttr(MOUNT, inode, 0).ctimeNs();
            assertEquals(inode, set(inode, OTHER, XattrMode.ANY).entry().inode());
            set(inode, LABEL, XattrMode.ANY, 1, 0, 255);
            assertArrayEquals(new byte[]{1, 0, -1}, fs.namespace().getXattr(MOUNT, inode, LABEL, 0));
            assertEquals(List.of(new Xattr(LABEL, new byte[]{1, 0, -1}), new Xattr(OTHER, new byte[0])), list(inode));
            assertTrue(fs.namespace().getAttr(MOUNT, inode, 0).ctimeNs() >= before);
        }
        assertEquals(8, all().size());
        long version = fs.namespace().readVersion();
        apply(new Mutation.RemoveXattr(MOUNT, file, LABEL));
        apply(new Mutation.RemoveXattr(MOUNT, file, OTHER));
        assertEquals(List.of(), list(file));
        assertEquals(2, fs.namespace().listXattrs(MOUNT, file, version).size());
    }

    @Test
    void theModesAreThoseOfSetxattr() {
        long file = create(ROOT, "f", NewInode.file(0644));
        assertEquals(Reason.XATTR_NOT_FOUND, refusal(() -> set(file, LABEL, XattrMode.REPLACE, 1)));
        set(file, LABEL, XattrMode.CREATE, 1);
        assertEquals(Reason.ALREADY_EXISTS, refusal(() -> set(file, LABEL, XattrMode.CREATE, 2)));
        set(file, LABEL, XattrMode.REPLACE, 3);
        assertArrayEquals(new byte[]{3}, fs.namespace().getXattr(MOUNT, file, LABEL, 0));
        assertEquals(Reason.XATTR_NOT_FOUND, refusal(() -> fs.namespace().getXattr(MOUNT, file, OTHER, 0)));
        assertEquals(Reason.XATTR_NOT_FOUND, refusal(() -> apply(new Mutation.RemoveXattr(MOUNT, file, OTHER))));
        long missing = file + 1;
        assertEquals(Reason.NOT_FOUND, refusal(() -> set(missing, LABEL, XattrMode.ANY, 1)));
        assertEquals(Reason.NOT_FOUND, refusal(() -> list(missing)));
        assertEquals(Reason.NOT_FOUND, refusal(() -> fs.namespace().getXattr(MOUNT, missing, LABEL, 0)));
    }

    @Test
    void theyMoveWithTheInodeAndGoWithItsLastName() {
        long from = create(ROOT, "from", NewInode.directory(0755));
        long file = create(from, "f", NewInode.file(0644));
        set(file, LABEL, XattrMode.ANY, 1);
        set(from, LABEL, XattrMode.ANY, 2);
        apply(new Mutation.Rename(MOUNT, from, FileName.of("f"), MOUNT, ROOT, FileName.of("g"),
                Mutation.RenameMode.REPLACE));
        apply(new Mutation.Link(MOUNT, file, ROOT, FileName.of("h")));
        apply(new Mutation.Unlink(MOUNT, ROOT, FileName.of("g")));
        assertEquals(1, list(file).size());
        apply(new Mutation.RemoveDir(MOUNT, ROOT, FileName.of("from")));
        assertEquals(List.of(new InodeXattr(file, new Xattr(LABEL, new byte[]{1}))), all());
        create(ROOT, "i", NewInode.file(0644));
        apply(new Mutation.Rename(MOUNT, ROOT, FileName.of("i"), MOUNT, ROOT, FileName.of("h"),
                Mutation.RenameMode.REPLACE));
        assertEquals(List.of(), all());
    }

    @Test
    void whatIsTooLargeIsRefusedAndTheRestStays() {
        long file = create(ROOT, "f", NewInode.file(0644));
        byte[] most = new byte[NamespaceLimits.MAX_XATTR_BYTES];
        int fit = NamespaceLimits.MAX_XATTRS_BYTES / (most.length + 2);
        for (int i = 0; i < fit; i++) {
            apply(new Mutation.SetXattr(MOUNT, file, XattrName.of("a" + (char) ('a' + i)), most, XattrMode.CREATE));
        }
        assertEquals(Reason.TOO_LARGE, refusal(
                () -> apply(new Mutation.SetXattr(MOUNT, file, XattrName.of("one more"), most, XattrMode.ANY))));
        apply(new Mutation.SetXattr(MOUNT, file, XattrName.of("aa"), most, XattrMode.REPLACE));
        assertEquals(Reason.TOO_LARGE, refusal(() -> apply(new Mutation.SetXattr(MOUNT, file, LABEL,
                new byte[NamespaceLimits.MAX_XATTR_BYTES + 1], XattrMode.ANY))));
        assertEquals(fit, list(file).size());
        assertEquals(Reason.INVALID_NAME, refusal(() -> XattrName.of("")));
        assertEquals(Reason.INVALID_NAME, refusal(() -> XattrName.of("a\0")));
        assertEquals(Reason.NAME_TOO_LONG, refusal(() -> XattrName.of("a".repeat(256))));
    }

    @Test
    void aTransactionMakesAFileWithItsAttributes() {
        List<MutationResult> done = fs.namespace().transact(List.of(
                new Mutation.Create(MOUNT, ROOT, FileName.of("f"), NewInode.file(0644)),
                new Mutation.SetXattr(MOUNT, Mutation.resultOf(0), LABEL, new byte[]{7}, XattrMode.CREATE),
                new Mutation.SetXattr(MOUNT, Mutation.resultOf(0), OTHER, new byte[]{8}, XattrMode.CREATE),
                new Mutation.RemoveXattr(MOUNT, Mutation.resultOf(0), LABEL)), null);
        assertEquals(List.of(new Xattr(OTHER, new byte[]{8})), list(done.getFirst().entry().inode()));
    }
}
