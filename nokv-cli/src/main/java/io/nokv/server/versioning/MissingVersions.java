package io.nokv.server.versioning;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.TreeDigest;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The publication of the versions of one dataset that pointers name and the server lacks. It computes a merge from its inputs. It takes any other version
 * from a cached listing, with the bytes in the folder, the cache and the parent. No such version changes the dataset's path. Not thread-safe.
 */
public final class MissingVersions {
    private final TrackedPath path;
    private final Dataset dataset;
    private final @Nullable WorkingCopy copy;
    private final FileCache cache;
    private final Transfers transfers;
    private final boolean isDryRun;
    private final VersionFinder finder;
    /** The versions of the handled pointers, unless they stay missing. */
    private final Map<VersionName, SnapshotInfo> versions = new HashMap<>();
    private final Map<VersionName, SnapshotInfo> published = new HashMap<>();
    private final Set<VersionName> handled = new HashSet<>();
    /** Null until a version needs its bytes. */
    private @Nullable LocalTree folder;

    /** The outcome for one pointer. */
    public sealed interface Outcome {}

    public record Present(SnapshotInfo version) implements Outcome {}

    /** A new version. It is null in a dry run. */
    public record Published(@Nullable SnapshotInfo version, Report report) implements Outcome {}

    public record Retired() implements Outcome {}

    public record Lost(String reason) implements Outcome {}

    /** @param copy null if the work tree lacks the path */
    public MissingVersions(TrackedPath path, Dataset dataset, @Nullable WorkingCopy copy, FileCache cache,
            Transfers transfers, boolean isDryRun) {
        this.path = path;
        this.dataset = dataset;
        this.copy = copy;
        this.cache = cache;
        this.transfers = transfers;
        this.isDryRun = isDryRun;
        this.finder = copy == null ? new VersionFinder(dataset, transfers) : copy.finder();
    }

    /** Returns the version that this command has published for a pointer, or null. */
    public @Nullable SnapshotInfo published(Pointer pointer) {
        return published.get(pointer.name());
    }

    public boolean hasHandled(Pointer pointer) {
        return handled.contains(pointer.name());
    }

    /**
     * Makes sure that the server has the version of a pointer. The caller passes parents first.
     *
     * @param named null unless the user has named this version, which may then be a retired one. An empty name stands for its former label
     */
    public Outcome publish(PointerChange change, @Nullable CommitLabel named) throws IOException {
        Pointer pointer = change.pointer();
        // A more distant ancestor is no parent, because a merge from it could bring back removed files.
        SnapshotInfo parent = null;
        for (Pointer earlier : change.before()) {
            parent = parent != null
                    ? parent
                    : handled.contains(earlier.name())
                            ? versions.get(earlier.name())
                            : finder.findPublished(earlier.name());
        }
        Outcome outcome = publish(pointer, parent, named);
        SnapshotInfo version = switch (outcome) {
            case Present present -> present.version;
            case Published(SnapshotInfo created, _) when created != null -> {
                published.put(pointer.name(), created);
                yield created;
            }
            case Published _,Retired _,Lost _ -> null;
        };
        handled.add(pointer.name());
        versions.compute(pointer.name(), (_, _) -> version);
        return outcome;
    }

    private Outcome publish(Pointer pointer, @Nullable SnapshotInfo parent, @Nullable CommitLabel named)
            throws IOException {
        SnapshotInfo found = finder.findPublished(pointer.name());
        if (found == null && named == null && dataset.isRetired(pointer.name())) {
            return new Retired();
        }
        found = found != null ? found : finder.find(pointer);
        if (found != null && !found.isTrial()) {
            return new Present(found);
        }
        if (found != null) {
            SnapshotInfo merge = isDryRun ? null : publishMerge(pointer, found, named);
            return new Published(merge,
                    new Report(merge == null ? 0 : merge.readVersion(), new TreeMap<>(), new TreeSet<>(), 0, 0, 0));
        }
        return revive(pointer, parent, labelOf(pointer, named));
    }

    /** Returns the former label of a version if that is free, and otherwise a name that is derived from it. */
    private CommitLabel labelOf(Pointer pointer, @Nullable CommitLabel named) {
        String name = named != null && !named.name().isEmpty()
                ? named.name()
                : dataset.labelled(pointer.label()) == null
                        ? pointer.label()
                        : pointer.label() + "-" + FileTree.fingerprint(pointer.text()).substring(0, 6);
        String message = named != null && !named.message().isEmpty()
                ? named.message()
                : pointer.merges().isEmpty() ? "" : pointer.merges().getLast().message();
        return new CommitLabel(name, message, System.getProperty("user.name", ""));
    }

    /** Publishes the trial of a pointer's merge. */
    public SnapshotInfo publishMerge(Pointer pointer, SnapshotInfo trial, @Nullable CommitLabel named)
            throws IOException {
        try {
            return dataset.publish(trial, labelOf(pointer, named), false, true);
        } catch (NamespaceException e) {
            // A colleague may have published the same merge meanwhile.
            SnapshotInfo earlier = e.reason() == Reason.ALREADY_EXISTS ? finder.findPublished(pointer.name()) : null;
            if (earlier == null) {
                throw e;
            }
            return earlier;
        }
    }

    private Outcome revive(Pointer lost, @Nullable SnapshotInfo parent, CommitLabel label) throws IOException {
        if (lost.digest().isEmpty() || dataset.isPart()) {
            return new Lost("the pointer of " + path.relative() + (dataset.isPart()
                    ? " names only a part of its version; revive the version from a copy of the whole dataset"
                    : " has no digest, so nothing proves that these are the files of " + lost.label()));
        }
        folder = folder != null || copy == null ? folder : copy.hashed();
        NavigableMap<String, Item> listing = folder != null && TreeDigest.of(folder.items).equals(lost.digest())
                ? folder.items
                : null;
        CachedListings.Found cached = listing != null
                ? null
                : new CachedListings(path.stateDirectory()).find(lost.name());
        listing = cached == null ? listing : StoredTree.cached(cached.record()).versioned();
        if (listing == null) {
            return new Lost(path.relative() + " does not have exactly the files of " + lost.label()
                    + ", nor their listing; undo your changes, or revive it from another copy");
        }
        StoredTree base = dataset.listOrEmpty(parent, new FolderRecord());
        StoredTree similar = parent != null
                ? base
                : dataset.listOrEmpty(dataset.versions().stream().findFirst().orElse(null), new FolderRecord());
        RevivedTree tree = new RevivedTree(listing, folder, cache, similar);
        if (!tree.missing.isEmpty()) {
            return new Lost("neither " + path.relative() + " nor the cache has the bytes of "
                    + Report.sample(tree.missing) + " in " + lost.label() + "; revive it from another copy");
        }
        transfers.listener.warn(WarningCode.ALTERED_ATTRIBUTES,
                "the owners, extended attributes and parents of " + lost.label() + " are lost; the new version has "
                        + (parent == null
                                ? "only its files"
                                : "its files, and the attributes of its new parent " + parent.label()));
        // Before format 10, every version replaces the live directory.
        Report report = new VersionPush(dataset, new ComposedTree(tree), parent, base, new FolderRecord(),
                Report.between(base.items, tree.items),
                new Push.Options(label, false, false, isDryRun, dataset.hasBranches()), transfers).reusing(similar)
                .run();
        if (!report.conflicts().isEmpty()) {
            return new Lost(WorkingCopy.explainUnlabelled(dataset).apply(Report.sample(report.conflicts())));
        }
        return new Published(isDryRun ? null : dataset.version(label.name()), report);
    }
}
