package io.nokv.fsmeta.api;

import java.util.List;

/** A step that a scan records for its target directory. Each one can be repeated. */
public sealed interface ScanStep {
    /**
     * Finds or creates the source, and returns the others whose entries the scan can meet. It fails with ALREADY_EXISTS if a different source has the
     * directory.
     *
     * @param address for a file tree, a {@code file:} URL with the name of the scanning host
     * @param top the identity of the source's top directory, with zeros if it has none
     * @param mirrors whether the scan also deletes stored bytes. It implies {@code replaces}
     * @param isDryRun whether nothing is stored
     * @param exclusions they replace those of the source, unless the scan reads only a subdirectory
     * @param alias a second address of a file tree, with or without its symlinks, and without a host; empty if there is none
     * @param instance the endpoint of a bucket, or the boot id of the kernel that has a local file system; empty if unknown
     * @param replaces whether the scan takes the place of the sources that have the directory
     * @param standsAlone whether a subdirectory of a source gets a record of its own
     */
    record Begin(String address, Import.Kind kind, Sources.Identity top, boolean deletes, boolean mirrors,
            boolean isDryRun, ScanExclusions exclusions, String alias, String instance, boolean replaces,
            boolean standsAlone) implements ScanStep {
        /** Creates the first step of a scan that has only one address. */
        public Begin(String address, Import.Kind kind, Sources.Identity top, boolean deletes, boolean mirrors,
                boolean isDryRun, ScanExclusions exclusions) {
            this(address, kind, top, deletes, mirrors, isDryRun, exclusions, "", "", false, false);
        }

        /** Creates the first step of a scan without exclusions. */
        public Begin(String address, Import.Kind kind, Sources.Identity top, boolean deletes, boolean mirrors,
                boolean isDryRun) {
            this(address, kind, top, deletes, mirrors, isDryRun, ScanExclusions.NONE);
        }

        public Begin asDryRun() {
            return new Begin(address, kind, top, deletes, mirrors, true, exclusions, alias, instance, replaces,
                    standsAlone);
        }
    }

    /** The number of a directory's entries in the source, and the sum of their {@link EntryDigest}s. */
    record Listing(long directory, long entries, long digest) {}

    /** Finds the directories whose stored entries equal those of the source. Subdirectories count only with their names. */
    record Compare(List<Listing> listings) implements ScanStep {
        public Compare {
            listings = List.copyOf(listings);
        }
    }

    /** Deletes the record of a source of the directory, if it exists. The entries stay. */
    record Drop(long number) implements ScanStep {}

    /** Stores the result of a scan. The server sets its start. A scan of a subdirectory updates only the facts about that subdirectory. */
    record Finish(long number, Import.Coverage coverage) implements ScanStep {}

    /**
     * An entry that is about to be removed or replaced.
     *
     * @param path relative to the target, with one character per byte; empty if unknown
     * @param names the attributes to keep; empty for all custom ones
     */
    record Departure(String path, long inode, KeptAttributes.Fate fate, List<XattrName> names, long heir,
            long notBeforeMillis) {
        public Departure {
            names = List.copyOf(names);
        }
    }

    /**
     * Keeps the custom attributes of entries, and suspends the grants of the directories that are about to be removed.
     *
     * @param imported the attributes that come from the source although no entry lists them
     * @param onlyGrants whether the source owns all attributes, so that none is kept
     */
    record Keep(List<Departure> departures, List<XattrName> imported, boolean onlyGrants) implements ScanStep {
        public Keep {
            departures = List.copyOf(departures);
            imported = List.copyOf(imported);
        }
    }

    /** Deletes the {@code settled} rows of kept attributes, and only the pending ones of those that are {@code decided}. */
    record Release(List<KeptAttributes.Id> settled, List<KeptAttributes.Id> decided) implements ScanStep {
        public Release {
            settled = List.copyOf(settled);
            decided = List.copyOf(decided);
        }
    }

    /** Suspends the grants of an entry that is about to stand for another directory of the source. The target keeps its grants unless a source is above it. */
    record SuspendGrants(long directory) implements ScanStep {}

    /** Resumes the suspended grants whose directories have returned, and moves the grants that are bound to paths. */
    record SettleGrants() implements ScanStep {}
}
