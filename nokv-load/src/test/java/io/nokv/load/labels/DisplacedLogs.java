package io.nokv.load.labels;

import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.load.tree.Displacement;
import io.nokv.load.tree.FileIdentity;
import java.util.Arrays;
import java.util.List;

/** A writer of the logs that {@link DisplacedEntries} recovers, in the encoding of release 0.7.0. */
public final class DisplacedLogs {
    private static final String MOUNT = NamespaceUnderTest.MOUNT;
    private static final long TOP = Namespace.ROOT_INODE;
    private static final String LOG = "01234567-89ab-cdef-0123-456789abcdef";

    private DisplacedLogs() {}

    /**
     * Leaves the state of an import that was killed after it had deleted a labelled file of the top directory.
     *
     * @param isOnTop whether the two chunks of the log are attributes of the top directory
     */
    public static void deleteAndLog(NamespaceUnderTest database, String name, boolean isOnTop) {
        byte[] records = new ByteWriter().bytes(recordOf(database.namespace(), name)).toBytes();
        long directory = isOnTop ? TOP : database.mkdir(TOP, ".nokv-displaced");
        for (int chunk = 0; chunk < 2; chunk++) {
            String id = LOG + ".000000000" + chunk;
            // The first byte marks the chunk that ends the record.
            byte[] value = new ByteWriter().u8(chunk)
                    .raw(Arrays.copyOfRange(records, records.length * chunk / 2, records.length * (chunk + 1) / 2))
                    .toBytes();
            database.apply(new Mutation.SetXattr(MOUNT, isOnTop ? TOP : database.mkdir(directory, id),
                    XattrName.of(isOnTop ? "trusted.nokv.displaced." + id : "nokv.displaced"), value,
                    Mutation.XattrMode.ANY));
        }
        database.unlink(TOP, name);
    }

    private static byte[] recordOf(Namespace namespace, String name) {
        Attributes file = namespace.lookup(MOUNT, TOP, FileName.of(name), 0).attributes();
        List<Xattr> labels = namespace.listXattrs(MOUNT, file.inode(), 0);
        byte[] key = Candidate.keyOf(FileIdentity.BIRTH, file, Candidate.Role.DEPARTURE, name).toBytes();
        // A record starts with the ordinal of its kind of identity.
        ByteWriter out = new ByteWriter().u8(0).u64(file.facts().inode()).u64(file.facts().birthNs()).bytes(key);
        Candidate.write(Candidate.of(file, Candidate.Role.DEPARTURE, Displacement.DELETED,
                Candidate.millisOf(file.version()), file.inode(), name, labels), out);
        return out.toBytes();
    }
}
