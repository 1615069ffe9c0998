package io.nokv.sim.cluster;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
import java.util.function.BiFunction;

/** The {@link PlantedBug planted bugs} of the cache of ancestors, one for each of its safety conditions. */
final class PathBugs {
    /** The topics of directories are those with this bit. */
    private static final long PATH_TOPIC = 0x80;
    private static final Object UNCHANGED = new Object();

    private PathBugs() {}

    static TxnRunner withoutMarks(TxnRunner right) {
        CommitLog log = Proxies.of(CommitLog.class,
                (_, method, arguments) -> method.getName().equals("lastChange") && isPathTopic(arguments[0])
                        ? 0L
                        : method.invoke(right.commitLog(), arguments));
        return Proxies.of(TxnRunner.class,
                (_, method, arguments) -> method.getName().equals("commitLog") ? log : method.invoke(right, arguments));
    }

    static TxnRunner withoutAnnouncements(TxnRunner right) {
        return withViews(right, (method, first) -> method.equals("announce") && isPathTopic(first) ? null : UNCHANGED);
    }

    static TxnRunner withoutProof(TxnRunner right) {
        return withViews(right, (method, first) -> method.equals("versionOf") && isDirectory(first) ? 1L : UNCHANGED);
    }

    static TxnRunner withoutOwnWrites(TxnRunner right) {
        return withViews(right, (method, first) -> method.equals("written") && isDirectory(first) ? null : UNCHANGED);
    }

    static TxnRunner withoutReservations(TxnRunner right) {
        return withViews(right, (method, first) -> (method.equals("put") || method.equals("delete"))
                && (Arrays.equals((byte[]) first, Keys.groupFence(1))
                        || Arrays.equals((byte[]) first, Keys.movedGroupFence(1))) ? null : UNCHANGED);
    }

    /** Gives the trash an entry in the root, so that a walk enters it like any other directory. */
    static TxnRunner withOrdinaryTrash(TxnRunner right) {
        byte[] key = Keys.dentry(1, Namespace.ROOT_INODE, NamespaceReads.TRASH_NAME);
        InodeBody body = new InodeBody(FileType.DIRECTORY, 0700, 0, 0, 0, 0, 0, 0, 0, 0, null, false);
        byte[] entry = new DentryRecord.Embedded(Inodes.TRASH, body).encode(Namespace.ROOT_INODE);
        return withViews(right, (method, first) -> method.equals("getVersioned") && Arrays.equals((byte[]) first, key)
                ? new View.Versioned(entry, 1)
                : UNCHANGED);
    }

    private static boolean isPathTopic(Object topic) {
        return ((long) topic & PATH_TOPIC) != 0;
    }

    private static boolean isDirectory(Object key) {
        return RowKey.parse((byte[]) key) instanceof RowKey.Inode row && Inodes.mayBeDirectory(row.inode());
    }

    /** @param wrong gets the name and the first argument of each call of a view or transaction, and returns its result or {@link #UNCHANGED} */
    private static TxnRunner withViews(TxnRunner right, BiFunction<String, Object, Object> wrong) {
        return Proxies.of(TxnRunner.class, (_, opening, how) -> {
            Object opened = opening.invoke(right, how);
            Class<?> type = opened instanceof Txn ? Txn.class : View.class;
            return !(opened instanceof View) ? opened : Proxies.of(type, (_, method, arguments) -> {
                Object result = arguments == null ? UNCHANGED : wrong.apply(method.getName(), arguments[0]);
                return UNCHANGED.equals(result) ? method.invoke(opened, arguments) : result;
            });
        });
    }
}
