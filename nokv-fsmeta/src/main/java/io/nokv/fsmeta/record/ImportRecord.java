package io.nokv.fsmeta.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.Sources;
import java.util.ArrayList;
import java.util.List;

/**
 * The row of a recorded source. Its key has the source's number, and one more row has the last number of the mount.
 *
 * @param host the machine that scanned a file tree last; empty for other sources
 * @param top the identity of the top directory in the source
 * @param takesOver whether the source replaces the entries of the sources above its directory, until its first scan has finished
 * @param exclusions those of the latest scan of the whole source
 * @param alias a second address of a file tree, with or without its symlinks; empty if there is none
 * @param instance the endpoint of a bucket, or the boot id of the kernel that has a local file system; empty if unknown
 * @param isPruned whether the latest scan deletes the entries that the source lacks; false in the rows of release 0.9.0
 */
public record ImportRecord(Import source, String host, Sources.Identity top, boolean takesOver,
        ScanExclusions exclusions, String alias, String instance, boolean isPruned) {
    private static final List<Import.Kind> KINDS = List.of(Import.Kind.IMPORT, Import.Kind.LOAD, Import.Kind.FOLLOWER);
    private static final List<SourceHealth.AccessTimes> ACCESS_TIMES = List.of(SourceHealth.AccessTimes.UNKNOWN,
            SourceHealth.AccessTimes.MAINTAINED, SourceHealth.AccessTimes.NOT_MAINTAINED);

    /** The version that appends the rejected keys and the noncurrent bytes. Earlier releases ignore them. */
    private static final int WITH_OMITTED = 2;
    /** The version that also appends the exclusions. */
    private static final int WITH_EXCLUSIONS = 3;
    /** The version that also appends the alias, the instance and {@link #isPruned}. */
    private static final int WITH_ORIGIN = 4;

    public static byte[] prefix(long mount) {
        return SourceRecord.start(mount, SourceRecord.IMPORT).toBytes();
    }

    public static byte[] key(long mount, long number) {
        return SourceRecord.start(mount, SourceRecord.IMPORT).orderedUnsigned(number).toBytes();
    }

    public static byte[] lastNumberKey(long mount) {
        return SourceRecord.start(mount, SourceRecord.LAST_IMPORT).orderedUnsigned(0).toBytes();
    }

    public byte[] encode() {
        Import.Coverage coverage = source.coverage();
        ByteWriter out = ValueHeader.write(RowKind.SOURCE, WITH_ORIGIN)
                .varint(source.number()).varint(source.directory())
                .bytes(source.address().getBytes(UTF_8)).u8(KINDS.indexOf(source.kind()))
                .varint(source.startedAtMillis())
                .varint(coverage.startedAtMillis()).signedVarint(coverage.entries())
                .signedVarint(coverage.staleEntries())
                .varint(coverage.unreadDirectories()).varint(coverage.unreadPaths().size());
        coverage.unreadPaths().forEach(path -> out.bytes(path.getBytes(UTF_8)));
        out.signedVarint(coverage.capacityBytes()).signedVarint(coverage.freeBytes())
                .u8(ACCESS_TIMES.indexOf(coverage.accessTimes())).bytes(host.getBytes(UTF_8))
                .u64(top.inode()).u64(top.birthNs()).u8(takesOver ? 1 : 0);
        out.signedVarint(coverage.rejectedKeys()).signedVarint(coverage.noncurrentBytes());
        out.u8(exclusions.oneFileSystem() ? 1 : 0).varint(exclusions.rules().size());
        exclusions.rules()
                .forEach(rule -> out.bytes(rule.path().getBytes(UTF_8)).bytes(rule.pattern().getBytes(UTF_8)));
        return out.bytes(alias.getBytes(UTF_8)).bytes(instance.getBytes(UTF_8)).u8(isPruned ? 1 : 0).toBytes();
    }

    public static ImportRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.SOURCE, WITH_ORIGIN);
        ImportRecord row = new ImportRecord(
                new Import(in.varint(), in.varint(), new String(in.bytes(), UTF_8),
                        KINDS.get(in.varint(KINDS.size() - 1)), in.varint(),
                        new Import.Coverage(in.varint(), in.signedVarint(), in.signedVarint(), in.varint(),
                                readPaths(in),
                                in.signedVarint(), in.signedVarint(),
                                ACCESS_TIMES.get(in.varint(ACCESS_TIMES.size() - 1)))),
                new String(in.bytes(), UTF_8), new Sources.Identity(in.u64(), in.u64()), in.u8() != 0,
                ScanExclusions.NONE, "", "", false);
        if (version >= WITH_OMITTED) {
            row = row.withCoverage(row.source.coverage().withOmitted(in.signedVarint(), in.signedVarint()));
        }
        ScanExclusions exclusions = version >= WITH_EXCLUSIONS ? readExclusions(in) : ScanExclusions.NONE;
        boolean hasOrigin = version >= WITH_ORIGIN;
        row = new ImportRecord(row.source, row.host, row.top, row.takesOver, exclusions,
                hasOrigin ? new String(in.bytes(), UTF_8) : "", hasOrigin ? new String(in.bytes(), UTF_8) : "",
                hasOrigin && in.u8() != 0);
        ValueHeader.end(in, version, WITH_ORIGIN);
        return row;
    }

    public ImportRecord withCoverage(Import.Coverage coverage) {
        return new ImportRecord(source.withCoverage(coverage), host, top, takesOver, exclusions, alias, instance,
                isPruned);
    }

    /** Returns the row after a finished scan of the whole source. */
    public ImportRecord finished(Import.Coverage coverage) {
        return new ImportRecord(source.withCoverage(coverage.withStart(source.startedAtMillis())), host, top, false,
                exclusions, alias, instance, isPruned);
    }

    /** Returns the row after a scan of a subdirectory that does not delete. */
    public ImportRecord accumulated() {
        return new ImportRecord(source, host, top, takesOver, exclusions, alias, instance, false);
    }

    /** Returns the address and the alias. */
    public List<String> addresses() {
        return alias.isEmpty() ? List.of(source.address()) : List.of(source.address(), alias);
    }

    private static ScanExclusions readExclusions(ByteReader in) {
        boolean oneFileSystem = in.u8() != 0;
        List<ScanExclusions.Rule> rules = new ArrayList<>();
        for (int left = in.varint(ScanExclusions.MAX_BYTES); left > 0; left--) {
            rules.add(new ScanExclusions.Rule(new String(in.bytes(), UTF_8), new String(in.bytes(), UTF_8)));
        }
        return new ScanExclusions(rules, oneFileSystem);
    }

    private static List<String> readPaths(ByteReader in) {
        List<String> paths = new ArrayList<>();
        for (int left = in.varint(Import.Coverage.MAX_PATHS); left > 0; left--) {
            paths.add(new String(in.bytes(), UTF_8));
        }
        return paths;
    }
}
