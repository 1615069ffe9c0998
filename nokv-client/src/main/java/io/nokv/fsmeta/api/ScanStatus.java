package io.nokv.fsmeta.api;

import java.util.List;
import java.util.Set;

/**
 * The result of a {@link ScanStep}.
 *
 * @param awaited all directories that suspended grants wait for; empty after a finish or a release
 * @param kept the removed entries of this step that have custom attributes
 * @param suspended the escaped paths of the directories whose grants this step has suspended
 * @param resumed the same for resumed grants
 */
public record ScanStatus(Owners owners, List<Awaited> awaited, List<KeptAttributes.Id> kept, List<String> suspended,
        List<String> resumed) {
    public static final ScanStatus NONE = new ScanStatus(Owners.NONE, List.of(), List.of(), List.of(), List.of());

    public ScanStatus {
        awaited = List.copyOf(awaited);
        kept = List.copyOf(kept);
        suspended = List.copyOf(suspended);
        resumed = List.copyOf(resumed);
    }

    /**
     * The numbers of the sources whose entries a scan can meet. The scan takes over the entries of all others.
     *
     * @param own 0 for the dry run of a new source
     * @param last sources with higher numbers were recorded after the scan began
     * @param separate the scan must not delete their entries
     * @param joint they mirror the same tree, or a part of it. It includes {@code own} if the scan reads a subdirectory of a recorded source
     */
    public record Owners(long own, long last, Set<Long> separate, Set<Long> joint) {
        public static final Owners NONE = new Owners(0, 0, Set.of(), Set.of());

        public Owners {
            separate = Set.copyOf(separate);
            joint = Set.copyOf(joint);
        }

        /** Returns whether an import or a follower reads a subdirectory of a recorded source. A server of release 0.8.0 never reports that. */
        public boolean isOfSubdirectory() {
            return joint.contains(own);
        }

        public boolean isSeparate(long source) {
            return source > last || separate.contains(source);
        }
    }

    /** A directory of the source. {@code reusedEntry} is its former entry if that stands for another directory now, and otherwise 0. */
    public record Awaited(Sources.Identity identity, long reusedEntry) {}
}
