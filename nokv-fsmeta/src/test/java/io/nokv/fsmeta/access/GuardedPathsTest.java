package io.nokv.fsmeta.access;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.RenameMode;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A user with a grant on a directory uses paths and conditions inside it, and learns nothing about the rest of the mount from them. */
class GuardedPathsTest {
    private static final NewInode FILE = NewInode.file(0644);
    private static final NewInode DIRECTORY = NewInode.directory(0777);

    private final NamespaceUnderTest fs = NamespaceUnderTest.open();
    private final Users users = fs.namespace().users();
    private final long home = fs.mkdir(ROOT, "home");
    private final long own = fs.mkdir(home, "ada");

    @AfterEach
    void close() {
        fs.close();
    }

    private LocalNamespace userWithGrant(long directory, Privilege privilege) {
        users.create("root", null, true);
        users.create("ada", null, false);
        users.grant("ada", MOUNT, directory, privilege);
        return new AccessControl(fs.namespace(), false).as("ada");
    }

    private static Change create(String path) {
        return Change.create(MOUNT, EntryPath.of(path), FILE).creatingParents(DIRECTORY);
    }

    private void mkdir(String path, int mode) {
        fs.namespace().apply(Change.create(MOUNT, EntryPath.of(path), NewInode.directory(mode)), null);
    }

    private static String outcome(Supplier<?> call) {
        try {
            var _ = call.get();
            return "done";
        } catch (NamespaceException e) {
            return e.toString();
        }
    }

    private static List<String> probe(Namespace user, long start) {
        List<String> outcomes = new ArrayList<>();
        for (EntryPath path : List.of(EntryPath.of("/home"), EntryPath.of("/home/bob"), EntryPath.of("/home/bob/f"),
                EntryPath.of("/home/bob/f/x"), EntryPath.of("/home/ada/escape/f"), EntryPath.below(start, "f"),
                EntryPath.below(start, "f/x"), EntryPath.ofInode(start))) {
            outcomes.add(outcome(() -> user.stat(MOUNT, path, 0)));
            outcomes.add(outcome(() -> user.readDirPlus(MOUNT, path, null, 10, 0)));
            outcomes.add(outcome(() -> user.apply(Change.create(MOUNT, path, FILE).creatingParents(DIRECTORY), null)));
            outcomes.add(outcome(() -> user.apply(Change.unlink(MOUNT, path), null)));
            outcomes.add(outcome(() -> user.apply(Change.link(MOUNT, path, EntryPath.of("/home/ada/stolen")), null)));
            outcomes.add(outcome(() -> user.transact(List.of(new Query.LookupPath(MOUNT, path)), null)));
            outcomes.add(
                    outcome(() -> user.transact(List.of(new Query.Require(MOUNT, Condition.exists().of(path))), null)));
            assertNull(user.transact(List.of(new Query.Require(MOUNT, Condition.absent().of(path))), null).getFirst()
                    .entry());
        }
        assertFalse(outcomes.contains("done"), outcomes::toString);
        return outcomes;
    }

    @Test
    void theIdentityOfACallIsCheckedInsideAGrant() {
        LocalNamespace ada = userWithGrant(own, Privilege.READ);
        mkdir("/home/ada/closed", 0700);
        long closed = ada.lookup(MOUNT, own, FileName.of("closed"), 0).inode();
        fs.file(closed, "f");
        CallContext stranger = CallContext.of(new Identity(1_000, 1_000, Set.of(), 0));
        for (Namespace namespace : List.of(fs.namespace(), ada)) {
            assertEquals(Reason.PERMISSION_DENIED,
                    refusal(() -> stranger.call(() -> namespace.lookup(MOUNT, closed, FileName.of("f"), 0))));
            assertEquals(Reason.PERMISSION_DENIED,
                    refusal(() -> stranger.call(() -> namespace.stat(MOUNT, EntryPath.of("/home/ada/closed/f"), 0))));
            assertEquals(Reason.UNSUPPORTED, refusal(() -> stranger.call(() -> namespace.du(MOUNT, own, 0))));
        }
    }

    @Test
    void aHiddenEntryLooksLikeAMissingOne() {
        LocalNamespace ada = userWithGrant(own, Privilege.WRITE);
        fs.symlink(own, "escape", "../bob");
        long bob = fs.mkdir(home, "bob");
        fs.file(bob, "f");
        List<String> hidden = probe(ada, bob);
        fs.unlink(bob, "f");
        fs.rmdir(home, "bob");
        assertEquals(hidden, probe(ada, bob));
    }

    @Test
    void aPathLeadsThroughHiddenAncestorsToAGrant() {
        LocalNamespace ada = userWithGrant(own, Privilege.WRITE);
        Entry made = ada.apply(create("/home/ada/a/b/f").when(Condition.absent()), null).entry();
        assertEquals(made, ada.stat(MOUNT, EntryPath.below(own, "a/b/f"), 0).entry());
        assertEquals(Reason.NOT_FOUND, refusal(() -> ada.apply(Change.rename(MOUNT, EntryPath.of("/home/ada/a"),
                EntryPath.of("/home/a"), RenameMode.REPLACE), null)));
        assertEquals(Reason.NOT_FOUND,
                refusal(() -> ada.apply(Change.removeSubtree(MOUNT, EntryPath.of("/home/ada")), null)));
        users.grant("ada", MOUNT, home, Privilege.READ);
        assertEquals(Reason.NOT_PERMITTED, refusal(() -> ada.apply(create("/home/x/f"), null)));
        ada.apply(create("/home/ada/g").when(Condition.inode(home).of(EntryPath.of("/home"))), null);
    }

    @Test
    void aUserWithAUidNeedsOnlyToSearchTheAncestors() {
        LocalNamespace ada = userWithGrant(ROOT, Privilege.WRITE);
        users.setIdentity("ada", new Identity(7, 7, Set.of(), 022));
        mkdir("/searchable", 0711);
        mkdir("/searchable/open", 0777);
        mkdir("/closed", 0700);
        mkdir("/closed/open", 0777);
        Attributes made = ada.apply(create("/searchable/open/a/f"), null).entry().attributes();
        assertEquals(7, made.uid());
        ada.apply(Change.of(new Mutation.SetAttr(MOUNT, 0, 0600, null, null, null, null, null, null))
                .at(EntryPath.of("/searchable/open/a/f")).ifUnchanged(made), null);
        EntryPath file = EntryPath.of("/searchable/open/a/f");
        byte[] data = {1, 2};
        ada.apply(Change.of(new Mutation.WriteContent(MOUNT, 0, new ContentChange.Replace(Content.inline(data))))
                .at(file), null);
        assertArrayEquals(data, ada.stat(MOUNT, file, EnumSet.allOf(Stat.Part.class), 0).content().content().data());
        assertEquals(1, ada.readDirPlus(MOUNT, file.parent(), null, 10, 0).entries().size());
        assertEquals(Reason.NOT_FOUND, refusal(() -> ada.getAttr(MOUNT, made.inode(), 0)));
        assertEquals(Reason.PERMISSION_DENIED,
                refusal(() -> ada.readDir(MOUNT, EntryPath.of("/searchable"), null, 10, 0)));
        for (String path : List.of("/closed/open", "/closed/missing", "/closed/open/f")) {
            assertEquals(Reason.PERMISSION_DENIED, refusal(() -> ada.stat(MOUNT, EntryPath.of(path), 0)), path);
            assertEquals(Reason.PERMISSION_DENIED, refusal(() -> ada.readDir(MOUNT, EntryPath.of(path), null, 10, 0)),
                    path);
        }
        assertEquals(Reason.NOT_FOUND, refusal(() -> ada.stat(MOUNT, EntryPath.of("/searchable/missing"), 0)));
        fs.namespace().apply(create("/searchable/private"), null);
        fs.namespace().apply(Change.of(new Mutation.SetAttr(MOUNT, 0, 0600, null, null, null, null, null, null))
                .at(EntryPath.of("/searchable/private")), null);
        assertEquals(Reason.PERMISSION_DENIED,
                refusal(() -> ada.stat(MOUNT, EntryPath.of("/searchable/private"), Set.of(Stat.Part.CONTENT), 0)));
        for (String path : List.of("/closed/open/f", "/closed/missing/f", "/closed/f", "/searchable/f")) {
            assertEquals(Reason.PERMISSION_DENIED, refusal(() -> ada.apply(create(path), null)), path);
        }
    }
}
