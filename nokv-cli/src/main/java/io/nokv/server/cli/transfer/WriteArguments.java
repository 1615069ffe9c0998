package io.nokv.server.cli.transfer;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.system.LocalFile;
import io.nokv.load.tree.LoadOptions;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that {@code nokv load} and {@code nokv import} share. */
final class WriteArguments {
    @Option(names = "--delete", description = "Deletes the entries in the target directory that are not in the source, including entries that other clients "
            + "created. It keeps the entries of other sources, and files whose bytes NoKV stores. nokv load also needs --sync.")
    boolean delete;

    @Option(names = "--replace", description = "Works like --delete, but also replaces a different source that has the target directory.")
    boolean replace;

    @Option(names = "--mirror", description = "Works like --replace, but also deletes the entries of nested sources, and files whose bytes NoKV stores.")
    boolean mirror;

    @Option(names = {"-n", "--dry-run"}, description = "Prints what would change, without changing anything.")
    boolean dryRun;

    @Option(names = "--batch", paramLabel = "N", description = "The number of steps per transaction, 1 to 5000. Default: 1000.")
    int batch = 1_000;

    @Option(names = "--in-flight", paramLabel = "N", description = "The number of concurrent transactions, 1 to 64. Default: 4.")
    int inFlight = 4;

    @Option(names = "--json", description = "Prints the summary as JSON.")
    boolean json;

    @Option(names = "--rejects", paramLabel = "FILE", description = "Writes the rows or keys that cannot be loaded to this CSV file. The command then loads "
            + "the rest and exits with 0.")
    @Nullable
    Path rejects;

    @Option(names = "--temp-dir", paramLabel = "DIR", description = "The directory for the temporary files that sort a large list. Default: the system's "
            + "temporary directory.")
    private @Nullable Path temporary;

    LoadOptions options(boolean sync) {
        if (batch < 1 || batch > 5_000) {
            throw new CommandFailure(ExitCode.USAGE, "--batch must be between 1 and 5000, not " + batch);
        }
        if (inFlight < 1 || inFlight > 64) {
            throw new CommandFailure(ExitCode.USAGE, "--in-flight must be between 1 and 64, not " + inFlight);
        }
        return new LoadOptions(sync, deletingOption() != null, dryRun, batch, inFlight).withReach(
                mirror ? LoadOptions.Reach.ALL : replace ? LoadOptions.Reach.REPLACED : LoadOptions.Reach.UNOWNED);
    }

    /** Returns the widest of the options that request deletions, or null. */
    @Nullable
    String deletingOption() {
        return mirror ? "--mirror" : replace ? "--replace" : delete ? "--delete" : null;
    }

    TemporarySpace scratch() {
        if (temporary != null && !(Files.isDirectory(temporary) && Files.isWritable(temporary))) {
            throw new CommandFailure(ExitCode.USAGE, "--temp-dir " + temporary + " is not a writable directory");
        }
        return temporary == null ? LocalFile.temporarySpace() : LocalFile.temporarySpace(temporary);
    }
}
