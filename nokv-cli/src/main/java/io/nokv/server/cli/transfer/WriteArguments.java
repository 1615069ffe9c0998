package io.nokv.server.cli.transfer;

import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.load.LoadOptions;
import io.nokv.sql.input.TempDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that {@code nokv load} and {@code nokv import} share. */
final class WriteArguments {
    @Option(names = "--delete", description = "Deletes from the directory of the mount what the source does not have, whoever made it.")
    boolean delete;

    @Option(names = {"-n", "--dry-run"}, description = "Changes nothing and prints what would be done.")
    boolean dryRun;

    @Option(names = "--batch", paramLabel = "N", description = "Steps per transaction, 1 to 5000; default: 1000.")
    int batch = 1_000;

    @Option(names = "--in-flight", paramLabel = "N", description = "Transactions at once, 1 to 64; default: 4.")
    int inFlight = 4;

    @Option(names = "--json", description = "Prints what was done as JSON.")
    boolean json;

    @Option(names = "--rejects", paramLabel = "FILE", description = "Writes the rows or keys that cannot be loaded to this CSV file, loads the others, and ends with 0.")
    @Nullable
    Path rejects;

    @Option(names = "--temp-dir", paramLabel = "DIR", description = "The directory in which a large list is sorted; default: that of the system.")
    private @Nullable Path temporary;

    LoadOptions options(boolean sync) {
        if (batch < 1 || batch > 5_000 || inFlight < 1 || inFlight > 64) {
            throw new CommandFailure(ExitCode.USAGE, "--batch is 1 to 5000 and --in-flight 1 to 64");
        }
        return new LoadOptions(sync, delete, dryRun, batch, inFlight);
    }

    TempDirectory scratch() {
        if (temporary != null && !(Files.isDirectory(temporary) && Files.isWritable(temporary))) {
            throw new CommandFailure(ExitCode.USAGE, "--temp-dir " + temporary + " is not a writable directory");
        }
        return temporary == null ? TempDirectory.system() : new TempDirectory(temporary, Long.MAX_VALUE);
    }
}
