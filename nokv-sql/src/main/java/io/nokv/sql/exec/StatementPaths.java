package io.nokv.sql.exec;

import com.google.common.base.Strings;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.SourcePaths;
import io.nokv.sql.catalog.ContentColumn;
import io.nokv.sql.catalog.SourceColumn;
import io.nokv.sql.expr.PathFunctions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The path functions over the views of one execution. */
public record StatementPaths(Execution x) implements PathFunctions {
    @Override
    public @Nullable String pathOf(String mount, long inode, long version) {
        x.tick();
        try {
            return NameEscapes.escape(x.views().at(version).pathOf(mount, inode));
        } catch (NamespaceException e) {
            requireAbsence(e);
            return null;
        }
    }

    @Override
    public @Nullable Long inodeOf(String mount, String path, long version) {
        x.tick();
        try {
            return SelectedPaths.of(x).lookup(NamespacePath.parse(path, mount), x.views().at(version), false).inode();
        } catch (NamespaceException e) {
            requireAbsence(e);
            return null;
        }
    }

    @Override
    public @Nullable String contentOf(String mount, long inode, String column, long version) {
        x.tick();
        int slash = column.indexOf('/');
        SourceColumn ofSource = slash < 0 ? null : SourceColumn.named(column.substring(0, slash));
        if (ofSource == SourceColumn.CREATOR) {
            Attributes found = x.views().at(version).batchGetAttr(mount, List.of(inode)).getFirst();
            return found == null ? null : Strings.emptyToNull(found.creator().name());
        } else if (ofSource != null) {
            SourcePaths.Place place = sourcePaths(x, version, mount).of(inode, column.substring(slash));
            return place == null
                    ? null
                    : ofSource == SourceColumn.SOURCE_PATH ? place.path() : Strings.emptyToNull(place.host());
        }
        ContentColumn named = ContentColumn.named(column);
        return named == null
                ? null
                : ContentColumnReader.read(x.views().at(version), mount, inode, named, this::hasPrivateFiles);
    }

    private boolean hasPrivateFiles(String mount) {
        return x.memos().<Map<String, Boolean>>stateOf(MountOption.PRIVATE_FILES, HashMap::new).computeIfAbsent(mount,
                _ -> x.namespace().mount(mount).has(MountOption.PRIVATE_FILES));
    }

    /** Returns the real paths of a mount at a version. The whole execution shares them. */
    public static SourcePaths sourcePaths(Execution x, long version, String mount) {
        NamespaceView view = x.views().at(version);
        return x.memos().<Map<List<Object>, SourcePaths>>stateOf(SourcePaths.class, HashMap::new).computeIfAbsent(
                List.of(view.version(), mount), _ -> new SourcePaths(x.namespace().sources(), view, mount));
    }

    @Override
    public String mountOf(String path) {
        return NamespacePath.parse(path, x.mount()).mount();
    }

    @Override
    public int mountCount() {
        return x.views().current().mounts().size();
    }

    /** Rethrows {@code e} unless it means that there is no such file. An invalid name matches no file, as in comparisons. */
    private static void requireAbsence(NamespaceException e) {
        switch (e.reason()) {
            case NOT_FOUND, MOUNT_NOT_FOUND, NOT_A_DIRECTORY, INVALID_NAME, NAME_TOO_LONG, PATH_TOO_LONG -> {}
            default -> throw e;
        }
    }
}
