package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.AclMismatches;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.LegacyKeys;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.inode.XattrRecord;
import io.nokv.fsmeta.txn.Txn;

/**
 * The step of the migration to format 3 that makes each access ACL and its mode agree, with the rights that release 0.2.0 enforced. It can be repeated
 * after a crash, and several executors can run it at once.
 */
public final class AclConversion {
    private AclConversion() {}

    /** Converts a mount, unless it is in format 3 already. */
    public static void run(Attempts attempts, Mounts.Registered mount) {
        long next = 0;
        do {
            long from = next;
            next = attempts.run(txn -> convertPage(txn, mount, from)).value();
        } while (next != 0);
    }

    private static long convertPage(Txn txn, Mounts.Registered mount, long from) {
        if (!SettingsRows.isLegacy(txn, mount.mount())) {
            return 0;
        }
        NamespaceReads reads = new NamespaceReads(txn, mount.mount(), mount.name());
        AclMismatches.Page page = AclMismatches.find(reads, from);
        if (!page.inodes().isEmpty()) {
            txn.check(LegacyKeys.mount(mount.mount()));
            page.inodes().forEach(inode -> convert(txn, reads, inode));
        }
        return page.next();
    }

    /** Writes the rows directly, because a retired or fenced mount must be converted too, and no time may change. */
    private static void convert(Txn txn, NamespaceReads reads, long inode) {
        byte[] key = Keys.xattr(reads.mount, inode, PosixAcl.ACCESS);
        byte[] before = NamespaceReads.decoded(key, txn.get(key), XattrRecord::decode).value();
        int oldMode = reads.getAttr(inode).mode();
        PosixAcl acl = PosixAcl.enforcedInFormat2(before, oldMode);
        byte[] after = acl.encode();
        txn.put(key, new XattrRecord(after).encode());
        IndexEntries.changed(txn, reads.mount, Mounts.state(txn, reads.mount, reads.mountName).record().indexes(),
                inode, PosixAcl.ACCESS, before, after);
        InodeBody body = setMode(txn, reads, inode, (oldMode & ~0777) | acl.mode());
        if (body.isDirectory()) {
            txn.announce(Topic.ofPathComponent(reads.mount, inode));
        }
    }

    private static InodeBody setMode(Txn txn, NamespaceReads reads, long inode, int mode) {
        byte[] key = Keys.inode(reads.mount, inode);
        return switch (reads.inode(inode).record()) {
            case InodeRecord.Located at -> {
                InodeBody body = ((DentryRecord.Embedded) reads.requireDentry(at.parent(), at.name()).record()).body()
                        .withMode(mode);
                txn.put(Keys.dentry(reads.mount, at.parent(), at.name()),
                        new DentryRecord.Embedded(inode, body).encode(at.parent()));
                txn.put(key, InodeRecord.Located.of(at.parent(), at.name(), body).encode());
                yield body;
            }
            case InodeRecord.Whole whole -> {
                InodeBody body = whole.body().withMode(mode);
                txn.put(key, new InodeRecord.Whole(body, whole.links(), whole.home()).encode());
                yield body;
            }
        };
    }
}
