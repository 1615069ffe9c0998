package io.nokv.fsmeta.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.SourceScans;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The row of a directory that follows a source. Mutable, and not thread-safe. The fields are those of {@link Source}.
 *
 * <p>Two more rows of the same kind are markers. One exists for each valid token, so that the changes of a follower can check a row that its reports do
 * not touch. The other is rewritten by each new source, so that two overlapping ones cannot be created at once.
 *
 * <p>The remaining markers form the identity map. Their keys have the inode number in the source, a hash of the birth time, and the entry's inode.
 * {@link ImportRecord} and {@link KeptRecord} describe the further rows of this kind.
 */
public final class SourceRecord {
    /** Distinguishes a follower's token from the era of a subtree authority, which is a version. */
    public static final long TOKEN_FLAG = 1L << 62;

    /** The version of a value that ends with the health. It belongs to data format 5. */
    private static final int WITH_HEALTH = 2;
    /** The version of a value in which the scans follow the health. It belongs to data format 6. */
    private static final int WITH_SCANS = 3;

    private static final int SOURCE = 0;
    private static final int TOKEN = 1;
    private static final int CREATION = 2;
    private static final int IDENTITY = 3;
    static final int IMPORT = 4;
    static final int LAST_IMPORT = 5;
    static final int KEPT = 6;

    public String address = "";
    public String events = "";
    public String follower = "";
    public String problem = "";
    public String memo = "";
    public long token;
    public long reports;
    public long reportedAtMillis;
    /** 0 once the lease is released. */
    public long leaseMillis;
    public long caughtUpAtMillis;
    public long comparedAtMillis;
    public Source.Requests requests = new Source.Requests(0, 0, 0);
    public SourceHealth health = SourceHealth.UNKNOWN;
    public @Nullable SourceScans scans;

    static ByteWriter start(long mount, int part) {
        return Keys.start(mount, Keys.MOUNT_GROUP, RowKind.SOURCE).u8(part);
    }

    public static byte[] prefix(long mount) {
        return start(mount, SOURCE).toBytes();
    }

    public static byte[] key(long mount, long directory) {
        return start(mount, SOURCE).orderedUnsigned(directory).toBytes();
    }

    public static byte[] tokenKey(long mount, long token) {
        return start(mount, TOKEN).orderedUnsigned(token).toBytes();
    }

    public static byte[] creationKey(long mount) {
        return start(mount, CREATION).orderedUnsigned(0).toBytes();
    }

    public static byte[] identityPrefix(long mount, long sourceInode) {
        return start(mount, IDENTITY).u64(sourceInode).toBytes();
    }

    /** Returns the key that maps an identity to an inode, or null if the facts are not mapped. */
    public static byte @Nullable [] identityKey(long mount, long inode, SourceFacts facts) {
        return facts.isMapped() && facts.inode() != 0
                ? start(mount, IDENTITY).u64(facts.inode()).u32(Long.hashCode(facts.birthNs())).orderedUnsigned(inode)
                        .toBytes()
                : null;
    }

    /** Returns the inode in a key that starts with an {@link #identityPrefix}, or 0 if the key has another birth time. */
    public static long mappedInode(byte[] key, int prefixBytes, long birthNs) {
        ByteReader in = new ByteReader(key, prefixBytes, key.length - prefixBytes);
        int hash = in.u32();
        return hash == 0 || birthNs == 0 || hash == Long.hashCode(birthNs) ? in.orderedUnsigned() : 0;
    }

    static RowKey.SourceRow parseKey(long mount, ByteReader in) {
        int part = in.u8();
        if (part == IDENTITY) {
            in.raw(Long.BYTES + Integer.BYTES);
        } else if (part == KEPT) {
            KeptRecord.skipToInode(in);
        }
        return new RowKey.SourceRow(mount, part, in.orderedUnsigned());
    }

    /** Throws CORRUPTION unless {@code value} fits its key. */
    public static void verify(RowKey.SourceRow key, byte[] value) {
        switch (key.part()) {
            case SOURCE -> decode(value);
            case IMPORT -> ImportRecord.decode(value);
            case LAST_IMPORT -> NumberRecord.decode(value, RowKind.SOURCE);
            case KEPT -> KeptRecord.decode(value);
            default -> MarkerRecord.verify(value, RowKind.SOURCE);
        }
    }

    public boolean isActive(long nowMillis) {
        return leaseMillis > 0 && nowMillis < reportedAtMillis + leaseMillis;
    }

    /** Returns the source without its lease. */
    public Source source(long directory, long nowMillis) {
        return new Source(directory, address, events, follower, isActive(nowMillis), caughtUpAtMillis,
                comparedAtMillis, problem, requests, Source.Lease.NONE, health,
                scans == null ? null : scans.withoutPaths());
    }

    public byte[] encode() {
        boolean hasHealth = scans != null || !health.equals(SourceHealth.UNKNOWN);
        ByteWriter out = ValueHeader.write(RowKind.SOURCE,
                scans != null ? WITH_SCANS : hasHealth ? WITH_HEALTH : ValueHeader.VERSION);
        for (String text : new String[]{address, events, follower, problem, memo}) {
            out.bytes(text.getBytes(UTF_8));
        }
        out.varint(token).varint(reports).varint(reportedAtMillis).varint(leaseMillis).varint(caughtUpAtMillis)
                .varint(comparedAtMillis).varint(requests.last()).varint(requests.lastComplete())
                .varint(requests.served());
        if (hasHealth) {
            writeHealth(out);
        }
        if (scans != null) {
            writeScans(scans, out);
        }
        return out.toBytes();
    }

    private static void writeScans(SourceScans scans, ByteWriter out) {
        out.varint(scans.subtrees().size());
        for (SourceScans.Subtree each : scans.subtrees()) {
            out.varint(each.request()).bytes(each.path().getBytes(ISO_8859_1)).u8(each.isComplete() ? 1 : 0)
                    .u8(each.isAnswered() ? 1 : 0);
        }
        SourceScans.Progress progress = scans.progress();
        out.varint(scans.lastWhole()).varint(scans.lastWholeComplete()).varint(progress.startedAtMillis())
                .varint(progress.entries()).varint(progress.queued()).bytes(progress.checkpoint().getBytes(ISO_8859_1));
    }

    private static SourceScans readScans(ByteReader in) {
        List<SourceScans.Subtree> subtrees = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            subtrees.add(new SourceScans.Subtree(in.varint(), new String(in.bytes(), ISO_8859_1), in.u8() != 0,
                    in.u8() != 0));
        }
        return new SourceScans(in.varint(), in.varint(), subtrees,
                new SourceScans.Progress(in.varint(), in.varint(), in.varint(), new String(in.bytes(), ISO_8859_1)));
    }

    private void writeHealth(ByteWriter out) {
        out.varint(health.lastEventAtMillis()).varint(health.rejectedEvents() + 1).varint(health.repairedEntries() + 1)
                .u8(switch (health.accessTimes()) {
                    case UNKNOWN -> 0;
                    case MAINTAINED -> 1;
                    case NOT_MAINTAINED -> 2;
                }).varint(health.answers().applied()).varint(health.answers().compared())
                .varint(health.answers().failed()).varint(health.problems().size());
        for (SourceHealth.Problem open : health.problems()) {
            out.bytes(open.path().getBytes(UTF_8)).bytes(open.message().getBytes(UTF_8)).varint(open.sinceMillis())
                    .u8(open.failsWaits() ? 1 : 0);
        }
    }

    private static SourceHealth readHealth(ByteReader in) {
        long lastEvent = in.varint();
        long rejected = in.varint() - 1;
        long repaired = in.varint() - 1;
        SourceHealth.AccessTimes accessTimes = switch (in.u8()) {
            case 1 -> SourceHealth.AccessTimes.MAINTAINED;
            case 2 -> SourceHealth.AccessTimes.NOT_MAINTAINED;
            default -> SourceHealth.AccessTimes.UNKNOWN;
        };
        SourceHealth.Answers answers = new SourceHealth.Answers(in.varint(), in.varint(), in.varint());
        List<SourceHealth.Problem> problems = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            problems.add(new SourceHealth.Problem(new String(in.bytes(), UTF_8), new String(in.bytes(), UTF_8),
                    in.varint(), in.u8() != 0));
        }
        return new SourceHealth(lastEvent, rejected, repaired, accessTimes, problems, answers);
    }

    public static SourceRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.SOURCE, WITH_SCANS);
        SourceRecord row = new SourceRecord();
        row.address = new String(in.bytes(), UTF_8);
        row.events = new String(in.bytes(), UTF_8);
        row.follower = new String(in.bytes(), UTF_8);
        row.problem = new String(in.bytes(), UTF_8);
        row.memo = new String(in.bytes(), UTF_8);
        row.token = in.varint();
        row.reports = in.varint();
        row.reportedAtMillis = in.varint();
        row.leaseMillis = in.varint();
        row.caughtUpAtMillis = in.varint();
        row.comparedAtMillis = in.varint();
        row.requests = new Source.Requests(in.varint(), in.varint(), in.varint());
        row.health = version >= WITH_HEALTH ? readHealth(in) : SourceHealth.UNKNOWN;
        row.scans = version >= WITH_SCANS ? readScans(in) : null;
        ValueHeader.end(in, version, WITH_SCANS);
        return row;
    }
}
