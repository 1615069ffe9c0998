package io.nokv.lsm.vfs;

import io.nokv.base.error.NokvException;

/** The grammar of paths: names joined by '/', none of them empty, "." or ".."; the empty path is the root. */
final class VfsPath {
    private VfsPath() {}

    /** {@code path} itself; INVALID_ARGUMENT when it breaks the grammar. */
    static String checked(String path) {
        if (path.isEmpty()) {
            return path;
        }
        for (String name : path.split("/", -1)) {
            if (name.isEmpty()) {
                throw NokvException.invalid("invalid file path for the storage engine: '" + path
                        + "' has a leading, trailing or repeated slash");
            }
            if (name.equals(".") || name.equals("..")) {
                throw NokvException.invalid("invalid file path for the storage engine: '" + path
                        + "' must not contain the component '" + name + "'");
            }
            if (name.indexOf('\0') >= 0) {
                throw NokvException.invalid("invalid file path for the storage engine: '" + path
                        + "' contains a NUL character");
            }
        }
        return path;
    }

    /** Everything before the last '/', or the root. */
    static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0 ? "" : path.substring(0, slash);
    }

    /** Everything after the last '/'. */
    static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
