package io.nokv.server.versioning;

import io.nokv.fsmeta.api.SnapshotInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The text file beside a tracked folder or file, which names one fixed snapshot. It is meant for Git, so it has no
 * secret, and its reader must not trust it.
 *
 * @param version distinguishes the snapshot from a later one that reuses its label
 * @param digest the {@link TreeDigest} of the version, or empty
 * @param within the directory above {@code dataset} that has the label, or empty if the dataset itself has it
 */
public record Pointer(String mount, String dataset, boolean isFile, String label, long version, String digest,
        String within) {
    public static final String SUFFIX = ".nokv";

    /** Returns the directory that has the labels. */
    public String top() {
        return within.isEmpty() ? dataset : within;
    }

    public static Pointer read(Path file) throws IOException {
        try {
            return parse(FolderTarget.readText(file), file.toString());
        } catch (IllegalArgumentException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /** Parses the text of a pointer. {@code name} appears in errors. */
    public static Pointer parse(String text, String name) throws IOException {
        if (text.lines().anyMatch(line -> line.startsWith("<<<<<<<"))) {
            throw new IOException(name + " has a Git conflict; resolve it with nokv merge");
        }
        try {
            Map<String, String> values = FolderTarget.fields(text);
            String type = FolderTarget.required(values, "type");
            if (!List.of("file", "folder").contains(type)) {
                throw new IllegalArgumentException("the type " + type + " is unknown");
            }
            String within = values.getOrDefault("within", "");
            if (!within.isEmpty() && !FolderTarget.required(values, "dataset").startsWith(within + "/")) {
                throw new IllegalArgumentException("its dataset is not below " + within);
            }
            return new Pointer(FolderTarget.required(values, "mount"), FolderTarget.required(values, "dataset"),
                    type.equals("file"), FolderTarget.required(values, "label"),
                    Long.parseLong(FolderTarget.required(values, "version")), values.getOrDefault("digest", ""),
                    within);
        } catch (IllegalArgumentException e) {
            throw new IOException(name + " is no valid pointer: " + e.getMessage() + "; restore it from Git", e);
        }
    }

    /** Returns a pointer to another version of the same dataset. */
    public Pointer to(SnapshotInfo snapshot, String treeDigest) {
        return new Pointer(mount, dataset, isFile, snapshot.label(), snapshot.readVersion(), treeDigest, within);
    }

    public Pointer withType(boolean namesFile) {
        return new Pointer(mount, dataset, namesFile, label, version, digest, within);
    }

    public boolean names(SnapshotInfo snapshot) {
        return snapshot.readVersion() == version && snapshot.label().equals(label);
    }

    public boolean hasDatasetOf(Pointer other) {
        return mount.equals(other.mount) && dataset.equals(other.dataset) && isFile == other.isFile
                && within.equals(other.within);
    }

    public String text() {
        return "# Commit this file to Git. nokv pull fetches the version that it names.\n"
                + FolderTarget.line("type", isFile ? "file" : "folder") + FolderTarget.line("mount", mount)
                + FolderTarget.line("dataset", dataset) + FolderTarget.line("within", within)
                + FolderTarget.line("label", label)
                + FolderTarget.line("version", Long.toString(version)) + FolderTarget.line("digest", digest);
    }

    /** Replaces a file atomically and durably. */
    public void write(Path file) throws IOException {
        Path partial = file.resolveSibling(FolderState.PREFIX + "." + FileTree.fingerprint(file.toString()));
        Files.deleteIfExists(partial);
        Files.writeString(partial, text(), StandardOpenOption.CREATE_NEW);
        StateFile.sync(partial);
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        StateFile.sync(file.resolveSibling("."));
    }

    /** Returns the snapshot that the pointer names. If that is gone, it announces and returns a label with the same digest, or else null. */
    public @Nullable SnapshotInfo find(Dataset stored, Transfers transfers) throws IOException {
        // A user with a grant only on a part can resolve the labels above it, but cannot list them.
        SnapshotInfo named = (stored.isPart() ? Stream.ofNullable(stored.labelled(label)) : stored.versions().stream())
                .filter(one -> one.isFixed() && names(one)).findFirst().orElse(null);
        if (named != null || digest.isEmpty()) {
            return named;
        }
        SnapshotInfo equal = TreeDigest.find(stored, digest, label, transfers);
        if (equal != null) {
            transfers.listener.notice(describeLoss() + "; using the label " + equal.label()
                    + ", which has the same files, but may have other attributes");
        }
        return equal;
    }

    /** Works like {@link #find}, but fails instead of returning null. */
    public SnapshotInfo resolve(Dataset stored, Transfers transfers) throws IOException {
        SnapshotInfo found = find(stored, transfers);
        if (found == null) {
            throw new IOException(describeLoss() + ": it was retired, you may not read it, or this is another database;"
                    + " select one that nokv log lists with nokv pull @LABEL"
                    + (digest.isEmpty()
                            ? ""
                            : ", or publish it again with nokv push --revive from a copy that has its files"));
        }
        return found;
    }

    private String describeLoss() {
        return "the database does not have the version " + label + " at " + version + " of " + dataset;
    }
}
