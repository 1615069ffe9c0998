package io.nokv.server.cli.namespace;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.support.Times;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv snapshot schedule}. */
@Command(name = "schedule", description = {"Sets, removes or lists snapshot schedules.",
        "The server takes snapshots of the directory, and keeps the first one of each of the last hours, days and weeks. Without PATH, the command lists the schedules of the mount."}, footer = {
                "", "Example: nokv snapshot schedule /datasets --hourly 24 --daily 30 --weekly 52"})
final class SnapshotScheduleCommand extends NamespaceCommand.InMount implements NamespaceCommand.Inspection {
    @Parameters(paramLabel = "PATH", arity = "0..1", description = "The directory, or its inode number.")
    private @Nullable String path;

    @Option(names = "--hourly", paramLabel = "N", description = "The number of hourly snapshots to keep. Default: unchanged, or 0 for a new schedule.")
    private @Nullable Integer hourly;

    @Option(names = "--daily", paramLabel = "N", description = "The number of daily snapshots to keep. Default: unchanged, or 0 for a new schedule.")
    private @Nullable Integer daily;

    @Option(names = "--weekly", paramLabel = "N", description = "The number of weekly snapshots to keep. Default: unchanged, or 0 for a new schedule.")
    private @Nullable Integer weekly;

    @Option(names = "--remove", description = "Removes the schedule. Its snapshots stay until you retire them.")
    private boolean remove;

    private int retiring = SnapshotSchedule.NOT_COUNTED;

    SnapshotScheduleCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public boolean onlyReads() {
        return path == null || (!remove && hourly == null && daily == null && weekly == null);
    }

    @Override
    protected Table ask(Namespace namespace) {
        List<Integer> given = Stream.of(hourly, daily, weekly).filter(Objects::nonNull).toList();
        boolean keeps = given.stream().anyMatch(count -> count != 0);
        if (path == null ? keeps || remove : remove ? keeps : given.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE,
                    "specify PATH with either --remove or at least one of --hourly, --daily and --weekly; to list the schedules, specify none of them");
        }
        if (path == null) {
            return table(namespace.snapshotSchedules(mount()));
        }
        long root = path.matches("[0-9]{1,18}")
                ? Long.parseLong(path)
                : NamespacePath.find(namespace, mount(), path).inode();
        SnapshotSchedule result = remove
                ? namespace.scheduleSnapshots(mount(), root, 0, 0, 0)
                : change(namespace, root);
        retiring = result.retiring();
        return table(List.of(result));
    }

    /** Sets the given numbers and keeps the others, because a number that drops to 0 retires snapshots. */
    private SnapshotSchedule change(Namespace namespace, long root) {
        Optional<SnapshotSchedule> old = namespace.snapshotSchedules(mount()).stream()
                .filter(one -> one.rootInode() == root).findFirst();
        int hours = hourly != null ? hourly : old.map(SnapshotSchedule::hourly).orElse(0);
        int days = daily != null ? daily : old.map(SnapshotSchedule::daily).orElse(0);
        int weeks = weekly != null ? weekly : old.map(SnapshotSchedule::weekly).orElse(0);
        if (hours == 0 && days == 0 && weeks == 0) {
            throw new CommandFailure(ExitCode.USAGE,
                    "the schedule would keep no snapshots; to remove it, specify --remove");
        }
        return namespace.scheduleSnapshots(mount(), root, hours, days, weeks);
    }

    @Override
    protected Optional<String> summary() {
        return retiring == SnapshotSchedule.NOT_COUNTED
                ? Optional.empty()
                : Optional.of("This change retires " + retiring + (retiring == 1 ? " snapshot." : " snapshots."));
    }

    private static Table table(List<SnapshotSchedule> schedules) {
        Table table = new Table("mount", "root_inode", "hourly", "daily", "weekly", "last_taken_at", "problem");
        schedules.forEach(one -> table.row(one.mount(), one.rootInode(), one.hourly(), one.daily(), one.weekly(),
                Times.ofMillis(one.lastTakenAtMillis()), one.problem()));
        return table;
    }
}
