package io.nokv.fsmeta.exec.lease;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The leases that a commit concerns. It travels with the commit to the process that issues the timestamp.
 *
 * @param concernsAll whether the commit changes rights, or too many directories to list
 * @param moves the new parents of the directories that move
 */
record Footprint(Caller caller, boolean concernsAll, Set<Directory> directories, Map<Directory, Long> moves) {
    boolean isEmpty() {
        return !concernsAll && directories.isEmpty();
    }

    /** Returns whether the commit may change the ancestors of a directory. */
    boolean mayMove() {
        return concernsAll || !moves.isEmpty();
    }

    /** Returns whether the commit would have to recall the requested lease. */
    boolean concerns(LeaseService.Grant request) {
        return concernsAll || directories.contains(request.directory()) || (mayMove() && !request.path().isEmpty());
    }

    byte[] encode() {
        ByteWriter out = caller.write(new ByteWriter()).u8(concernsAll ? 1 : 0).varint(directories.size());
        directories.forEach(directory -> out.varint(directory.mount()).varint(directory.inode()));
        out.varint(moves.size());
        moves.forEach((moved, parent) -> out.varint(moved.mount()).varint(moved.inode()).varint(parent));
        return out.finish();
    }

    static Footprint decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        Caller caller = Caller.read(in);
        boolean concernsAll = in.u8() == 1;
        Set<Directory> directories = new LinkedHashSet<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            directories.add(new Directory(in.varint(), in.varint()));
        }
        Map<Directory, Long> moves = new LinkedHashMap<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            moves.put(new Directory(in.varint(), in.varint()), in.varint());
        }
        return new Footprint(caller, concernsAll, directories, moves);
    }
}
