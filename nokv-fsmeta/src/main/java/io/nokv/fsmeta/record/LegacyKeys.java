package io.nokv.fsmeta.record;

/**
 * The keys under which data formats 1 and 2 stored settings, open files and locks: all in group 0 of their mount. Old versions and unconverted stores
 * still have rows there. {@link RowKey#parse} reads them, too.
 */
public final class LegacyKeys {
    private LegacyKeys() {}

    public static byte[] prefix(long mount, RowKind kind) {
        return Keys.kindPrefix(mount, Keys.MOUNT_GROUP, kind);
    }

    public static byte[] mount(long mount) {
        return prefix(mount, RowKind.MOUNT);
    }

    public static byte[] quota(long mount, long scope) {
        return Keys.start(mount, Keys.MOUNT_GROUP, RowKind.QUOTA).orderedUnsigned(scope).toBytes();
    }

    public static byte[] locks(long mount, long inode) {
        return Keys.start(mount, Keys.MOUNT_GROUP, RowKind.LOCKS).orderedUnsigned(inode).toBytes();
    }
}
