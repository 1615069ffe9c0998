package io.nokv.server.console;

import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NamespaceView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sources of all mounts, as far as the user sees them. A null number is unknown or hidden.
 *
 * @param disabled why this browser gets no data pages, and so no sources; null if it gets them
 * @param mounts the number of mounts that the user sees
 * @param more whether there are more sources than are listed
 */
record SourcesPage(@Nullable String disabled, long nowMillis, int mounts, List<Card> sources, boolean more) {
    private static final int MAX_SOURCES = 200;
    private static final int MAX_UNREAD = 10;

    /**
     * One source.
     *
     * @param inode as text, which JavaScript does not round
     * @param unreadDirectories null for a follower that does not record its scans
     * @param unread the first paths of the unread directories
     */
    record Card(String mount, String path, String inode, Import.Kind kind, String address, @Nullable Long startedMillis,
            @Nullable Long scannedMillis, @Nullable Long unreadDirectories,
            List<String> unread,
            @Nullable Long capacityBytes, @Nullable Long freeBytes, @Nullable Boolean maintainsAtime,
            @Nullable Follower follower, String host, @Nullable Long rejectedKeys, @Nullable Long noncurrentBytes) {}

    record Follower(boolean active, @Nullable Long caughtUpMillis, int problems) {}

    static SourcesPage disabled(String reason) {
        return new SourcesPage(reason, System.currentTimeMillis(), 0, List.of(), false);
    }

    static SourcesPage of(LocalNamespace namespace) {
        List<Card> cards = new ArrayList<>();
        try (NamespaceView view = namespace.view(0)) {
            List<Mount> mounts = view.mounts().stream().filter(mount -> mount.state() == Mount.State.ACTIVE).toList();
            for (Mount mount : mounts) {
                if (cards.size() <= MAX_SOURCES) {
                    VisibleSource.list(namespace, view, mount.name())
                            .forEach(one -> cards.add(card(mount.name(), one)));
                }
            }
            return new SourcesPage(null, System.currentTimeMillis(),
                    mounts.size(), cards.stream().limit(MAX_SOURCES).toList(), cards.size() > MAX_SOURCES);
        }
    }

    private static Card card(String mount, VisibleSource source) {
        Import scans = source.scans();
        Import.Coverage coverage = scans.coverage();
        return new Card(mount, source.path(), Long.toString(scans.directory()), scans.kind(), scans.address(),
                time(scans.startedAtMillis()), time(coverage.startedAtMillis()),
                scans.number() == 0 ? null : coverage.unreadDirectories(),
                source.unreadPaths().stream().limit(MAX_UNREAD).toList(),
                known(coverage.capacityBytes()), known(coverage.freeBytes()), source.maintainsAtime(),
                source.follower() == null
                        ? null
                        : new Follower(source.follower().isActive(), time(source.follower().caughtUpAtMillis()),
                                source.follower().problems().size()),
                scans.host(), known(coverage.rejectedKeys()), known(coverage.noncurrentBytes()));
    }

    private static @Nullable Long time(long millis) {
        return millis == 0 ? null : millis;
    }

    private static @Nullable Long known(long value) {
        return value == Import.Coverage.UNKNOWN ? null : value;
    }
}
