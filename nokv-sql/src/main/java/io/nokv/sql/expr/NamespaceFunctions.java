package io.nokv.sql.expr;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.sql.error.SqlState;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * PATH_OF, INODE_OF and the variants that the planner substitutes to give them a mount and a version. The optional last
 * argument of a lookup is the version.
 */
final class NamespaceFunctions {
    /** A number that no inode has. */
    private static final long NO_INODE = 0;

    /** Handling of a path that names a mount other than the expected one. */
    private enum ForeignPath {
        NULL, UNEQUAL, FAIL
    }

    private NamespaceFunctions() {}

    static void register(BiConsumer<String, ScalarFunctions.Maker> functions) {
        functions.accept("PATH_OF", (_, a) -> (row, frame) -> pathOf(a, row, frame));
        functions.accept("NOKV_CONTENT_OF", (_, a) -> (row, frame) -> contentOf(a, row, frame));
        functions.accept("INODE_OF", (_, a) -> (row, frame) -> inodeOf(a, row, frame));
        functions.accept("NOKV_INODE_IN", (_, a) -> (row, frame) -> inodeIn(a, ForeignPath.NULL, row, frame));
        functions.accept("NOKV_INODE_BESIDE", (_, a) -> (row, frame) -> inodeIn(a, ForeignPath.UNEQUAL, row, frame));
        functions.accept("NOKV_INODE_FOR", (_, a) -> (row, frame) -> inodeIn(a, ForeignPath.FAIL, row, frame));
        functions.accept("NOKV_MOUNT_OF", (_, a) -> (row, frame) -> a[0].eval(row, frame) instanceof String path
                ? frame.paths().mountOf(path)
                : null);
        functions.accept("NOKV_PATH_IN", (_, a) -> (row, frame) -> qualified(a, row, frame));
        functions.accept("NOKV_SAME_MOUNT", (_, a) -> (row, frame) -> sameMount(a, row, frame));
        functions.accept("NOKV_VERSION_AT", (_, a) -> (row, frame) -> a[0].eval(row, frame) instanceof Number time
                ? (Object) frame.versionAsOf(TimeValues.millis(time))
                : null);
        functions.accept("NOKV_ONLY_MOUNT", (_, a) -> (row, frame) -> {
            if (frame.paths().mountCount() > 1) {
                throw SqlState.NOT_SUPPORTED.failure((String) a[0].eval(row, frame));
            }
            return true;
        });
        functions.accept("NOKV_REQUIRED", (_, a) -> (row, frame) -> required(a, row, frame));
    }

    /** Arguments: mount, inode [, version]. */
    private static @Nullable String pathOf(Expr[] a, Object[] row, Frame frame) {
        return a[0].eval(row, frame) instanceof String mount && a[1].eval(row, frame) instanceof Number inode
                && version(a, 2, row, frame) instanceof Number version
                        ? frame.paths().pathOf(mount, Values.whole(inode), Values.whole(version))
                        : null;
    }

    /** Arguments: mount, inode, column [, version]. */
    private static @Nullable String contentOf(Expr[] a, Object[] row, Frame frame) {
        return a[0].eval(row, frame) instanceof String mount && a[1].eval(row, frame) instanceof Number inode
                && a[2].eval(row, frame) instanceof String column && version(a, 3, row, frame) instanceof Number version
                        ? frame.paths().contentOf(mount, Values.whole(inode), column, Values.whole(version))
                        : null;
    }

    /** Arguments: path [, version]. */
    private static @Nullable Long inodeOf(Expr[] a, Object[] row, Frame frame) {
        return a[0].eval(row, frame) instanceof String path && version(a, 1, row, frame) instanceof Number version
                ? frame.paths().inodeOf(frame.mount(), path, Values.whole(version))
                : null;
    }

    /** Arguments: mount, path [, version]. */
    private static @Nullable Long inodeIn(Expr[] a, ForeignPath foreign, Object[] row, Frame frame) {
        if (!(a[1].eval(row, frame) instanceof String path && version(a, 2, row, frame) instanceof Number version)) {
            return null;
        }
        if (!(a[0].eval(row, frame) instanceof String mount)) {
            return null;
        }
        String named = path.startsWith("/") ? mount : frame.paths().mountOf(path);
        if (named.equals(mount)) {
            // The root has the same number in every mount. A change reports a missing mount by itself.
            return foreign == ForeignPath.FAIL && (path.equals("/") || path.equals(mount + ":/"))
                    ? (Long) Namespace.ROOT_INODE
                    : frame.paths().inodeOf(mount, path, Values.whole(version));
        }
        return switch (foreign) {
            case NULL -> null;
            case UNEQUAL -> frame.paths().inodeOf(named, path, Values.whole(version)) == null ? null : (Long) NO_INODE;
            case FAIL -> throw SqlState.CROSS_MOUNT.failure("path '" + path + "' is in mount " + named
                    + ", but the row is in mount " + mount + "; inode numbers are valid only within their mount");
        };
    }

    /** Returns null for a row that an outer join added: it has no version. */
    private static @Nullable Object version(Expr[] a, int index, Object[] row, Frame frame) {
        return a.length == index ? (Object) Frame.STATEMENT_VERSION : a[index].eval(row, frame);
    }

    /** Arguments: mount (NULL if unknown), path. */
    private static @Nullable String qualified(Expr[] a, Object[] row, Frame frame) {
        if (!(a[1].eval(row, frame) instanceof String path)) {
            return null;
        }
        if (!path.startsWith("/")) {
            return path;
        }
        if (a[0].eval(row, frame) instanceof String mount) {
            return mount + ":" + path;
        }
        throw SqlState.NOT_SUPPORTED.failure(
                "cannot determine the mount of the path '" + path + "'; prefix the path with its mount name,"
                        + " as in the expression mount || ':' || path");
    }

    /** Arguments: two mounts, and the value to return unless they differ. */
    private static @Nullable Object sameMount(Expr[] a, Object[] row, Frame frame) {
        if (a[0].eval(row, frame) instanceof String one && a[1].eval(row, frame) instanceof String other
                && !one.equals(other)) {
            throw SqlState.CROSS_MOUNT.failure(
                    "an inode number of mount " + one + " cannot be used in mount " + other + "; make both"
                            + " sides use the same mount: filter on the column \"mount\", or use a path"
                            + " such as '" + one + ":/dir'");
        }
        return a[2].eval(row, frame);
    }

    /** Arguments: a value, and the name of the argument that it is given for. */
    private static Object required(Expr[] a, Object[] row, Frame frame) {
        Object value = a[0].eval(row, frame);
        if (value == null) {
            throw SqlState.NULL_NOT_ALLOWED.failure("argument " + a[1].eval(row, frame)
                    + " is NULL; pass a version, or omit the argument to use the latest version");
        }
        return value;
    }
}
