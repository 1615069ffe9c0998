package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.SubtreeAuthority.Action;
import io.nokv.fsmeta.api.XattrName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Nobody but the present era changes a subtree, by no kind of change and at no moment. */
class AuthoritiesTest {
    private final NamespaceUnderTest t = NamespaceUnderTest.open();
    private final long above = t.mkdir(ROOT, "above");
    private final long owned = t.mkdir(above, "owned");
    private final long deep = t.mkdir(owned, "deep");

    @AfterEach
    void close() {
        t.close();
    }

    private long act(long directory, Action action, String owner, long era) {
        return t.namespace().changeAuthority(MOUNT, directory, action, owner, era).era();
    }

    private Reason change(long era, Mutation mutation) {
        return refusal(() -> CallContext.PLAIN.withEra(era).call(() -> t.apply(mutation)));
    }

    private static Mutation create(long parent, String name) {
        return new Mutation.Create(MOUNT, parent, FileName.of(name), NewInode.file(0644));
    }

    private static Mutation move(long from, String name, long to) {
        return new Mutation.Rename(MOUNT, from, FileName.of(name), MOUNT, to, FileName.of(name),
                Mutation.RenameMode.REPLACE);
    }

    @Test
    void everyKindOfChangeNeedsTheEra() {
        long file = t.file(deep, "f");
        long outside = t.file(ROOT, "outside");
        long free = t.mkdir(ROOT, "free");
        t.mkdir(deep, "empty");
        long era = act(owned, Action.ACQUIRE, "a", 0);
        t.crash();
        XattrName label = XattrName.of("user.label");
        for (Mutation mutation : List.of(create(deep, "new"),
                new Mutation.SetAttr(MOUNT, owned, 0700, null, null, null, null, null, null),
                new Mutation.SetXattr(MOUNT, file, label, new byte[1], Mutation.XattrMode.ANY),
                new Mutation.RemoveXattr(MOUNT, file, label),
                new Mutation.Link(MOUNT, file, ROOT, FileName.of("out")),
                new Mutation.Link(MOUNT, outside, deep, FileName.of("in")),
                new Mutation.SetAttr(MOUNT, outside, 0600, null, null, null, null, null, null),
                new Mutation.Unlink(MOUNT, deep, FileName.of("in")),
                new Mutation.RemoveDir(MOUNT, deep, FileName.of("empty")),
                move(deep, "new", ROOT), move(ROOT, "new", deep), move(ROOT, "above", free),
                new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("free")))) {
            assertEquals(Reason.FENCED, change(0, mutation), mutation::toString);
            assertEquals(Reason.FENCED, change(era - 1, mutation), mutation::toString);
            assertNull(change(era, mutation), mutation::toString);
        }
        assertEquals(List.of(), t.namespace().authorities(MOUNT));
        assertEquals(Reason.FENCED, change(era, create(ROOT, "late")));
        assertEquals(Reason.NOT_FOUND, refusal(() -> act(owned, Action.ACQUIRE, "a", 0)));
    }

    @Test
    void onlyTheOwnerAndTheSuccessorAcquire() {
        long first = act(owned, Action.ACQUIRE, "a", 0);
        assertNull(change(0, create(above, "beside")));
        assertEquals(Reason.FENCED, refusal(() -> act(owned, Action.ACQUIRE, "b", 0)));
        act(owned, Action.HAND_OVER, "b", first);
        assertEquals(Reason.FENCED, change(first, create(deep, "f")));
        assertEquals(Reason.FENCED, refusal(() -> act(owned, Action.ACQUIRE, "c", 0)));
        long takenBack = act(owned, Action.ACQUIRE, "a", 0);
        assertEquals(Reason.FENCED, refusal(() -> act(owned, Action.ACQUIRE, "b", 0)));
        act(owned, Action.HAND_OVER, "b", takenBack);
        long second = act(owned, Action.ACQUIRE, "b", 0);
        assertEquals(Reason.FENCED, refusal(() -> act(owned, Action.ACQUIRE, "a", 0)));
        assertEquals(Reason.FENCED, refusal(() -> act(owned, Action.RELEASE, "", takenBack)));
        act(owned, Action.RELEASE, "", second);
        assertNull(change(0, create(deep, "f")));
    }

    @Test
    void theNearestAuthorityCounts() {
        long outer = act(owned, Action.ACQUIRE, "a", 0);
        assertEquals(Reason.FENCED, refusal(() -> act(deep, Action.ACQUIRE, "b", 0)));
        long inner = act(deep, Action.ACQUIRE, "b", outer);
        assertEquals(Reason.FENCED, change(outer, create(deep, "f")));
        assertNull(change(inner, create(deep, "f")));
        assertEquals(Reason.FENCED, change(inner, move(deep, "f", owned)));
    }

    @Test
    void aMountHasALimitedNumberAndARemovedDirectoryNone() {
        long last = 0;
        for (int i = 1; i <= SubtreeAuthority.MAX_AUTHORITIES; i++) {
            last = act(t.mkdir(ROOT, "d" + i), Action.ACQUIRE, "a", 0);
        }
        assertEquals(Reason.TOO_LARGE, refusal(() -> act(owned, Action.ACQUIRE, "a", 0)));
        assertNull(
                change(last, new Mutation.RemoveDir(MOUNT, ROOT, FileName.of("d" + SubtreeAuthority.MAX_AUTHORITIES))));
        assertTrue(act(owned, Action.ACQUIRE, "a", 0) > last);
    }

    @Test
    void aChangeUnderWayDoesNotFollowItsDirectoryIntoAnAuthority() {
        long free = t.mkdir(ROOT, "free");
        long era = act(owned, Action.ACQUIRE, "a", 0);
        try (NamespaceTxn late = t.namespace().begin()) {
            late.apply(create(free, "f"));
            assertNull(change(era, move(ROOT, "free", deep)));
            assertEquals(Reason.CONFLICT, refusal(late::commit));
        }
    }

    /** Writers go on with what they believe to have while the authority is seized again and again. */
    @Test
    void everyChangeLiesBetweenItsEraAndTheNext() {
        TreeSet<Long> eras = new TreeSet<>(Set.of(Long.MAX_VALUE));
        Map<Long, Long> eraByVersion = new ConcurrentHashMap<>();
        List<CompletableFuture<Reason>> writers = new ArrayList<>();
        for (int round = 0; round < 50; round++) {
            long era = act(owned, Action.SEIZE, "w" + round, 0);
            assertTrue(eras.add(era));
            CompletableFuture<Void> wrote = new CompletableFuture<>();
            for (String writer : List.of("a", "b", "c")) {
                writers.add(
                        CompletableFuture.supplyAsync(() -> refusal(() -> CallContext.PLAIN.withEra(era).call(() -> {
                            for (int i = 0;; i++) {
                                eraByVersion.put(t.apply(create(deep, writer + era + "-" + i)).version(), era);
                                wrote.complete(null);
                            }
                        })), work -> Thread.ofPlatform().start(work)).whenComplete((_, _) -> wrote.complete(null)));
            }
            wrote.join();
        }
        eras.add(act(owned, Action.SEIZE, "last", 0));
        writers.forEach(writer -> assertEquals(Reason.FENCED, writer.join()));
        assertEquals(50, Set.copyOf(eraByVersion.values()).size());
        eraByVersion.forEach((version, era) -> assertEquals(era, eras.lower(version)));
    }
}
