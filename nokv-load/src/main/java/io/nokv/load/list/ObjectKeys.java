package io.nokv.load.list;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.load.input.Cells;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreePaths;
import java.util.Arrays;
import java.util.List;

/** The mapping from the keys of an object store to paths. A key is a file, or a folder marker if it ends with a slash. */
public final class ObjectKeys {
    private ObjectKeys() {}

    /** Adds an object to a list, or reports it if a tree cannot hold its key. */
    public static void add(PathList list, String mount, byte[] key, PathEntry entry) {
        try {
            apply(key, entry);
            list.add(mount, entry);
        } catch (InvalidValue e) {
            list.reject(new Rejection(e.kind, "", NameEscapes.escape(key), String.valueOf(e.getMessage())));
        }
    }

    /** Sets the path and the type of an entry. A folder marker keeps no time and no attributes, because most directories have no marker. */
    static void apply(byte[] key, PathEntry entry) {
        boolean marker = key.length == 0 || key[key.length - 1] == '/';
        entry.path = marker && key.length > 0 ? Arrays.copyOf(key, key.length - 1) : key;
        String problem = key.length == 0 ? null : TreePaths.problem(entry.path);
        if (problem == null && marker && entry.get(EntryField.SIZE, 0) > 0) {
            problem = "it ends with a slash, but the object has " + entry.get(EntryField.SIZE, 0) + " bytes";
        }
        if (problem != null) {
            throw new InvalidValue(Rejection.Kind.INVALID_PATH,
                    "cannot load the key " + Cells.show(key) + " as a path: " + problem);
        }
        if (marker) {
            entry.type = FileType.DIRECTORY;
            entry.xattrs = List.of();
            entry.content = null;
            entry.clear(EntryField.MTIME);
        } else if (entry.type == null) {
            entry.type = FileType.FILE;
        }
    }
}
