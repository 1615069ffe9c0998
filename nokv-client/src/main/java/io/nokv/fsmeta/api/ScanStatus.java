package io.nokv.fsmeta.api;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link ScanStep}.
 *
 * @param awaited all directories that suspended grants wait for; empty after a finish or a release
 * @param kept the removed entries of this step that have custom attributes
 * @param suspended the escaped paths of the directories whose grants this step has suspended
 * @param resumed the same for resumed grants
 * @param unchanged the directories of a {@link ScanStep.Compare} that equal the source
 */
public record ScanStatus(Owners owners, List<Awaited> awaited, List<KeptAttributes.Id> kept, List<String> suspended,
        List<String> resumed, List<Long> unchanged) {
    public static final ScanStatus NONE = new ScanStatus(Owners.NONE, List.of(), List.of(), List.of(), List.of());

    public ScanStatus {
        awaited = List.copyOf(awaited);
        kept = List.copyOf(kept);
        suspended = List.copyOf(suspended);
        resumed = List.copyOf(resumed);
        unchanged = List.copyOf(unchanged);
    }

    /** Creates the result of a step that compares no directories. */
    public ScanStatus(Owners owners, List<Awaited> awaited, List<KeptAttributes.Id> kept, List<String> suspended,
            List<String> resumed) {
        this(owners, awaited, kept, suspended, resumed, List.of());
    }

    /**
     * The state in which earlier scans have left the directory of a source.
     *
     * @param hasAccumulated whether the last scan did not delete, or was made by release 0.9.0 or earlier
     * @param hasNewExclusions whether the scan leaves out more than the last one
     * @param isMerged whether an earlier release has recorded a further source of the directory
     */
    public record History(boolean hasAccumulated, boolean hasNewExclusions, boolean isMerged) {
        public static final History NONE = new History(false, false, false);
    }

    /**
     * The numbers of the sources whose entries a scan can meet. The scan takes over the entries of all others.
     *
     * @param own 0 for the dry run of a new source, and for a list that only adds to the entries of another source
     * @param last sources with higher numbers were recorded after the scan began
     * @param separate the scan must not delete their entries
     * @param joint they mirror the same tree, or a part of it. It includes {@code own} if the scan reads a subdirectory of a recorded source
     * @param enclosing null unless the scan is an import that updates a subdirectory of the source {@code own}
     */
    public record Owners(long own, long last, Set<Long> separate, Set<Long> joint, @Nullable Enclosing enclosing,
            History history) {
        public static final Owners NONE = new Owners(0, 0, Set.of(), Set.of());

        public Owners {
            separate = Set.copyOf(separate);
            joint = Set.copyOf(joint);
        }

        /** Creates the owners for a source without a history. */
        public Owners(long own, long last, Set<Long> separate, Set<Long> joint, @Nullable Enclosing enclosing) {
            this(own, last, separate, joint, enclosing, History.NONE);
        }

        /** Creates the owners for a scan that has a source of its own. */
        public Owners(long own, long last, Set<Long> separate, Set<Long> joint) {
            this(own, last, separate, joint, null);
        }

        /** Returns whether an import or a follower reads a subdirectory of a recorded source.  */
        public boolean isOfSubdirectory() {
            return joint.contains(own);
        }

        public boolean isSeparate(long source) {
            return source > last || separate.contains(source);
        }
    }

    /**
     * The recorded source of which an import updates a subdirectory.
     *
     * @param directory the target of the source; 0 if the user may not search and change all of it
     * @param path the path of the subdirectory, escaped and relative to the source
     * @param exclusions those that can affect the subdirectory
     */
    public record Enclosing(long directory, String path, ScanExclusions exclusions) {
        /** Returns the path from the subdirectory to the top of the source, with a final slash. */
        public String relativeTop() {
            return "../".repeat(path.split("/", -1).length);
        }
    }

    /** A directory of the source. {@code reusedEntry} is its former entry if that stands for another directory now, and otherwise 0. */
    public record Awaited(Sources.Identity identity, long reusedEntry) {}
}
