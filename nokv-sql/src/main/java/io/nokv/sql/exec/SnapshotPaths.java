package io.nokv.sql.exec;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ReplacedDirectory;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.sql.setting.SettingRegistry;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The paths that the arguments of one execution's table functions had in their snapshots, if a directory has been renamed since. Used by one thread. */
public final class SnapshotPaths {
    private record Argument(NamespacePath path, long version) {}

    private final Execution execution;
    private final Map<Argument, NamespacePath> former = new HashMap<>();

    private SnapshotPaths(Execution execution) {
        this.execution = execution;
    }

    public static SnapshotPaths of(Execution execution) {
        return execution.memos().stateOf(SnapshotPaths.class, () -> new SnapshotPaths(execution));
    }

    /** Returns the version that a label means for a path. A function receives only that number, so the path of that version is recorded here. */
    public long resolve(String label, NamespacePath path) {
        ResolvedPath resolved = resolved(label, path).requireCovered(path.mount(), label);
        former.put(new Argument(path, resolved.version()), new NamespacePath(path.mount(), resolved.path().toString()));
        return resolved.version();
    }

    private ResolvedPath resolved(String name, NamespacePath path) {
        return execution.namespace().resolvePath(path.mount(), name, EntryPath.of(NameEscapes.unescape(path.path())));
    }

    /** Returns the path that {@link #resolve} has found, or null if no label has led to this version. */
    public @Nullable NamespacePath recorded(NamespacePath path, long version) {
        return former.get(new Argument(path, version));
    }

    /** Fails or warns if a path argument meant another directory at a version than the one that the function uses. */
    public void checkSameDirectory(NamespacePath path, long version, long directory) {
        NamespacePath known = recorded(path, version);
        ReplacedDirectory.check(execution.namespace(), path.mount(),
                EntryPath.of(NameEscapes.unescape((known == null ? path : known).path())), version, known != null,
                directory).ifPresent(execution.terms().session()::warn);
    }

    /** Returns the directory that a path argument means in a view. */
    public Entry directory(NamespacePath path, NamespaceView view) {
        NamespacePath known = recorded(path, view.version());
        try {
            return SelectedPaths.of(execution).directory(known == null ? path : known, view);
        } catch (NamespaceException e) {
            String pin = execution.setting(SettingRegistry.SNAPSHOT);
            boolean isHistorical = view.version() != execution.views().current().version()
                    || (pin != null && !pin.isEmpty());
            if (known != null || e.reason() != Reason.NOT_FOUND || !isHistorical) {
                throw e;
            }
            return new NamespacePath(path.mount(), resolved(Long.toString(view.version()), path).path().toString())
                    .directory(view);
        }
    }
}
