package io.nokv.fsmeta.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.AdvisoryLockSource;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.DirectoryAttachments;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalView;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.StoredViews;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.api.VersionLeases;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No method of the namespace, of a view or of a transaction goes around the rights: also none that comes later. */
class AccessControlTest {
    /** What concerns no mount. */
    private static final Set<String> ABOUT_NO_MOUNT = Set.of("readVersion", "safePoint", "mounts", "users", "begin",
            "readUnsynced", "makeSerializable", "unrecorded", "login",
            "view", "isReadOnly", "close", "version", "mark", "rollbackTo", "commit",
            "withoutTrash", "noteFailure", "hasRegions", "storedViews", "drafts", "sources", "retention", "contents",
            "columnIndexes", "prepare",
            "release",
            "restartAt",
            "journals", "versionLeases", "rowLocks", "frozenView", "lockAs", "holdsRowLocks", "hasChangedPath",
            "requireReadAccess", "hasExternalStore", "deferLocks", "acquireDeferredLocks");
    private static final Mutation CHANGE = new Mutation.Unlink("m", Namespace.ROOT_INODE, FileName.of("a"));
    private static final Mutation.Rename RENAME = new Mutation.Rename("m", Namespace.ROOT_INODE, FileName.of("a"), "m",
            Namespace.ROOT_INODE, FileName.of("b"), Mutation.RenameMode.REPLACE);

    private final NamespaceUnderTest t = NamespaceUnderTest.open(TestStore.KV::open);
    private final AccessControl access = new AccessControl(t.namespace(), true);

    @BeforeEach
    void users() {
        t.namespace().users().create("admin", null, true);
        t.namespace().users().create("reader", null, false);
        t.namespace().users().create("outsider", null, false);
        t.namespace().users().grant("reader", "m", Namespace.ROOT_INODE, Privilege.READ);
    }

    @AfterEach
    void close() {
        t.close();
    }

    private static Object argument(Class<?> type) {
        if (type == EntryPath.class) {
            return EntryPath.of("/a");
        }
        if (type == Change.class) {
            return Change.of(CHANGE);
        }
        if (type == RowLockRequest.class) {
            return new RowLockRequest("m", List.of(Namespace.ROOT_INODE), RowLockRequest.Mode.EXCLUSIVE,
                    RowLockRequest.Policy.NOWAIT, 1);
        }
        if (type == Mutation.Create.class) {
            return new Mutation.Create("m", Namespace.ROOT_INODE, FileName.of("a"), NewInode.directory(0755));
        }
        if (type == TreeRef.class) {
            return new TreeRef("m", Namespace.ROOT_INODE, 0);
        }
        if (type == MergeOptions.class) {
            return MergeOptions.DEFAULT;
        }
        if (type == PathRestore.class) {
            return PathRestore.rollback(Namespace.ROOT_INODE, 0, Namespace.ROOT_INODE, null);
        }
        if (type == Quota.class) {
            return new Quota("m", Namespace.ROOT_INODE, 0, 0, 0, 0);
        }
        if (type == long.class) {
            return 0L;
        }
        if (type == int.class) {
            return 1;
        }
        if (type == KeptAttributes.Query.class) {
            return new KeptAttributes.Query(0, KeptAttributes.Selection.LOST, List.of(), "", 0);
        }
        if (type == boolean.class) {
            return false;
        }
        return type == String.class
                ? "m"
                : type == byte[].class
                        ? new byte[]{'/'}
                        : type == List.class
                                ? List.of(CHANGE)
                                : type == Mutation.class
                                        ? CHANGE
                                        : type == Mutation.Rename.class
                                                ? RENAME
                                                : type == EntryRange.class
                                                        ? EntryRange.ALL
                                                        : type == FileName.class ? FileName.of("a") : null;
    }

    /** By method, why it was refused; "not refused" when it went through to the store. */
    private static Map<String, String> refusals(Class<?> type, Object seen) throws ReflectiveOperationException {
        Map<String, String> out = new TreeMap<>();
        for (Method method : type.getMethods()) {
            if (ABOUT_NO_MOUNT.contains(method.getName())) {
                continue;
            }
            Object[] arguments = new Object[method.getParameterCount()];
            for (int i = 0; i < arguments.length; i++) {
                arguments[i] = method.getGenericParameterTypes()[i].getTypeName()
                        .equals("java.util.List<java.lang.Long>")
                                ? List.of(Namespace.ROOT_INODE)
                                : argument(method.getParameterTypes()[i]);
            }
            String outcome = "not refused";
            try {
                method.invoke(seen, arguments);
            } catch (InvocationTargetException e) {
                if (e.getCause() instanceof NamespaceException refused && (refused.reason() == Reason.MOUNT_NOT_FOUND
                        || refused.reason() == Reason.NOT_PERMITTED
                        || refused.reason() == Reason.NOT_AUTHENTICATED)) {
                    outcome = refused.reason().name();
                }
            }
            out.put(method.getName(), outcome);
        }
        return out;
    }

    private Map<String, String> refusals(String user) throws ReflectiveOperationException {
        LocalNamespace seen = access.as(user);
        Map<String, String> all = refusals(LocalNamespace.class, seen);
        refusals(Journals.class, seen.journals()).forEach((name, why) -> all.put("journals." + name, why));
        refusals(Sources.class, seen.sources()).forEach((name, why) -> all.put("sources." + name, why));
        refusals(VersionLeases.class, seen.versionLeases()).forEach((name, why) -> all.put("leases." + name, why));
        refusals(Drafts.class, seen.drafts()).forEach((name, why) -> all.put("drafts." + name, why));
        refusals(StoredViews.class, seen.storedViews()).forEach((name, why) -> all.put("views." + name, why));
        refusals(SnapshotRetention.class, seen.retention()).forEach((name, why) -> all.put("retention." + name, why));
        refusals(AdvisoryLockSource.class, seen.rowLocks()).forEach((name, why) -> all.put("locks." + name, why));
        try (NamespaceView view = seen.view(0); NamespaceTxn txn = seen.begin()) {
            try (NamespaceView frozen = txn.frozenView()) {
                refusals(NamespaceView.class, frozen).forEach((name, why) -> all.put("txn.frozenView." + name, why));
            }
            refusals(NamespaceView.class, view).forEach((name, why) -> all.put("view." + name, why));
            refusals(JournalView.class, view.journals()).forEach((name, why) -> all.put("view.journals." + name, why));
            refusals(NamespaceTxn.class, txn).forEach((name, why) -> all.put("txn." + name, why));
            refusals(NamespaceView.class, view.withoutTrash())
                    .forEach((name, why) -> all.put("view.withoutTrash." + name, why));
        }
        return all;
    }

    @Test
    void everyMethodAboutAMountIsRefusedToThoseWhoMayNotSeeIt() throws ReflectiveOperationException {
        Map<String, String> refusals = refusals("outsider");
        assertTrue(refusals.size() > 40, refusals::toString);
        refusals.remove("registerMount");
        refusals.remove("retireMount");
        refusals.keySet().removeAll(Set.of("copyDatabase", "copyCluster", "checkDatabase", "retention.keepsHistory",
                "retention.setKeepsHistory", "isPostgresMode", "usesRe2", "setUsesRe2", "enablePostgresMode",
                "capabilities", "storageFormat",
                "finalizeUpgrade", "checkUpgrade", "locks.locksOf"));
        refusals.values().removeIf(Reason.MOUNT_NOT_FOUND.name()::equals);
        assertEquals(Map.of(), refusals);
        assertEquals(List.of(), access.as("outsider").mounts());
    }

    @Test
    void readersAreRefusedWhatChanges() throws ReflectiveOperationException {
        Map<String, String> refusals = refusals("reader");
        refusals.values().removeIf("not refused"::equals);
        assertEquals(
                Set.of("apply", "copyDatabase", "copyCluster", "checkDatabase", "renameSubtree", "restoreSubtree",
                        "restorePath",
                        "cloneSubtree", "transact", "restoreTables", "restoreMount", "ownedObjects",
                        "registerMount",
                        "retireMount", "writeLimits", "attachments", "setQuota", "compareAndSetQuota", "checkUsage",
                        "purgeMount",
                        "changeAuthority",
                        "createIndex",
                        "dropIndex",
                        "snapshotSubtree", "ensureSnapshot", "scheduleSnapshots", "retireSnapshot",
                        "createFixedSnapshot", "createSession", "detachedObjects", "dropDetached", "enablePostgresMode",
                        "setLock", "renewSession", "setUsesRe2", "finalizeUpgrade", "checkUpgrade",
                        "destroySession", "closedFiles", "locks.locksOf",
                        "journals.set", "journals.drop", "journals.createConsumer",
                        "txn.apply", "txn.applyAll", "txn.createParent", "txn.lockRows", "txn.rewrite",
                        "txn.mergeDraft", "txn.labelCommit", "views.put", "views.rename", "views.setQuery",
                        "sources.change", "sources.scan", "journals.setOmitsLinkChanges", "rollback", "drafts.create",
                        "drafts.createPartial", "drafts.attach",
                        "drafts.merge", "drafts.drop", "drafts.stagePatch", "drafts.publishPatch",
                        "retention.keepsHistory", "retention.setKeepsHistory", "retention.narrow",
                        "retention.estimateSpace", "view.blobUses", "view.versionsWithBlob", "txn.blobUses",
                        "txn.versionsWithBlob", "txn.frozenView.blobUses", "txn.frozenView.versionsWithBlob",
                        "view.openTo", "txn.openTo", "txn.frozenView.openTo", "view.withoutTrash.openTo",
                        "view.listSubtreeAs", "txn.listSubtreeAs", "txn.frozenView.listSubtreeAs",
                        "view.withoutTrash.listSubtreeAs",
                        "view.withoutTrash.blobUses", "view.withoutTrash.versionsWithBlob", "view.labelledInodes",
                        "txn.labelledInodes", "txn.frozenView.labelledInodes", "view.withoutTrash.labelledInodes"),
                refusals.keySet());
        assertEquals(Set.of(Reason.NOT_PERMITTED.name()), Set.copyOf(refusals.values()));
    }

    @Test
    void attachmentsOmitHiddenDirectoriesAndNeedTheRightToChangeTheOthers() {
        long own = t.mkdir(Namespace.ROOT_INODE, "own");
        long hidden = t.mkdir(Namespace.ROOT_INODE, "hidden");
        t.namespace().users().grant("outsider", "m", own, Privilege.WRITE);
        t.namespace().users().grant("reader", "m", hidden, Privilege.READ);
        assertEquals(new DirectoryAttachments(List.of(own), List.of(own)),
                access.as("outsider").attachments("m", List.of(hidden, own, 0L, -1L)));
        assertEquals(Reason.NOT_PERMITTED, assertThrows(NamespaceException.class,
                () -> access.as("reader").attachments("m", List.of(hidden))).reason());
    }

    @Test
    void whoIsNoUserGetsNothing() throws ReflectiveOperationException {
        for (String nobody : List.of("", "gone")) {
            Map<String, String> refusals = refusals(LocalNamespace.class, access.as(nobody));
            refusals.putAll(refusals(AdvisoryLockSource.class, access.as(nobody).rowLocks()));
            refusals.values().removeIf(Reason.NOT_AUTHENTICATED.name()::equals);
            assertEquals(Map.of(), refusals);
        }
    }
}
