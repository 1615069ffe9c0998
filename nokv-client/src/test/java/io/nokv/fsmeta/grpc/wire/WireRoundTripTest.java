package io.nokv.fsmeta.grpc.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.proto.fsmeta.v1.InodeInfo;
import io.nokv.proto.fsmeta.v1.MountInfo;
import io.nokv.proto.fsmeta.v1.ReadChangesRequest;
import io.nokv.proto.fsmeta.v1.ReadDirPlusResponse;
import io.nokv.testing.RunSeed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each direction of the translation undoes the other, for values from all over their ranges. */
class WireRoundTripTest {
    private static final int ROUNDS = 2_000;

    private final long seed = RunSeed.get();
    private final Random random = new Random(seed);

    private void check(Runnable test) {
        try {
            test.run();
        } catch (Throwable t) {
            throw new AssertionError("seed " + seed + "; replay: ./nokv test WireRoundTripTest --seed " + seed, t);
        }
    }

    @Test
    void operationsComeBack() {
        check(() -> {
            for (int i = 0; i < ROUNDS; i++) {
                Operation there = operation();
                same(there, WireRequests.operation(WireRequests.step(there), i));
            }
        });
    }

    @Test
    void resultsComeBack() {
        check(() -> {
            for (int i = 0; i < ROUNDS; i++) {
                MutationResult there = new MutationResult(number(), random.nextInt(4) == 0 ? null : entry(),
                        random.nextBoolean() ? null : entry(), random.nextBoolean());
                MutationResult back = WireValues.result(WireValues.result(there));
                assertEquals(there.version(), back.version());
                assertEquals(there.inodeRemoved(), back.inodeRemoved());
                same(there.entry(), back.entry());
                same(there.replaced(), back.replaced());
            }
        });
    }

    @Test
    void packedEntriesAreDecodedUpToTheSizeLimit() {
        check(() -> {
            for (int i = 0; i < ROUNDS / 10; i++) {
                int maxBytes = random.nextInt(4_000);
                PackedEntries packed = new PackedEntries();
                List<Entry> accepted = Stream.generate(() -> new Entry(7, name(), entry().attributes()))
                        .takeWhile(entry -> packed.add(entry, maxBytes)).toList();
                ByteString bytes = packed.finish();
                assertTrue(accepted.size() == 1 || bytes.size() <= maxBytes);
                List<Entry> decoded = PackedEntries.decode(7, bytes);
                assertEquals(accepted.size(), decoded.size());
                for (int k = 0; k < decoded.size(); k++) {
                    same(accepted.get(k), decoded.get(k));
                }
                assertThrows(NamespaceException.class,
                        () -> PackedEntries.decode(7, bytes.substring(0, bytes.size() - 1)));
            }
        });
    }

    @Test
    void onlyANewClientReceivesTheFactsOfFormat10() {
        SourceFacts old = new SourceFacts(512, "a", "b", 7, 8, false, 9, SourceFacts.ScanState.EXCLUDED, 0, true);
        for (SourceFacts facts : List.of(old.withLinkCount(300), old.withLacksAtime(true),
                SourceFacts.NONE.withLinkCount(2).withLacksAtime(true))) {
            assertEquals(facts, WireValues.facts(WireValues.facts(facts)));
            for (boolean isNew : List.of(false, true)) {
                PackedEntries packed = new PackedEntries().withLinkCounts(isNew);
                packed.add(new Entry(7, name(),
                        new Attributes(1, FileType.FILE, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, null, facts)), 1_000);
                assertEquals(isNew ? facts : facts.inFormat9(), PackedEntries
                        .decode(7, packed.finish(), packed.finishFacts()).get(0).attributes().facts());
            }
        }
    }

    @Test
    void aPageHasNoNumbersAfterItsLastChangeOfCreator() {
        check(() -> {
            List<Creator> all = List.of(Creator.NONE, new Creator(5, "ada", false), new Creator(5, "ada", true));
            for (int round = 0; round < ROUNDS; round++) {
                List<Creator> creators = new ArrayList<>(random.ints(5, 0, all.size()).mapToObj(all::get).toList());
                creators.addAll(Collections.nCopies(20, creators.get(4)));
                PackedEntries packed = new PackedEntries();
                creators.forEach(creator -> packed.add(new Entry(7, name(),
                        new Attributes(1, FileType.FILE, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, null, SourceFacts.NONE,
                                creator)),
                        1 << 20));
                ReadDirPlusResponse page = packed.finish(ReadDirPlusResponse.newBuilder()).build();
                assertTrue(page.getCreatorNumbersCount() <= 5, page::toString);
                assertEquals(creators,
                        PackedEntries.decode(7, page).stream().map(entry -> entry.attributes().creator()).toList());
            }
        });
    }

    @Test
    void eventsComeBack() {
        check(() -> {
            for (int i = 0; i < ROUNDS; i++) {
                WatchEvent.Kind kind = WatchEvent.Kind.values()[random.nextInt(WatchEvent.Kind.values().length)];
                WatchEvent there = new WatchEvent(number(), number(), kind, "m", number(), nameOrNull(), number(),
                        number(), nameOrNull());
                assertEquals(there, WireValues.event("m", WireValues.event(there)));
            }
        });
    }

    @Test
    void requestIdsComeBack() {
        for (RequestId id : new RequestId[]{new RequestId(0, 0), new RequestId(-1, 1), new RequestId(Long.MIN_VALUE,
                Long.MAX_VALUE)}) {
            assertEquals(id, WireRequests.id(WireRequests.id(id)));
        }
    }

    @Test
    void aTypeOrStateOfANewerServerIsUnsupportedNotGuessed() {
        for (int type : new int[]{0, 8, -1}) {
            assertEquals(Reason.UNSUPPORTED, assertThrows(NamespaceException.class,
                    () -> WireValues.attributes(InodeInfo.newBuilder().setTypeValue(type).build())).reason());
        }
        for (int state : new int[]{0, 3, -1}) {
            assertEquals(Reason.UNSUPPORTED, assertThrows(NamespaceException.class,
                    () -> WireValues.mount(MountInfo.newBuilder().setStateValue(state).build())).reason());
        }
    }

    private Operation operation() {
        String mount = "m" + random.nextInt(5);
        return switch (random.nextInt(8)) {
            case 0 -> new Mutation.Create(mount, number(), name(), newInode());
            case 1 -> new Mutation.SetAttr(mount, number(), maybeInt(), maybeInt(), maybeInt(), maybeLong(),
                    maybeLong(), maybeLong(), maybeLong()).with(
                            random.nextBoolean()
                                    // A refresh is valid only without other options.
                                    ? EnumSet.complementOf(EnumSet.of(Mutation.SetAttrOption.REFRESH))
                                            .toArray(Mutation.SetAttrOption[]::new)
                                    : new Mutation.SetAttrOption[]{Mutation.SetAttrOption.values()[random.nextInt(4)]});
            case 2 -> new Mutation.Link(mount, number(), number(), name());
            case 3 -> new Mutation.Unlink(mount, number(), name());
            case 4 -> new Mutation.RemoveDir(mount, number(), name());
            case 5 -> new Mutation.Rename(mount, number(), name(), random.nextBoolean() ? mount : "elsewhere", number(),
                    name(), Mutation.RenameMode.values()[random.nextInt(3)]);
            case 6 -> new Query.Lookup(mount, number(), name());
            default -> new Query.GetAttr(mount, number());
        };
    }

    private NewInode newInode() {
        return new NewInode(type(), (int) number(), (int) number(), (int) number(), number(), number(),
                random.nextBoolean() ? null : new NewInode.Times(number(), number(), number()),
                random.nextBoolean() ? null : bytes(random.nextInt(100)), random.nextBoolean());
    }

    private Entry entry() {
        return new Entry(number(), nameOrNull(),
                new Attributes(number(), type(), (int) number(), (int) number(), (int) number(), number(), number(),
                        number(), number(), number(), number(), number(), number(),
                        random.nextBoolean() ? null : bytes(random.nextInt(100))));
    }

    private FileType type() {
        return FileType.values()[random.nextInt(FileType.values().length)];
    }

    /** Of any magnitude and sign, with the ends of the range and zero. */
    private long number() {
        return switch (random.nextInt(8)) {
            case 0 -> 0;
            case 1 -> Long.MIN_VALUE;
            case 2 -> Long.MAX_VALUE;
            case 3 -> -1L - random.nextInt(100);
            default -> random.nextLong() >> random.nextInt(64);
        };
    }

    private Integer maybeInt() {
        return random.nextBoolean() ? null : (Integer) (int) number();
    }

    private Long maybeLong() {
        return random.nextBoolean() ? null : (Long) number();
    }

    private FileName nameOrNull() {
        return random.nextInt(4) == 0 ? null : name();
    }

    private FileName name() {
        byte[] bytes = bytes(1 + random.nextInt(FileName.MAX_BYTES));
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == 0 || bytes[i] == '/' || bytes[i] == '.') {
                bytes[i] = 'x';
            }
        }
        return FileName.of(bytes);
    }

    private byte[] bytes(int length) {
        byte[] out = new byte[length];
        random.nextBytes(out);
        return out;
    }

    private static void same(Entry there, Entry back) {
        if (there == null || back == null) {
            assertEquals(there, back);
            return;
        }
        assertEquals(there.parent(), back.parent());
        assertEquals(there.name(), back.name());
        assertArrayEquals(there.attributes().target(), back.attributes().target());
        assertEquals(withoutTarget(there.attributes()), withoutTarget(back.attributes()));
    }

    private static Attributes withoutTarget(Attributes a) {
        return new Attributes(a.inode(), a.type(), a.mode(), a.uid(), a.gid(), a.linkCount(), a.size(), a.rdev(),
                a.atimeNs(), a.mtimeNs(), a.ctimeNs(), a.createdNs(), a.version(), null);
    }

    private static void same(Operation there, Operation back) {
        if (there instanceof Mutation.Create a && back instanceof Mutation.Create b) {
            assertArrayEquals(a.inode().target(), b.inode().target());
            assertEquals(withoutTarget(a), withoutTarget(b));
        } else {
            assertEquals(there, back);
        }
    }

    private static Mutation.Create withoutTarget(Mutation.Create c) {
        NewInode n = c.inode();
        return new Mutation.Create(c.mount(), c.parent(), c.name(),
                new NewInode(n.type(), n.mode(), n.uid(), n.gid(), n.size(), n.rdev(), n.times(), null));
    }

    @Test
    void changesOfContentSurvive() {
        List<Extent> extents = List.of(new Extent(1, 2, new BlobId(-1, 2), 3));
        for (ContentChange change : List.of(
                new ContentChange.Replace(Content.ofLocation(4, "s3://b/k").withChecksum("c")),
                new ContentChange.Replace(Content.inline(new byte[]{1})),
                new ContentChange.Replace(Content.none(1)), new ContentChange.Write(extents),
                new ContentChange.Append(extents), new ContentChange.Truncate(0),
                new ContentChange.Punch(1, 2), new ContentChange.Compact(extents, List.of()),
                new ContentChange.SetChecksum(""))) {
            Mutation write = new Mutation.WriteContent("m", Mutation.resultOf(0), change);
            assertEquals(write, WireRequests.operation(WireRequests.step(write), 1));
        }
    }

    @Test
    void theUpperBoundsOfAJournalQueryAreUnsigned() {
        for (long bound : new long[]{0, Long.MAX_VALUE, Long.MIN_VALUE, -1}) {
            var query = WireJournals
                    .query(ReadChangesRequest.newBuilder().setLastId(bound).setLastVersion(bound).build());
            assertEquals(List.of(Long.MAX_VALUE, Long.MAX_VALUE), List.of(query.lastId(), query.lastVersion()));
        }
    }
}
