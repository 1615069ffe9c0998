package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.testing.TestSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FirstNamesTest {
    /** Names come, go and move between the links, also within their transactions. */
    @Test
    void aLinkIsToldAtTheFirstNamesThatThereAre() {
        try (NamespaceUnderTest t = NamespaceUnderTest.open()) {
            long file = t.file(ROOT, "f");
            for (int i = 0; i < 400; i++) {
                String name = "n" + i * 7_919 % 1_000;
                try (Namespace.Watch watch = t.namespace().watch(MOUNT, ROOT, 0, 1_000)) {
                    t.link(file, ROOT, name);
                    List<FileName> expected = t.namespace().readDir(MOUNT, ROOT, null, Limits.MAX_NAMES_TOLD, 0).items()
                            .stream().map(NamePage.Item::name)
                            .filter(other -> !other.equals(FileName.of(name))).toList();
                    assertEquals(expected, Stream.generate(() -> watch.next(0)).takeWhile(Objects::nonNull).skip(1)
                            .map(WatchEvent::name).toList());
                }
                Mutation link = new Mutation.Link(MOUNT, file, ROOT, FileName.of("a" + i));
                Mutation rename = new Mutation.Rename(MOUNT, ROOT, FileName.of(name), MOUNT, ROOT, FileName.of("m" + i),
                        Mutation.RenameMode.REPLACE);
                switch (i % 11) {
                    case 2 -> t.unlink(ROOT, name);
                    case 4 -> t.apply(rename);
                    case 6 -> t.namespace().transact(List.of(link, rename), null);
                    case 8 -> t.namespace().transact(List.of(rename, link), null);
                    default -> {}
                }
            }
        }
    }

    /** The reference store gives a transaction no cache, so it reads the names for each step. */
    @Test
    void cachedNamesGiveTheEventsOfNamesThatAreRead() {
        TestSeed.check(getClass(), random -> {
            long seed = random.nextLong();
            assertIterableEquals(events(TestStore.REFERENCE, new Random(seed)), events(TestStore.KV, new Random(seed)));
        });
    }

    /** Returns the events of random changes that take a file beyond the limit on its events, and back to few names. */
    private static List<String> events(TestStore store, Random random) {
        List<String> events = new ArrayList<>();
        try (NamespaceUnderTest t = store.namespace()) {
            long file = t.file(ROOT, "f");
            List<FileName> names = new ArrayList<>();
            for (int round = 0; round < 44; round++) {
                try (Namespace.Watch watch = t.namespace().watch(MOUNT, ROOT, 0, 60_000)) {
                    try (NamespaceTxn txn = t.namespace().begin()) {
                        for (int i = 0; i < 30; i++) {
                            if (random.nextInt(10) == 0) {
                                int savepoint = txn.mark();
                                txn.apply(change(random, file, new ArrayList<>(names), 5));
                                txn.rollbackTo(savepoint);
                            }
                            txn.apply(change(random, file, names, round < 20 ? 7 : 0));
                        }
                        txn.commit();
                    }
                    t.apply(change(random, file, names, 4));
                    Stream.generate(() -> watch.next(0)).takeWhile(Objects::nonNull)
                            .forEach(event -> events.add(event.kind() + " " + event.name()));
                }
            }
        }
        return events;
    }

    /** Returns a change, and applies it to {@code names}. It adds a name in {@code links} of ten calls. */
    private static Mutation change(Random random, long file, List<FileName> names, int links) {
        FileName fresh = FileName.of(Long.toHexString(random.nextLong()));
        int kind = random.nextInt(10);
        if (kind < links || names.isEmpty()) {
            names.add(fresh);
            return new Mutation.Link(MOUNT, file, ROOT, fresh);
        } else if (kind == 9) {
            return new Mutation.SetAttr(MOUNT, file, 0600, null, null, null, null, null, null);
        }
        FileName old = names.remove(random.nextInt(names.size()));
        if (kind < 8) {
            return new Mutation.Unlink(MOUNT, ROOT, old);
        }
        names.add(fresh);
        return new Mutation.Rename(MOUNT, ROOT, old, MOUNT, ROOT, fresh, Mutation.RenameMode.REPLACE);
    }
}
