package io.nokv.server.console;

import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Source;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A source as one user sees it.
 *
 * @param path the escaped path of its directory
 * @param follower null unless it is followed
 */
record VisibleSource(String path, Import scans, @Nullable Source follower) {
    /** Returns the sources of a mount in the order of their paths, except those in the trash. */
    static List<VisibleSource> list(LocalNamespace namespace, NamespaceView view, String mount) {
        Map<Long, Source> followers = new HashMap<>();
        namespace.sources().list(mount, view.version()).forEach(source -> followers.put(source.directory(), source));
        List<VisibleSource> visible = new ArrayList<>();
        for (Import one : namespace.sources().imports(mount, view.version())) {
            String path = EscapedPaths.of(view, mount, one.directory());
            if (path != null && !EscapedPaths.isWithin(path, "/.trash")) {
                visible.add(new VisibleSource(path, one,
                        one.kind() == Import.Kind.FOLLOWER ? followers.get(one.directory()) : null));
            }
        }
        visible.sort(Comparator.comparing(VisibleSource::path));
        return visible;
    }

    /** Returns the absolute paths of the unread directories that the source lists. */
    List<String> unreadPaths() {
        return scans.coverage().unreadPaths().stream().map(relative -> EscapedPaths.join(path, relative)).toList();
    }

    /** Returns whether the source records reads, or null if that is unknown. */
    @Nullable
    Boolean maintainsAtime() {
        return switch (scans.coverage().accessTimes()) {
            case MAINTAINED -> true;
            case NOT_MAINTAINED -> false;
            case UNKNOWN -> null;
        };
    }
}
