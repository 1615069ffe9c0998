package io.nokv.fsmeta.record;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.AccessKey;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.record.inode.ContentRecord;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.inode.LinkNameRecord;
import io.nokv.fsmeta.record.inode.PathRecord;
import io.nokv.fsmeta.record.session.LocksRecord;
import io.nokv.fsmeta.record.session.OpenFileRecord;
import io.nokv.fsmeta.record.session.RequestRecord;
import io.nokv.fsmeta.record.session.SessionRecord;
import io.nokv.fsmeta.record.settings.FenceRecord;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.settings.RegistryRecord;
import io.nokv.fsmeta.record.settings.UserRecord;
import io.nokv.fsmeta.record.table.ColumnIndexRows;
import io.nokv.fsmeta.record.table.IndexRecord;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.fsmeta.txn.SeededEntropy;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keys and values say back what they were made from, and nothing else is taken for one. */
class RecordsTest {
    private static final FileName NAME = FileName.of(new byte[]{(byte) 0xFF, 'a', '\\', 1});

    private static List<RowKey> everyKey() {
        return List.of(new RowKey.Registry(0, "photos"), new RowKey.User(0, "ada"), new RowKey.Fence(0),
                new RowKey.MountState(3),
                new RowKey.Fence(3),
                new RowKey.Quota(3, 1L << 24), new RowKey.Request(3, 0, new RequestId(-1, 5), 0),
                new RowKey.Request(3, 300, new RequestId(-1, 5), 2),
                new RowKey.Snapshot(3, 7L << 24, 1L << 60), new RowKey.View(3, "training"),
                new RowKey.Dentry(3, 300L << 24, NAME),
                new RowKey.Inode(3, 300L << 24), new RowKey.Inode(3, (300L << 24) + 16_777_215),
                new RowKey.LinkName(3, (300L << 24) + 9, 1L << 24, NAME), new RowKey.Directory(3, 300L << 24),
                new RowKey.Usage(3, 300L << 24), new RowKey.Grant(3, 300L << 24),
                new RowKey.Xattr(3, (300L << 24) + 9, XattrName.of("user.a/b")),
                new RowKey.Session(3, Long.MAX_VALUE), new RowKey.OpenFile(3, (300L << 24) + 9, 1L << 40),
                new RowKey.Locks(3, (300L << 24) + 9), new RowKey.Openings(3, (300L << 24) + 9),
                new RowKey.SessionFile(3, 299, 77, (300L << 24) + 9), new RowKey.Anchor(3, 299),
                new RowKey.PatchPart(3, -4, 2, -5), new RowKey.Mark(3, -6), new RowKey.Overlay(3, 9, 2),
                new RowKey.RetiredLabel(3, -7),
                new RowKey.ClosedVersions(3, 7), new RowKey.JobLease(3, "job"), new RowKey.Migration(0),
                new RowKey.LeaseFlag(0),
                new RowKey.SourceRow(3, 0, 7L << 24),
                new RowKey.Journal(3, 0), new RowKey.Journal(3, 'e'),
                new RowKey.Counter(3, 300, QuotaScope.ofUser(7)), new RowKey.CounterList(3, 300L << 24),
                new RowKey.Totals(3, 0), new RowKey.Totals(3, 300), new RowKey.SnapshotTotals(3, 1L << 58, 9, 1),
                new RowKey.Reservation(3, XattrName.of("trusted.job")),
                new RowKey.Usage(3, QuotaScope.ofUser(-1)),
                new RowKey.Grant(3, QuotaScope.ofGroup(5)), new RowKey.Quota(3, QuotaScope.ofUser(0)),
                new RowKey.IndexBuild(3, 300), new RowKey.ColumnIndexRow(3, 300),
                new RowKey.Table(3, TableKeys.DATA, 300), new RowKey.Table(3, TableKeys.SIZE, 300),
                new RowKey.Table(3, TableKeys.NAME, 0), new RowKey.Table(3, TableKeys.USAGE, 0),
                new RowKey.IndexEntry(3, 300, new byte[]{0, -1, 0, 1, 'a', 0}, 1L << 40));
    }

    private static byte[] encode(RowKey key) {
        return switch (key) {
            case RowKey.RecordedPath a -> PathRecord.key(a.mount(), a.kind(), a.directory(), a.name());
            case RowKey.Lease l -> Keys.versionLease(l.id());
            case RowKey.Draft d -> Keys.draft(d.mount(), d.directory());
            case RowKey.SnapshotSchedule s -> Keys.snapshotSchedule(s.mount(), s.root());
            case RowKey.SnapshotTotals t -> Keys.snapshotTotals(t.mount(), t.version(), t.root(), t.part());
            case RowKey.ExactSnapshots _ -> Keys.exactSnapshots();
            case RowKey.MountDefaults _ -> Keys.mountDefaults();
            case RowKey.Migration _ -> Keys.migration();
            case RowKey.LeaseFlag _ -> Keys.leaseFlag();
            case RowKey.PostgresMode _ -> Keys.postgresMode();
            case RowKey.Restore _ -> Keys.restore();
            case RowKey.Registry r -> Keys.registry(r.name().getBytes(StandardCharsets.UTF_8));
            case RowKey.User u -> Keys.user(u.name());
            case RowKey.MountState m -> Keys.mount(m.mount());
            case RowKey.Fence f -> f.mount() == 0 ? Keys.mountFence() : Keys.groupFence(f.mount());
            case RowKey.Quota q -> Keys.quota(q.mount(), q.scope());
            case RowKey.Request r -> r.part() == 0
                    ? Keys.request(r.mount(), r.group(), r.id())
                    : Keys.requestPart(r.mount(), r.group(), r.id(), r.part());
            case RowKey.View v -> Keys.view(v.mount(), v.name());
            case RowKey.Snapshot s -> Keys.snapshot(s.mount(), s.root(), s.version());
            case RowKey.Dentry d -> Keys.dentry(d.mount(), d.parent(), d.name());
            case RowKey.Inode i -> Keys.inode(i.mount(), i.inode());
            case RowKey.LinkName l -> Keys.linkName(l.mount(), l.inode(), l.parent(), l.name());
            case RowKey.Directory d -> Keys.directory(d.mount(), d.directory());
            case RowKey.Counter c -> Keys.usageCounter(c.mount(), c.group(), c.scope());
            case RowKey.CounterList l -> Keys.counterList(l.mount(), l.scope());
            case RowKey.Totals t -> Keys.totalsPage(t.mount(), t.page());
            case RowKey.Reservation r -> Keys.reservation(r.mount(), r.job());
            case RowKey.Usage u -> Keys.usage(u.mount(), u.scope());
            case RowKey.Grant g -> Keys.grant(g.mount(), g.scope());
            case RowKey.Xattr x -> Keys.xattr(x.mount(), x.inode(), x.name());
            case RowKey.Session s -> Keys.session(s.mount(), s.session());
            case RowKey.OpenFile o -> Keys.openFile(o.mount(), o.inode(), o.session());
            case RowKey.Locks l -> Keys.locks(l.mount(), l.inode());
            case RowKey.Openings o -> Keys.openings(o.mount(), o.inode());
            case RowKey.SessionFile f -> Keys.sessionFile(f.mount(), f.anchor(), f.session(), f.inode());
            case RowKey.Anchor a -> Keys.anchor(a.mount(), a.group());
            case RowKey.Journal j ->
                j.part() == 0 ? JournalKeys.settings(j.mount()) : new JournalKeys(j.mount(), 7).page(9);
            case RowKey.SourceRow s -> SourceRecord.key(s.mount(), s.number());
            case RowKey.PatchPart p -> Keys.patchPart(p.mount(), p.user(), p.part(), p.id());
            case RowKey.Overlay o -> Keys.overlay(o.mount(), o.version(), o.page());
            case RowKey.RetiredLabel r -> Keys.retiredLabel(r.mount(), r.hash());
            case RowKey.Mark m -> Keys.historyMark(m.mount(), m.writer());
            case RowKey.ClosedVersions c -> Keys.closedVersions(c.mount(), c.inode());
            case RowKey.JobLease j -> Keys.jobLease(j.mount(), j.job());
            case RowKey.IndexBuild b -> Keys.indexBuild(b.mount(), b.index());
            case RowKey.IndexEntry e -> Keys.indexEntry(e.mount(), e.index(), e.value(), e.inode());
            case RowKey.ColumnIndexRow r -> new ColumnIndexRows(r.mount(),
                    new MountRecord.Index(r.index(), "i", null, MountRecord.IndexState.READY)).directory(1L << 24);
            case RowKey.Table t -> switch (t.part()) {
                case TableKeys.DATA -> Bytes.concat(TableKeys.data(t.mount(), t.id()), new byte[]{0, 7});
                case TableKeys.SIZE -> TableKeys.size(t.mount(), t.id(), 9);
                case TableKeys.NAME -> TableKeys.name(t.mount(), "t");
                default -> TableKeys.part(t.mount(), t.part());
            };
            case ContentKey content -> content.encode();
            case RowKey.Reserved r -> Keys.kindPrefix(r.mount(), r.group(), r.kind());
        };
    }

    @Test
    void keysSayBackWhatTheyWereMadeFrom() {
        for (RowKey key : everyKey()) {
            assertEquals(key, RowKey.parse(encode(key)));
        }
    }

    @Test
    void theLayoutIsFixed() {
        assertEquals("fsm\\x00\\x01\\x01\\x03\\x02\\x01,Df", Bytes.show(Keys.dentry(3, 300L << 24, FileName.of("f"))));
        assertEquals("fsm\\x00\\x01\\x01\\x03\\x02\\x01,I\\x01\\x09", Bytes.show(Keys.inode(3, (300L << 24) + 9)));
        assertEquals("fsm\\x00\\x01\\x01\\x03\\x01\\x01S", Bytes.show(Keys.directory(3, 1L << 24)));
        assertEquals("fsm\\x00\\x01\\x00\\x00Mphotos",
                Bytes.show(Keys.registry(new byte[]{'p', 'h', 'o', 't', 'o', 's'})));
        for (RowKind kind : RowKind.values()) {
            assertEquals(kind, RowKind.ofLetter(kind.letter()));
        }
    }

    @Test
    void allRowsOfADirectoryLieTogetherAndItsEntriesInNameOrder() {
        byte[] prefix = Keys.groupPrefix(3, 300);
        List<byte[]> entries = new ArrayList<>();
        for (String name : List.of("A", "a", "a\u0001", "ab", "b", "\u00e9")) {
            entries.add(Keys.dentry(3, 300L << 24, FileName.of(name)));
        }
        for (int i = 1; i < entries.size(); i++) {
            assertTrue(Bytes.ORDER.compare(entries.get(i - 1), entries.get(i)) < 0);
        }
        entries.add(Keys.directory(3, 300L << 24));
        entries.add(Keys.inode(3, (300L << 24) + 70_000));
        for (byte[] key : entries) {
            assertTrue(Bytes.startsWith(key, prefix));
        }
        long[] groups = {1, 2, 255, 256, 65_535, 65_536, 1L << 38};
        for (int i = 1; i < groups.length; i++) {
            assertTrue(Bytes.ORDER.compare(Keys.groupPrefix(3, groups[i - 1]), Keys.groupPrefix(3, groups[i])) < 0);
        }
    }

    @Test
    void usersSayBackWhatTheyWereMadeFrom() {
        UserRecord user = new UserRecord(true, true, "SCRAM", 5,
                List.of(new UserRecord.Granted(3, 1L << 24, Privilege.READ),
                        new UserRecord.Granted(4, 9L << 24, Privilege.WRITE)),
                List.of(), null);
        assertEquals(user, UserRecord.decode(user.encode()));
        UserRecord bare = new UserRecord(true, false, "", 0, List.of(), List.of(), null);
        assertEquals(bare, UserRecord.decode(bare.encode()));
        assertEquals(1, bare.encode()[2], "an older program reads it");
        UserRecord role = new UserRecord(false, false, "", 0, List.of(), List.of("a", "b"), null);
        assertEquals(role, UserRecord.decode(role.encode()));
        UserRecord posix = new UserRecord(true, false, "", 0, List.of(), List.of(), new Identity(7, 8, Set.of(9), 0));
        for (UserRecord without : List.of(user, bare, role, posix)) {
            UserRecord with = without.withAccessKeys(List.of(new AccessKey("A", "b", 3), new AccessKey("C", "d", 4)));
            assertEquals(with, UserRecord.decode(with.encode()));
            assertEquals(without, UserRecord.decode(with.withAccessKeys(List.of()).encode()));
        }
    }

    private static InodeBody body(FileType type) {
        boolean directory = type == FileType.DIRECTORY;
        return new InodeBody(type, 07777, -1, 5, 1L << 50, type == FileType.BLOCK_DEVICE ? 99 : 0, -5,
                directory ? 0 : Long.MAX_VALUE, directory ? 0 : 7, 1_767_225_600_000_000_000L,
                type == FileType.SYMLINK ? new byte[]{'t', 0x7F} : null, type == FileType.FILE);
    }

    private static void assertBody(InodeBody expected, InodeBody actual) {
        assertArrayEquals(expected.target(), actual.target());
        assertEquals(expected.toString().replaceAll("target=.*", ""), actual.toString().replaceAll("target=.*", ""));
    }

    @Test
    void dentriesAndInodesOfEveryTypeSayBackWhatTheyWereMadeFrom() {
        for (FileType type : FileType.values()) {
            for (long inode : new long[]{(300L << 24) + 5, (4L << 24) + 16_777_215}) {
                var dentry = (DentryRecord.Embedded) DentryRecord
                        .decode(new DentryRecord.Embedded(inode, body(type)).encode(300L << 24), 300L << 24);
                assertEquals(inode, dentry.inode());
                assertBody(body(type), dentry.body());
            }
            var whole = (InodeRecord.Whole) InodeRecord
                    .decode(new InodeRecord.Whole(body(type), 65_000, 9L << 24).encode());
            assertEquals(65_000, whole.links());
            assertEquals(9L << 24, whole.home());
            assertBody(body(type), whole.body());
        }
        DentryRecord remote = new DentryRecord.Remote(77, FileType.FIFO);
        assertEquals(remote, DentryRecord.decode(remote.encode(1L << 24), 1L << 24));
        InodeRecord located = new InodeRecord.Located(5L << 24, NAME);
        assertEquals(located, InodeRecord.decode(located.encode()));
    }

    @Test
    void smallRecordsSayBackWhatTheyWereMadeFrom() {
        DirectoryState state = new DirectoryState(1, 2, -3, 4, 5L << 24, 6, 7);
        assertEquals(state, DirectoryState.decode(state.encode()));
        assertEquals(new Usage(-1, 2), Usage.decode(new Usage(-1, 2).encode()));
        assertEquals(new FenceRecord(1L << 40), FenceRecord.decode(new FenceRecord(1L << 40).encode()));
        assertEquals(new RegistryRecord(9), RegistryRecord.decode(new RegistryRecord(9).encode()));
        MountRecord mount = new MountRecord(Mount.State.RETIRED, 1, 123, 456, 7, true);
        assertEquals(mount, MountRecord.decode(mount.encode()));
        MountRecord opted = mount.withOptions(Set.of(MountOption.POSIX_DEFAULTS));
        assertEquals(opted, MountRecord.decode(opted.encode()));
        QuotaRecord quota = new QuotaRecord(Long.MAX_VALUE, 0, true);
        assertEquals(quota, QuotaRecord.decode(quota.encode()));
        SnapshotRecord snapshot = new SnapshotRecord("na\u00efve", 99);
        assertEquals(snapshot, SnapshotRecord.decode(snapshot.encode()));
        RequestRecord request = RequestRecord.decode(new RequestRecord(new byte[16], new byte[]{1, 2}).encode());
        assertArrayEquals(new byte[]{1, 2}, request.results());
        LinkNameRecord.verify(LinkNameRecord.encode());
        IndexRecord.verifyEntry(IndexRecord.entry());
        assertEquals(new IndexRecord(9), IndexRecord.decode(new IndexRecord(9).encode()));
        MountRecord owned = mount.withOwners(true);
        assertEquals(owned, MountRecord.decode(owned.encode()));
        assertEquals(129, owned.encode()[2] & 0xFF, "programs that do not know quotas of owners must not change files");
        MountRecord indexed = mount.withIndexes(INDEXES);
        assertEquals(indexed, MountRecord.decode(indexed.encode()));
        assertEquals(128, indexed.encode()[2] & 0xFF, "programs that do not know indexes must not change attributes");
        assertArrayEquals(mount.encode(), indexed.withIndexes(List.of()).encode());
    }

    @Test
    void anIndexIsInTheOrderOfValuesThenInodes() throws Exception {
        Replay.run(getClass(), "anIndexIsInTheOrderOfValuesThenInodes", entropy -> {
            for (int i = 0; i < 5_000; i++) {
                byte[] a = value(entropy);
                byte[] b = value(entropy);
                long inode = 1 + entropy.nextInt(1_000);
                int expected = Arrays.compareUnsigned(a, b);
                assertEquals(Integer.signum(expected == 0 ? -1 : expected), Integer.signum(Bytes.ORDER
                        .compare(Keys.indexEntry(1, 2, a, inode), Keys.indexEntry(1, 2, b, expected == 0
                                ? inode + 255
                                : 1))));
                assertEquals(Arrays.compareUnsigned(a, b) >= 0,
                        Bytes.ORDER.compare(Keys.indexEntry(1, 2, a, inode), Keys.indexedValues(1, 2, b)) >= 0);
            }
        });
    }

    private static byte[] value(SeededEntropy entropy) {
        byte[] value = new byte[entropy.nextInt(4)];
        for (int i = 0; i < value.length; i++) {
            value[i] = new byte[]{0, 1, 2, -1}[entropy.nextInt(4)];
        }
        return value;
    }

    private static final List<MountRecord.Index> INDEXES = List.of(
            new MountRecord.Index(1, "na\u00efve", XattrName.of("user.label"), MountRecord.IndexState.READY),
            new MountRecord.Index(300, "b", XattrName.of("b"), MountRecord.IndexState.DROPPED));

    private record Sample(byte[] bytes, Function<byte[], Object> decoder) {}

    private static List<Sample> samples() {
        List<Sample> out = new ArrayList<>();
        out.add(new Sample(new DentryRecord.Embedded(1L << 24, body(FileType.SYMLINK)).encode(1L << 24),
                b -> DentryRecord.decode(b, 1L << 24)));
        out.add(new Sample(new DentryRecord.Remote(99, FileType.FILE).encode(1L << 24),
                b -> DentryRecord.decode(b, 1L << 24)));
        out.add(new Sample(new InodeRecord.Whole(body(FileType.FILE), 2, 1L << 24).encode(), InodeRecord::decode));
        out.add(new Sample(new InodeRecord.Located(1L << 24, NAME).encode(), InodeRecord::decode));
        out.add(new Sample(new DirectoryState(1, 2, 3, 4, 5, 6, 7).encode(), DirectoryState::decode));
        out.add(new Sample(new Usage(1, 2).encode(), Usage::decode));
        out.add(new Sample(new FenceRecord(5).encode(), FenceRecord::decode));
        out.add(new Sample(new RegistryRecord(5).encode(), RegistryRecord::decode));
        out.add(new Sample(new MountRecord(Mount.State.ACTIVE, 1, 2, 3, 4, false).withRetiredIndexes(300).encode(),
                MountRecord::decode));
        out.add(new Sample(new MountRecord(Mount.State.ACTIVE, 1, 2, 3, 4, false).encode(), MountRecord::decode));
        out.add(new Sample(new MountRecord(Mount.State.ACTIVE, 1, 2, 3, 4, true).encode(), MountRecord::decode));
        out.add(new Sample(
                new MountRecord(Mount.State.ACTIVE, 1, 2, 3, 4, true, true, INDEXES,
                        List.of(new SubtreeAuthority(Namespace.ROOT_INODE, "a", 5, "b")), false, MountStorage.NONE, 0,
                        Set.of(MountOption.values()))
                        .encode(),
                MountRecord::decode));
        out.add(new Sample(new MountRecord(Mount.State.ACTIVE, 1, 2, 3, 4, true)
                .withStorage(new MountStorage("/b", List.of("s3://p"), "http://e", "r")).encode(),
                MountRecord::decode));
        out.add(new Sample(ContentRecord.of(Content.ofLocation(1, "s3://b/k").withPin("v", "e")).encode(),
                ContentRecord::decode));
        out.add(new Sample(ExtentRecord.encode(new Extent(1, 2, new BlobId(3, 4), 5, 7)), ExtentRecord::decode));
        out.add(new Sample(new IndexRecord(5).encode(), IndexRecord::decode));
        out.add(new Sample(new SessionRecord("gateway", 5, 7).encode(), SessionRecord::decode));
        out.add(new Sample(LocksRecord.encode(List.of(FileLock.posix(9, 5, -7, FileLock.Type.WRITE, 3,
                FileLock.TO_THE_END), FileLock.flock(9, 5, 7, FileLock.Type.READ))), b -> LocksRecord.decode(b, 9)));
        out.add(new Sample(new OpenFileRecord(5, 3).encode(), OpenFileRecord::decode));
        out.add(new Sample(new QuotaRecord(1, 2, false).encode(), QuotaRecord::decode));
        out.add(new Sample(new SnapshotRecord("s", 1).encode(), SnapshotRecord::decode));
        out.add(new Sample(new RequestRecord(new byte[16], new byte[3]).encode(), RequestRecord::decode));
        return out;
    }

    @Test
    void damagedValuesAreNamedAndNeverMoreThanRefused() throws Exception {
        Replay.run(getClass(), "damagedValuesAreNamedAndNeverMoreThanRefused", entropy -> {
            for (Sample sample : samples()) {
                for (int length = 0; length < sample.bytes.length; length++) {
                    byte[] cut = Arrays.copyOf(sample.bytes, length);
                    FailureCode code = assertThrows(NokvException.class, () -> sample.decoder.apply(cut)).code();
                    assertEquals(FailureCode.CORRUPTION, code);
                }
                assertThrows(NokvException.class, () -> sample.decoder.apply(Bytes.successor(sample.bytes)));
                for (int i = 0; i < 2_000; i++) {
                    byte[] bent = sample.bytes.clone();
                    bent[entropy.nextInt(bent.length)] ^= (byte) (1 << entropy.nextInt(8));
                    try {
                        sample.decoder.apply(bent);
                    } catch (NokvException | NamespaceException e) {
                        assertTrue(e.getMessage() != null);
                    }
                }
            }
        });
    }

    @Test
    @Tag(Tier.INTEGRATION)
    void randomBytesAreNoKeys() throws Exception {
        Replay.run(getClass(), "randomBytesAreNoKeys", entropy -> {
            for (RowKey key : everyKey()) {
                byte[] good = encode(key);
                for (int i = 0; i < Tier.size(300, 2_000); i++) {
                    byte[] bent = Arrays.copyOf(good, 1 + entropy.nextInt(good.length));
                    bent[entropy.nextInt(bent.length)] = (byte) entropy.nextLong();
                    parseOrRefuse(bent, entropy);
                }
            }
            assertEquals(FailureCode.UNSUPPORTED_VERSION, assertThrows(NokvException.class,
                    () -> RowKey.parse(new byte[]{'f', 's', 'm', 0, 2, 0, 0, 'M'})).code());
        });
    }

    private static void parseOrRefuse(byte[] key, SeededEntropy entropy) {
        try {
            assertTrue(RowKey.parse(key).mount() != Long.MIN_VALUE + entropy.nextInt(1));
        } catch (NokvException e) {
            assertTrue(e.code() == FailureCode.CORRUPTION || e.code() == FailureCode.UNSUPPORTED_VERSION);
        }
    }

    @Test
    void aNewerVersionMayAddFieldsUnlessItSaysThatItMustNotBeRead() {
        byte[] value = new FenceRecord(5).encode();
        byte[] newer = Arrays.copyOf(value, value.length + 3);
        newer[2] = 2;
        assertEquals(new FenceRecord(5), FenceRecord.decode(newer));
        newer[2] = (byte) 128;
        assertEquals(FailureCode.UNSUPPORTED_VERSION,
                assertThrows(NokvException.class, () -> FenceRecord.decode(newer)).code());
        assertEquals(FailureCode.CORRUPTION,
                assertThrows(NokvException.class, () -> RegistryRecord.decode(value)).code(), "another kind");
    }

    /** Names of files are for those who may list the directory. */
    @Test
    void keysAreDescribedWithoutNames() {
        long directory = 5L << 24;
        assertEquals("an entry of directory 83886080",
                RowKey.describe(Keys.dentry(1, directory, FileName.of("secret"))));
        assertEquals("directory 83886080", RowKey.describe(Keys.directory(1, directory)));
        assertEquals("inode 83886081", RowKey.describe(Keys.inode(1, directory + 1)));
        assertEquals("a row", RowKey.describe(new byte[]{1, 2, 3}));
    }
}
