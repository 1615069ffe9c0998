package io.nokv.fsmeta.exec.mount;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.SourceScans;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.SourceRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The rows of the directories that follow a source. Thread-safe. */
public record SourceTable(TxnRunner runner, Attempts attempts, Mounts mounts, Clock clock, ViewTable.Gate reading,
        ViewTable.Gate changing) {
    /** A report without news is stored at most this often, so that a follower can ask for requests much more often. */
    private static final long RENEW_MILLIS = 1_000;

    public List<Source> list(String mount, long version) {
        return reading.pass(() -> {
            NamespaceReads reads = mounts.reads(version == 0 ? runner.latest() : runner.viewAt(version), mount);
            long now = clock.wallMillis();
            return rows(reads).entrySet().stream().filter(row -> isInTree(reads, row.getKey()))
                    .map(row -> row.getValue().source(row.getKey(), now)).toList();
        });
    }

    public List<List<Sources.Match>> find(String mount, long directory, List<Sources.Identity> identities) {
        if (identities.size() > Namespace.MAX_PAGE) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a search can have at most " + Namespace.MAX_PAGE + " identities, not " + identities.size());
        }
        return reading.pass(() -> {
            NamespaceReads reads = mounts.reads(runner.latest(), mount);
            requireInTree(reads, directory);
            return new IdentitySearch(reads, directory).find(identities);
        });
    }

    /** Returns all rows by directory, including those of removed directories. */
    public static Map<Long, SourceRecord> rows(NamespaceReads reads) {
        Map<Long, SourceRecord> rows = new TreeMap<>();
        PrefixScan.forEach(reads.view, SourceRecord.prefix(reads.mount),
                (key, value) -> rows.put(((RowKey.SourceRow) RowKey.parse(key)).number(),
                        NamespaceReads.decoded(key, value, SourceRecord::decode)));
        return rows;
    }

    /** Throws NOT_FOUND unless the directory exists outside the trash. */
    public static void requireInTree(NamespaceReads reads, long directory) {
        if (directory <= 0 || !isInTree(reads, directory)) {
            throw new NamespaceException(Reason.NOT_FOUND,
                    "directory " + directory + " does not exist in mount " + reads.mountName);
        }
    }

    private static boolean isInTree(NamespaceReads reads, long directory) {
        return reads.directory(directory) != null && reads.ancestors().rootOf(directory) == Namespace.ROOT_INODE;
    }

    public Source change(String mount, long directory, SourceChange change) {
        return changing.pass(
                () -> attempts.runContended(txn -> change(txn, mounts.reads(txn, mount), directory, change)).value());
    }

    private Source change(Txn txn, NamespaceReads reads, long given, SourceChange change) {
        mounts.admit(txn, reads.mount, reads.mountName);
        requireInTree(reads, given);
        long directory = change instanceof SourceChange.Request
                ? reads.ancestors().nearestOrRoot(given, at -> txn.get(SourceRecord.key(reads.mount, at)) != null)
                : given;
        byte[] key = SourceRecord.key(reads.mount, directory);
        byte[] stored = txn.get(key);
        if (stored == null && !(change instanceof SourceChange.Claim)) {
            throw new NamespaceException(Reason.NOT_FOUND,
                    "the directory follows no source; start one with nokv import --follow");
        }
        SourceRecord row = stored == null
                ? new SourceRecord()
                : NamespaceReads.decoded(key, stored, SourceRecord::decode);
        long now = clock.wallMillis();
        if (row.scans == null) {
            row.scans = SourceScans.of(row.requests);
        }
        boolean holdsLease = false;
        switch (change) {
            case SourceChange.Claim claim -> {
                validate(claim);
                if (stored == null) {
                    makeRoom(txn, reads, directory);
                    row.address = claim.address();
                }
                holdsLease = claim(txn, reads.mount, row, claim, now);
            }
            case SourceChange.Report report -> {
                report(row, report, now);
                holdsLease = true;
            }
            case SourceChange.Request request -> {
                long number = row.requests.last() + 1;
                String path = SourceHealth.relativePath(reads.pathOf(directory), reads.pathOf(given));
                row.scans = ScanQueue.request(row.scans, number, new String(NameEscapes.unescape(path), ISO_8859_1),
                        request.isComplete());
                row.requests = new Source.Requests(number, request.isComplete() ? number : row.requests.lastComplete(),
                        row.requests.served());
            }
            case SourceChange.Drop _ -> {
                delete(txn, reads.mount, directory, row);
                RecordedPaths.delete(txn, reads.mount, OwnedKind.SOURCE, directory, "");
                return row.source(directory, now);
            }
        }
        byte[] updated = row.encode();
        if (!Arrays.equals(updated, stored)) {
            txn.put(key, updated);
        }
        Source source = row.source(directory, now);
        return holdsLease
                ? source.withLease(new Source.Lease(row.token, row.reports, row.memo)).withScans(row.scans)
                : source;
    }

    private static void validate(SourceChange.Claim claim) {
        requireLength("address", claim.address(), 1, Source.MAX_TEXT_BYTES);
        requireLength("kind of events", claim.events(), 1, Source.MAX_NAME_BYTES);
        requireLength("follower's name", claim.follower(), 1, Source.MAX_NAME_BYTES);
        if (claim.leaseMillis() < Source.MIN_LEASE_MILLIS || claim.leaseMillis() > Source.MAX_LEASE_MILLIS) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the lease of a source must be between "
                    + Source.MIN_LEASE_MILLIS + " and " + Source.MAX_LEASE_MILLIS + " ms, not " + claim.leaseMillis());
        }
    }

    private static void requireLength(String what, String text, int min, int max) {
        int length = text.getBytes(UTF_8).length;
        if (length < min || length > max) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the " + what + " of a source must be " + min + " to " + max + " bytes long, not " + length);
        }
    }

    /** Checks that a new source overlaps no other one, and deletes the rows of directories that are gone. */
    private void makeRoom(Txn txn, NamespaceReads reads, long directory) {
        RecordedPaths paths = new RecordedPaths(reads, OwnedKind.SOURCE);
        int others = 0;
        long[] above = reads.ancestors().path(directory);
        for (Map.Entry<Long, SourceRecord> other : rows(reads).entrySet()) {
            long[] path = reads.directory(other.getKey()) == null ? null : reads.ancestors().path(other.getKey());
            if (path == null || path[path.length - 1] != Namespace.ROOT_INODE) {
                delete(txn, reads.mount, other.getKey(), other.getValue());
                paths.end(txn, other.getKey(), other.getValue().address);
            } else if (contains(above, other.getKey()) || contains(path, directory)) {
                throw new NamespaceException(Reason.ALREADY_EXISTS,
                        "a directory above or below this one follows a source already; see the table sources");
            } else if (++others >= Source.MAX_PER_MOUNT) {
                throw new NamespaceException(Reason.TOO_LARGE,
                        "a mount can have at most " + Source.MAX_PER_MOUNT + " sources");
            }
        }
        paths.prune(txn, directory);
        paths.attach(txn, directory, "");
        txn.addsData();
        txn.put(SourceRecord.creationKey(reads.mount), MarkerRecord.encode(RowKind.SOURCE));
    }

    /** Throws FENCED if another followed directory has been moved below that of the follower with this token. The follower would delete it. */
    public static void requireNoneNested(NamespaceReads reads, long token) {
        Map<Long, SourceRecord> rows = rows(reads);
        long own = rows.entrySet().stream().filter(row -> row.getValue().token == token).map(Map.Entry::getKey)
                .findFirst().orElse(0L);
        for (long other : rows.keySet()) {
            if (other != own && isInTree(reads, other) && isBelow(reads, other, own)) {
                throw new NamespaceException(Reason.FENCED, "the follower cannot change its directory, because "
                        + NameEscapes.escape(reads.pathOf(other))
                        + " follows another source; move that directory out, or call drop_source for it");
            }
        }
    }

    private static boolean contains(long[] path, long directory) {
        return Arrays.stream(path).anyMatch(at -> at == directory);
    }

    private static boolean isBelow(NamespaceReads reads, long directory, long ancestor) {
        return reads.ancestors().nearestOrRoot(directory, at -> at == ancestor) == ancestor;
    }

    /** Deletes the source of a directory if that directory was removed. */
    public static void deleteDetached(Txn txn, NamespaceReads reads, long directory) {
        SourceRecord row = rows(reads).get(directory);
        if (row != null && !isInTree(reads, directory)) {
            delete(txn, reads.mount, directory, row);
        }
    }

    private static void delete(Txn txn, long mount, long directory, SourceRecord row) {
        txn.delete(SourceRecord.key(mount, directory));
        txn.delete(SourceRecord.tokenKey(mount, row.token));
    }

    /** Returns false if another follower holds the lease. */
    private static boolean claim(Txn txn, long mount, SourceRecord row, SourceChange.Claim claim, long now) {
        if (!row.address.equals(claim.address())) {
            throw new NamespaceException(Reason.ALREADY_EXISTS, "the directory follows " + row.address
                    + "; to change its source, first call the SQL function drop_source");
        }
        if (row.isActive(now) && !row.follower.equals(claim.follower())) {
            return false;
        }
        // Claims of different directories may read the same version, but conflict on the token's row.
        long token = txn.version() | SourceRecord.TOKEN_FLAG;
        while (txn.get(SourceRecord.tokenKey(mount, token)) != null) {
            token++;
        }
        if (row.token != 0) {
            txn.delete(SourceRecord.tokenKey(mount, row.token));
        }
        txn.put(SourceRecord.tokenKey(mount, token), MarkerRecord.encode(RowKind.SOURCE));
        row.token = token;
        row.events = claim.events();
        row.follower = claim.follower();
        row.leaseMillis = claim.leaseMillis();
        row.reportedAtMillis = now;
        row.problem = "";
        row.health = row.health.with(List.of(), SourceHealth.Answers.NONE);
        SourceScans scans = Objects.requireNonNull(row.scans);
        row.scans = ScanQueue.report(scans, row.requests.served(), List.of(), scans.progress());
        return true;
    }

    private static void report(SourceRecord row, SourceChange.Report report, long now) {
        SourceHealth health = report.health();
        requireLength("problem", report.problem(), 0, Source.MAX_TEXT_BYTES);
        requireLength("memo", report.memo(), 0, Source.MAX_MEMO_BYTES);
        if (report.token() != row.token || row.leaseMillis == 0) {
            throw new NamespaceException(Reason.FENCED, "the source has been claimed by " + row.follower);
        }
        validate(health);
        // After a restore, the follower may answer requests that the row does not have yet.
        long last = row.requests.last();
        SourceHealth.Answers answers = new SourceHealth.Answers(Math.clamp(health.answers().applied(), 0, last),
                Math.clamp(health.answers().compared(), 0, last), Math.clamp(health.answers().failed(), 0, last));
        long served = Math.clamp(report.served(), row.requests.served(), row.requests.last());
        SourceScans scans = ScanQueue.report(Objects.requireNonNull(row.scans), served, report.answered(),
                report.progress());
        if (scans.equals(row.scans) && now >= row.reportedAtMillis && now - row.reportedAtMillis < RENEW_MILLIS
                && !report.releases()
                && report.comparedMillis() < 0 && served == row.requests.served()
                && report.problem().equals(row.problem) && report.memo().equals(row.memo)
                && answers.equals(row.health.answers()) && health.problems().equals(row.health.problems())) {
            return;
        }
        row.reports++;
        row.scans = scans;
        row.reportedAtMillis = now;
        row.leaseMillis = report.releases() ? 0 : row.leaseMillis;
        row.caughtUpAtMillis = report.lagMillis() < 0 ? row.caughtUpAtMillis : Math.max(0, now - report.lagMillis());
        row.comparedAtMillis = report.comparedMillis() < 0
                ? row.comparedAtMillis
                : Math.max(0, now - report.comparedMillis());
        row.requests = new Source.Requests(row.requests.last(), row.requests.lastComplete(), served);
        row.problem = report.problem();
        row.memo = report.memo();
        row.health = health.with(health.problems(), answers);
    }

    private static void validate(SourceHealth health) {
        long bytes = health.problems().stream()
                .mapToLong(problem -> (problem.path() + problem.message()).getBytes(UTF_8).length).sum();
        if (health.problems().size() > SourceHealth.MAX_PROBLEMS || bytes > SourceHealth.MAX_PROBLEM_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a source can have at most " + SourceHealth.MAX_PROBLEMS + " problems of "
                            + SourceHealth.MAX_PROBLEM_BYTES + " bytes, not " + health.problems().size() + " of "
                            + bytes + " bytes");
        }
        if (health.lastEventAtMillis() < 0 || health.rejectedEvents() < -1 || health.repairedEntries() < -1
                || health.problems().stream().anyMatch(problem -> problem.sinceMillis() < 0)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the health of a source has a negative time, or a count below -1");
        }
    }
}
