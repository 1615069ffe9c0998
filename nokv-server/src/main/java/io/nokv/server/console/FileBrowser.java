package io.nokv.server.console;

import io.nokv.base.tree.Ancestors;
import io.nokv.fsmeta.access.PermittedActions;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SourcePaths;
import io.nokv.server.console.EntryDetails.Stat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Reads directory listings and single entries of one mount at one version, with the user's rights. */
final class FileBrowser {
    private static final int PAGE_SIZE = 100;
    private static final int MAX_SNAPSHOTS = 200;

    record Item(String name, String path, Stat stat) {}

    record Snapshot(long version, String label, long createdMillis) {}

    /**
     * One page of a directory.
     *
     * @param details the entry at the path; null for the list of directories that were granted to the user
     * @param tree the path without symlinks, as the table {@code files} has it; null unless it names a directory
     * @param items empty unless the path names a directory
     * @param next the position of the next page; null on the last page
     * @param snapshots those that contain the path, newest first
     */
    record Listing(String mount, List<String> mounts, List<Space.Step> way, @Nullable EntryDetails details,
            @Nullable String tree, List<Item> items, @Nullable String next, List<Snapshot> snapshots, Permitted may) {}

    /** The actions that the user may perform on the listed directory. */
    record Permitted(boolean snapshot, boolean restore, boolean compare) {}

    private record Page(List<Entry> entries, @Nullable String next) {}

    private final LocalNamespace namespace;
    private final PermittedActions may;
    private final MountChoice choice;
    private final String mount;
    private final long version;

    /** Creates a browser of {@code version}, or of the latest version if that is 0. */
    FileBrowser(LocalNamespace namespace, PermittedActions may, MountChoice choice, long version) {
        this.may = may;
        this.namespace = namespace;
        this.choice = choice;
        this.mount = choice.mount();
        this.version = version;
    }

    EntryDetails details(String path) {
        try (NamespaceView view = namespace.view(version)) {
            return details(view, path, EscapedPaths.lookup(view, mount, path).attributes());
        }
    }

    private EntryDetails details(NamespaceView view, String path, Attributes attributes) {
        return EntryDetails.of(view, mount, path, attributes,
                () -> namespace.mount(mount).has(MountOption.SERVE_BLOBS), source(view, path, attributes));
    }

    private SourcePaths.@Nullable Place source(NamespaceView view, String path, Attributes attributes) {
        if (attributes.facts().source() == 0) {
            return null;
        }
        // The path may lead through symlinks.
        Entry entry = EscapedPaths.lookup(view, mount, path);
        String directory = EscapedPaths.of(view, mount, attributes.isDirectory() ? entry.inode() : entry.parent());
        return directory == null
                ? null
                : new SourcePaths(namespace.sources(), view, mount).of(entry.inode(),
                        attributes.isDirectory() ? directory : EscapedPaths.join(directory, entry.name().escaped()));
    }

    /**
     * Returns one page of a directory, or the details alone if the path names something else.
     *
     * @param path null for the top of what the user can see
     * @param inode the inode that the path names at another version, or 0. It finds an entry that was renamed in between
     * @param from the name at which the page starts; null for the first page
     * @param order null for the stored order, to which {@code from} applies
     */
    Listing list(@Nullable String path, long inode, @Nullable FileName from, @Nullable ListingOrder order) {
        try (NamespaceView view = namespace.view(version)) {
            Set<Long> granted = path == null ? view.grantedDirectories(mount) : null;
            if (granted != null && !granted.contains(Namespace.ROOT_INODE)) {
                return new Listing(mount, choice.mounts(), List.of(), null, null, grantedItems(view, granted), null,
                        List.of(), new Permitted(false, false, false));
            }
            String found = locate(view, path == null ? "/" : path, inode);
            Entry entry = EscapedPaths.lookup(view, mount, found);
            boolean isDirectory = entry.attributes().isDirectory();
            Page page = !isDirectory
                    ? new Page(List.of(), null)
                    : order == null ? read(view, entry.inode(), from) : sort(view, entry.inode(), order);
            List<Item> items = page.entries.stream().map(child -> new Item(child.name().escaped(),
                    EscapedPaths.join(found, child.name().escaped()), Stat.of(child.attributes()))).toList();
            return new Listing(mount, choice.mounts(), Space.way(view, mount, found),
                    details(view, found, entry.attributes()),
                    isDirectory ? Objects.requireNonNullElse(EscapedPaths.of(view, mount, entry.inode()), found) : null,
                    items, page.next,
                    snapshots(namespace, view, mount,
                            entry.attributes().isDirectory() ? entry.inode() : entry.parent()),
                    new Permitted(may.write(mount, entry.inode()), mayRestore(found, entry),
                            may.compareTrees()));
        }
    }

    /** Returns whether the user may change what is at a path now: the directory there, or else its parent. */
    private boolean mayRestore(String path, Entry entry) {
        try (NamespaceView now = namespace.view(0)) {
            return may.replaceTree(mount, EscapedPaths.lookup(now, mount, path).inode());
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.NOT_A_DIRECTORY) {
                throw e;
            }
            return may.replaceTree(mount, entry.parent());
        }
    }

    private String locate(NamespaceView view, String path, long inode) {
        if (inode == 0) {
            return path;
        }
        try {
            EscapedPaths.lookup(view, mount, path);
            return path;
        } catch (NamespaceException e) {
            String renamed = e.reason() == Reason.NOT_FOUND ? EscapedPaths.of(view, mount, inode) : null;
            if (renamed == null) {
                throw e;
            }
            return renamed;
        }
    }

    /** Reads a page in the stored order. Unlike a scan, a listing fails if the mode of the directory forbids it. */
    private Page read(NamespaceView view, long directory, @Nullable FileName from) {
        List<Entry> after = namespace.readDirPlus(mount, directory, from, PAGE_SIZE + 1, view.version()).entries();
        List<Entry> entries = new ArrayList<>();
        if (from != null) {
            view.batchLookup(mount, List.of(new NamespaceView.EntryKey(directory, from))).stream()
                    .filter(Objects::nonNull).forEach(entries::add);
        }
        entries.addAll(after);
        return entries.size() > PAGE_SIZE
                ? new Page(entries.subList(0, PAGE_SIZE), entries.get(PAGE_SIZE).name().escaped())
                : new Page(entries, null);
    }

    private Page sort(NamespaceView view, long directory, ListingOrder order) {
        // The scan would return no entries instead of an error.
        namespace.readDir(mount, directory, null, 1, view.version());
        List<ListingOrder.Position> first = order.first(view, mount, directory, PAGE_SIZE + 1);
        return new Page(view.batchLookup(mount,
                first.stream().limit(PAGE_SIZE).map(one -> new NamespaceView.EntryKey(directory, one.name())).toList())
                .stream().filter(Objects::nonNull).toList(),
                first.size() > PAGE_SIZE ? first.get(PAGE_SIZE - 1).text() : null);
    }

    private List<Item> grantedItems(NamespaceView view, Set<Long> granted) {
        List<Item> items = new ArrayList<>();
        for (Attributes directory : view.batchGetAttr(mount, List.copyOf(granted))) {
            String path = directory == null ? null : EscapedPaths.of(view, mount, directory.inode());
            if (path != null) {
                items.add(new Item(path, path, Stat.of(directory)));
            }
        }
        items.sort(Comparator.comparing(Item::path));
        return items;
    }

    /** Returns the newest snapshots of a directory and its ancestors, newest first. */
    static List<Snapshot> snapshots(LocalNamespace namespace, NamespaceView view, String mount, long inode) {
        List<SnapshotInfo> all = namespace.snapshots(mount);
        if (all.isEmpty()) {
            return List.of();
        }
        Set<Long> ancestors = LongStream
                .of(Ancestors.of(mount, directory -> parentOf(view, mount, directory)).path(inode)).boxed()
                .collect(Collectors.toSet());
        return all.stream().filter(snapshot -> ancestors.contains(snapshot.rootInode()))
                .sorted(Comparator.comparingLong(SnapshotInfo::readVersion).reversed()).limit(MAX_SNAPSHOTS)
                .map(snapshot -> new Snapshot(snapshot.readVersion(), snapshot.label(), snapshot.createdAtMillis()))
                .toList();
    }

    private static long parentOf(NamespaceView view, String mount, long directory) {
        List<Long> parents = directory == Namespace.ROOT_INODE ? List.of() : view.parentsOf(mount, directory);
        return parents.isEmpty() ? Ancestors.NONE : parents.getFirst();
    }
}
