package io.nokv.load.directory;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.load.posix.Posix;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.TargetDirectory;
import io.nokv.load.tree.TreeWriter;

/** One import of a local directory. Call {@link #run} once; other threads may read the progress meanwhile. */
public final class TreeImport {
    private final Namespace namespace;
    private final ImportOptions options;
    private final Tally tally = new Tally();

    public TreeImport(Namespace namespace, ImportOptions options) {
        this.namespace = namespace;
        this.options = options;
    }

    /** Returns the number of entries read so far. */
    public long entriesSoFar() {
        return tally.entries();
    }

    /** Returns the directory that is being read, or an empty string before the first. */
    public String directoryNow() {
        return tally.directory();
    }

    /**
     * Runs the import. After a failure, the committed entries stay, and the same import continues from there.
     *
     * @throws PosixException if the source cannot be read at all
     * @throws NamespaceException if the namespace rejects a change or fails
     */
    public ImportReport run() {
        long start = System.nanoTime();
        if (!options.dryRun()) {
            // It rejects a retired mount even if the import has nothing to write.
            namespace.registerMount(options.mount());
        }
        TargetDirectory target = TargetDirectory.existing(namespace, options.mount(), options.target(),
                options.dryRun());
        LoadOptions writing = new LoadOptions(true, options.delete(), options.dryRun(), options.stepsPerTransaction(),
                options.inFlight());
        LoadCounters counters = new LoadCounters();
        try (Posix posix = Posix.open()) {
            DirectorySource source = new DirectorySource(options, tally, posix);
            try (TreeWriter writer = new TreeWriter(namespace, target, writing, source, counters)) {
                source.read(writer);
                writer.finish();
            }
        } catch (NamespaceException e) {
            throw TreeWriter.isConcurrentChange(e)
                    ? new NamespaceException(e.reason(),
                            "another client is changing the mount: " + e.getMessage() + "; repeat the import to resume",
                            e)
                    : e;
        }
        return tally.report(counters, System.nanoTime() - start);
    }
}
