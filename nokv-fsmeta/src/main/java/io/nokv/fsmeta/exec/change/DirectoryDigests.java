package io.nokv.fsmeta.exec.change;

import io.nokv.base.codec.CounterRecord;
import io.nokv.fsmeta.api.EntryDigest;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.txn.Txn;
import java.util.List;

/**
 * The digests of imported directories. A digest is a counter of the directory's state: the sum of the {@link EntryDigest}s of the entries that have a source.
 * Creating such an entry adds its hash. Any other write of it adds 1, so that the sum matches no listing until {@link #matches} has computed it again. These
 * additions commute, so they cause no conflict.
 */
public final class DirectoryDigests {
    private DirectoryDigests() {}

    /** Returns the amount that a new entry adds to the digest of its directory. */
    static long ofNew(MountChanges m, FileName name, InodeBody body) {
        return isCounted(m, body) ? of(name, body) : 0;
    }

    private static boolean isCounted(MountChanges m, InodeBody body) {
        return body.facts().source() != 0 && m.hasDigests();
    }

    private static long of(FileName name, InodeBody body) {
        return body.isDirectory()
                ? EntryDigest.ofDirectory(name.bytes())
                : EntryDigest.ofFile(name.bytes(), body.type(), body.mode(), body.uid(), body.gid(), body.size(),
                        body.rdev(), body.atimeNs(), body.mtimeNs(), body.ctimeNs(), body.facts());
    }

    /** Invalidates the digest of the directory from which an entry is removed or moved. */
    static void nameRemoved(MountChanges m, NamespaceReads.Found dentry) {
        if (dentry.record() instanceof DentryRecord.Embedded embedded && isCounted(m, embedded.body())) {
            m.txn.add(Keys.directory(m.mount, dentry.parent()), deltas(1));
        }
    }

    /** Invalidates the digest of a directory in which the attributes of an entry are written. */
    static void attributesWritten(MountChanges m, long directory, InodeBody body) {
        if (!body.isDirectory() && isCounted(m, body)) {
            m.txn.add(Keys.directory(m.mount, directory), deltas(1));
        }
    }

    /** Returns the deltas that add to a digest. A delta can only append the next counter to a row, so the previous counter gets one too. */
    static List<CounterRecord.Delta> deltas(long amount) {
        return List.of(CounterRecord.Delta.add(DirectoryState.ALLOCATED_BYTES, 0),
                CounterRecord.Delta.add(DirectoryState.DIGEST, amount));
    }

    /**
     * Returns whether the stored entries of a directory equal a listing. If only the stored digest differs, it computes the digest from the entries, and adds
     * the correction to {@code txn}. Concurrent additions stay in the sum.
     *
     * @param state the directory's row in {@code txn}
     */
    public static boolean matches(Txn txn, long mount, byte[] state, ScanStep.Listing listing) {
        CounterRecord counters = CounterRecord.decode(state);
        long stored = counters.slots() > DirectoryState.DIGEST ? counters.slot(DirectoryState.DIGEST) : 0;
        if (counters.slot(DirectoryState.ENTRIES) != listing.entries()) {
            return false;
        } else if (stored == listing.digest()) {
            return true;
        }
        long actual = compute(txn, mount, listing.directory());
        if (actual != stored) {
            txn.add(Keys.directory(mount, listing.directory()), deltas(actual - stored));
        }
        return actual == listing.digest();
    }

    private static long compute(Txn txn, long mount, long directory) {
        byte[] prefix = Keys.kindPrefix(mount, Inodes.group(directory), RowKind.DENTRY);
        long[] sum = {0};
        PrefixScan.forEach(txn, prefix, (key, value) -> {
            DentryRecord dentry = NamespaceReads.decoded(key, value, row -> DentryRecord.decode(row, directory));
            if (dentry instanceof DentryRecord.Embedded embedded && embedded.body().facts().source() != 0) {
                sum[0] += of(Keys.nameOfDentry(key, prefix.length), embedded.body());
            }
        });
        return sum[0];
    }
}
