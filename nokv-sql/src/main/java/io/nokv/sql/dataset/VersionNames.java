package io.nokv.sql.dataset;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.LabelResolver;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.NamespacePath;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.TimeValues;
import java.time.ZoneId;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The resolver for a text that names a version: its number, a snapshot label, {@code PATH@LABEL}, or a time, in this order.
 *
 * @param mount the session's mount
 * @param versionAt returns the version at a time in milliseconds
 */
public record VersionNames(LocalNamespace namespace, String mount, ZoneId zone, LongUnaryOperator versionAt,
        Consumer<String> warnings) {
    /** The numbers that the namespace does not take for versions. */
    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,19}");
    private static final Pattern QUALIFIED = Pattern.compile("((?:[^:/]+:)?/.*)@([^@]+)", Pattern.DOTALL);
    private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d?-\\d.*");

    /**
     * Returns the version, or fails with NSSNF.
     *
     * @param place the mount of the label, or a path that its snapshot must contain; null for the session's mount
     */
    public long resolve(String text, @Nullable String place) {
        return resolve(text, place, path -> namespace
                .resolveVersion(path.mount(), text, EntryPath.of(NameEscapes.unescape(path.path()))).version());
    }

    /** Resolves a text like the overload above, with {@code forPath} for a label whose place is a path. */
    long resolve(String text, @Nullable String place, ToLongFunction<NamespacePath> forPath) {
        if (LabelResolver.literalVersion(text) != 0) {
            return Long.parseLong(text);
        }
        NamespacePath path = place != null && (place.startsWith("/") || place.contains(":/"))
                ? NamespacePath.parse(place, mount)
                : null;
        String in = path != null ? path.mount() : place != null && !place.isEmpty() ? place : mount;
        if (text.equals("0")) {
            if (versionOfLabelZero(in, path) != 0) {
                warnings.accept(
                        "'0' means the current version, not the snapshot with the label 0; write '/DIRECTORY@0' for that snapshot");
            }
            return 0;
        }
        try {
            return path == null ? namespace.resolveVersion(in, text, null).version() : forPath.applyAsLong(path);
        } catch (NamespaceException e) {
            if (e.reason() == Reason.INVALID_ARGUMENT) {
                throw SqlState.INVALID_PARAMETER.failure(String.valueOf(e.getMessage()));
            } else if (e.reason() != Reason.SNAPSHOT_NOT_FOUND) {
                throw e;
            } else if (!SnapshotInfo.labelled(namespace.snapshots(in), text).isEmpty()) {
                // The label of another directory is never taken for a time.
                throw SqlState.SNAPSHOT_NOT_FOUND.failure(String.valueOf(e.getMessage()));
            }
        }
        Matcher qualified = QUALIFIED.matcher(text);
        if (qualified.matches()) {
            NamespacePath directory = NamespacePath.parse(qualified.group(1), in);
            long labelled = qualified.group(2).equals("0") ? versionOfLabelZero(directory.mount(), directory) : 0;
            return labelled != 0
                    ? labelled
                    : new VersionNames(namespace, in, zone, versionAt, warnings).resolve(qualified.group(2),
                            qualified.group(1));
        }
        if (NUMBER.matcher(text).matches()) {
            return (Long) DataTypes.of(Column.Type.BIGINT).parse(text, zone);
        }
        if (TIME.matcher(text).matches()) {
            return versionAt.applyAsLong(TimeValues.millis(DataTypes.of(Column.Type.TIMESTAMP).parse(text, zone)));
        }
        throw SqlState.SNAPSHOT_NOT_FOUND.failure(
                "mount " + in + " has no snapshot with the label '" + Casts.shorten(text)
                        + "'; the table \"snapshots\" lists the existing labels");
    }

    /** Returns the label of the session's mount that a text means now, or null if it means a number, a time or nothing. */
    public @Nullable BoundLabel bind(String text) {
        if (LabelResolver.literalVersion(text) != 0 || text.equals("0")) {
            return null;
        }
        SnapshotInfo found = labelled(text, null);
        Matcher qualified = QUALIFIED.matcher(text);
        if (found == null && qualified.matches()) {
            NamespacePath directory = NamespacePath.parse(qualified.group(1), mount);
            found = directory.mount().equals(mount)
                    ? labelled(qualified.group(2), EntryPath.of(NameEscapes.unescape(directory.path())))
                    : null;
        }
        return found == null ? null : BoundLabel.of(found);
    }

    private @Nullable SnapshotInfo labelled(String label, @Nullable EntryPath path) {
        try {
            SnapshotInfo found = namespace.resolveVersion(mount, label, path).snapshot();
            return found != null && found.label().equals(label) ? found : null;
        } catch (NamespaceException e) {
            if (e.reason() == Reason.INVALID_ARGUMENT) {
                throw SqlState.INVALID_PARAMETER.failure(String.valueOf(e.getMessage()));
            } else if (e.reason() != Reason.SNAPSHOT_NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    /** Returns the version of a snapshot with the label 0 that the user can use for a path, or 0 if there is none. */
    private long versionOfLabelZero(String in, @Nullable NamespacePath path) {
        try {
            return path == null
                    ? SnapshotInfo.labelled(namespace.snapshots(in), "0").stream().mapToLong(SnapshotInfo::readVersion)
                            .max().orElse(0)
                    : namespace.resolveVersion(in, "0", EntryPath.of(NameEscapes.unescape(path.path()))).version();
        } catch (NamespaceException e) {
            if (!e.reason().isConclusive() && e.reason() != Reason.NOT_PERMITTED
                    && e.reason() != Reason.MOUNT_NOT_FOUND) {
                throw e;
            }
            return 0;
        }
    }
}
