package io.nokv.server.cli.transfer;

import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.merge.VersionHistory;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.support.Times;
import io.nokv.server.versioning.Dataset;
import io.nokv.server.versioning.Pointer;
import io.nokv.server.versioning.TrackedPath;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv log}: lists the versions of tracked paths. */
@Command(name = "log", description = {"Lists the versions of tracked folders and files, with their parents.",
        "It includes all branches, and the retired versions from which others descend."}, footer = {"",
                "Example: nokv log images"})
public final class LogCommand implements Callable<Integer> {
    @Parameters(arity = "0..1", paramLabel = "PATH", description = "The tracked path. Default: the folder around the working directory, or all of them.")
    private @Nullable String argument;

    @Option(names = "--json", description = "Prints JSON instead of a table.")
    private boolean json;

    @Mixin
    private NamespaceArguments where = new NamespaceArguments();

    private final Terminal terminal;

    public LogCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Table table = new Table("path", "label", "parents", "state", "created_at", "author", "message", "shown");
        try (TrackedSession session = new TrackedSession(where, terminal, S3Settings.DEFAULT)) {
            for (TrackedPath path : TrackedSession.require(argument, terminal)) {
                Pointer pointer = Pointer.read(path.pointerFile());
                Dataset dataset = session.open(path, pointer);
                VersionHistory history = dataset.history();
                SnapshotInfo shown = dataset.shown();
                for (VersionHistory.Node node : history.nodes()) {
                    List<String> parents = node.parents().stream().map(history::nameOf).toList();
                    SnapshotInfo kept = node.snapshot();
                    table.row(path.relative(), node.label(), json ? parents : String.join(", ", parents),
                            kept == null
                                    ? "retired"
                                    : node.version() == pointer.version()
                                            || (pointer.name().isMerge() && node.label().equals(pointer.label()))
                                                    ? "current"
                                                    : "kept",
                            kept == null ? null : Times.ofMillis(kept.createdAtMillis()),
                            kept == null ? null : Objects.requireNonNull(kept.fixed()).author(),
                            kept == null ? null : VersionHistory.message(kept), kept != null && kept.equals(shown));
                }
            }
        } catch (IOException | InvalidPathException e) {
            throw FolderCommand.failure("list the versions", e);
        }
        table.print(terminal.out(), json);
        return ExitCode.OK;
    }
}
