package io.nokv.server.versioning;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.VersionMerge;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The search for the versions that the pointers of one dataset name. It caches what it lists, so it serves one command. Not thread-safe. */
public final class VersionFinder {
    private final Dataset dataset;
    private final Transfers transfers;
    private final Map<SnapshotInfo, String> digests = new HashMap<>();
    private final Map<VersionName, SnapshotInfo> trials = new HashMap<>();
    /** The listing from which the next version is listed by its differences. */
    private FolderRecord known;

    public VersionFinder(Dataset dataset, Transfers transfers) {
        this(dataset, new FolderRecord(), transfers);
    }

    VersionFinder(Dataset dataset, FolderRecord known, Transfers transfers) {
        this.dataset = dataset;
        this.known = known;
        this.transfers = transfers;
    }

    /** Works like {@link #find}, but fails instead of returning null. */
    public SnapshotInfo resolve(Pointer pointer) throws IOException {
        SnapshotInfo found = find(pointer);
        if (found == null) {
            throw new IOException(
                    describeLoss(pointer.name()) + (pointer.merges().isEmpty() ? "" : ", or one that it merges")
                            + ": it was retired, you may not read it, or this is another database;"
                            + " select one that nokv log lists with nokv pull @LABEL"
                            + (pointer.digest().isEmpty()
                                    ? ""
                                    : ", or publish it again with nokv push --revive from a copy that has its files"));
        }
        return found;
    }

    /**
     * Returns the snapshot that a pointer names. For an unpublished merge, that is a {@linkplain SnapshotInfo#isTrial trial}. If the version is gone, it
     * returns a label with the same digest, or else null.
     */
    public @Nullable SnapshotInfo find(Pointer pointer) throws IOException {
        return find(pointer.name(), pointer.merges());
    }

    private @Nullable SnapshotInfo find(VersionName name, List<MergeStep> steps) throws IOException {
        SnapshotInfo found = findPublished(name);
        MergeStep step = stepOf(name, steps);
        if (found == null && step != null) {
            found = trials.containsKey(name) ? trials.get(name) : compute(step, steps);
        }
        return found != null ? found : findSubstitute(name);
    }

    static @Nullable MergeStep stepOf(VersionName name, List<MergeStep> steps) {
        return steps.stream().filter(step -> step.result().equals(name)).findFirst().orElse(null);
    }

    /** Returns the snapshot with the label of a name, if it also has its number or its files. */
    @Nullable
    SnapshotInfo findPublished(VersionName name) throws IOException {
        // A user with a grant only on a part can resolve the labels above it, but cannot list them.
        SnapshotInfo labelled = (dataset.isPart()
                ? Stream.ofNullable(dataset.labelled(name.label()))
                : dataset.versions().stream())
                .filter(one -> one.isFixed() && one.label().equals(name.label())).findFirst().orElse(null);
        if (labelled == null || name.names(labelled) || (name.isMerge() && name.digest().isEmpty())) {
            return labelled;
        }
        return name.digest().isEmpty() || !digestOf(labelled).equals(name.digest())
                ? null
                : name.isMerge() ? labelled : announce(name, labelled);
    }

    private @Nullable SnapshotInfo findSubstitute(VersionName name) throws IOException {
        SnapshotInfo equal = name.digest().isEmpty() ? null : findByDigest(name.digest());
        return equal == null ? null : announce(name, equal);
    }

    private SnapshotInfo announce(VersionName name, SnapshotInfo substitute) {
        transfers.listener.notice(describeLoss(name) + "; using the label " + substitute.label()
                + ", which has the same files, but may have other attributes");
        return substitute;
    }

    /** Returns the newest label whose tree has a digest, or null. */
    @Nullable
    SnapshotInfo findByDigest(String digest) throws IOException {
        for (SnapshotInfo label : dataset.versions()) {
            if (digestOf(label).equals(digest)) {
                return label;
            }
        }
        return null;
    }

    /** Returns the digest of a label, or the empty text if the user may not read all of it. */
    private String digestOf(SnapshotInfo label) throws IOException {
        String digest = digests.get(label);
        if (digest == null) {
            try {
                StoredTree tree = dataset.list(label, known);
                tree.hash((_, _) -> true, transfers);
                digest = tree.digest();
                known = FolderRecord.ofListing(tree);
            } catch (NamespaceException e) {
                if (e.reason() != Reason.PERMISSION_DENIED) {
                    throw e;
                }
                digest = "";
            }
            digests.put(label, digest);
        }
        return digest;
    }

    /** Repeats a merge. Returns null if one of its inputs is gone. */
    private @Nullable SnapshotInfo compute(MergeStep step, List<MergeStep> steps) throws IOException {
        SnapshotInfo base = find(step.base(), steps);
        SnapshotInfo ours = base == null ? null : find(step.ours(), steps);
        SnapshotInfo theirs = ours == null ? null : find(step.theirs(), steps);
        if (base == null || ours == null || theirs == null) {
            return null;
        }
        VersionMerge.Result result = dataset.merge(base, ours, theirs, step.winner());
        SnapshotInfo version = result.version();
        if (version == null || !(step.result().digest().isEmpty() || step.result().digest().equals(result.digest()))) {
            throw new IOException(
                    "merging " + step.theirs().label() + " into " + step.ours().label() + " does not give the files of "
                            + step.result().label()
                            + "; publish that version with nokv push --revive from a copy that has its files");
        }
        trials.put(step.result(), version);
        return version;
    }

    /** Returns the labels from which the version of a pointer is read or computed. It computes no merge. */
    public Set<SnapshotInfo> needed(Pointer pointer) throws IOException {
        Set<SnapshotInfo> labels = new HashSet<>();
        Set<VersionName> seen = new HashSet<>();
        Deque<VersionName> pending = new ArrayDeque<>(List.of(pointer.name()));
        while (!pending.isEmpty()) {
            VersionName name = pending.pop();
            MergeStep step = stepOf(name, pointer.merges());
            SnapshotInfo found = findPublished(name);
            found = found == null && step == null ? findSubstitute(name) : found;
            if (found != null) {
                labels.add(found);
            } else if (step != null) {
                step.inputs().stream().filter(seen::add).forEach(pending::push);
            }
        }
        return labels;
    }

    private String describeLoss(VersionName name) {
        return "the database does not have the version " + name.label()
                + (name.isMerge() ? "" : " at " + name.version()) + " of " + dataset.path();
    }
}
