package io.nokv.server.cli.transfer;

import io.nokv.base.error.WarningCode;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.load.input.Cells;
import io.nokv.load.input.InputException;
import io.nokv.load.input.InputFile;
import io.nokv.load.input.InputOptions;
import io.nokv.load.input.Row;
import io.nokv.load.input.RowSource;
import io.nokv.load.list.NumberValues;
import io.nokv.load.purge.PurgeCheck;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv recheck}. */
@Command(name = "recheck", sortOptions = false, description = {
        "Checks a purge list against the source, and prints the files that are still unused.",
        "Each path ends with a NUL, for xargs -0. The other files are reported on the error stream. Nothing is deleted."}, footer = {
                "", "Example: nokv recheck purge.csv --cutoff 2026-01-31T00:00Z | xargs -0 -r ls -l --"})
public final class RecheckCommand implements Callable<Integer> {
    private static final List<String> COLUMNS = List.of("path", "source_inode", "size", "mtime_ns", "source_ctime_ns");

    private final Terminal terminal;

    @Parameters(paramLabel = "LIST", description = "A query's rows as CSV or TSV, with the columns source_path or path, source_inode, size, mtime_ns and source_ctime_ns. "
            + "Use - for standard input.")
    private Path list = Path.of("");

    @Option(names = "--cutoff", paramLabel = "TIME", required = true, description = "Keeps the files that were read or written at this time or later. The time needs a zone, as in 2026-01-31T00:00Z.")
    private String cutoff = "";

    @Option(names = "--uid", paramLabel = "UID", description = "Checks only the rows that have this value in the column uid.")
    private @Nullable Long uid;

    @Option(names = "--allow-noatime", description = "Accepts file systems that may not record reads: those with noatime, FUSE and CephFS. Files in daily use can look "
            + "unused there. Without this option, an unknown type causes a warning.")
    private boolean allowsNoatime;

    @Mixin
    @Nullable
    HelpOption help;

    private long printed;
    private long kept;
    private long failed;
    private long missing;

    RecheckCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        String symlink;
        try (PurgeCheck check = new PurgeCheck(cutoff(), allowsNoatime,
                warning -> terminal.warn(WarningCode.UNRELIABLE_TIMES, warning));
                InputFile input = new InputFile(
                        list.toString().equals("-") ? terminal.in() : Files.newInputStream(list))) {
            RowSource rows = input.rows(list.toString(), null, new InputOptions(Map.of("spaces", "keep"), false),
                    cells -> columnsOf(cells).contains("path"), TemporarySpace.of(() -> {
                        throw new InputException("it must be CSV or TSV, not Parquet");
                    }));
            for (Row row = rows.next(); row != null; row = rows.next()) {
                List<String> columns = columnsOf(rows.columns());
                requireColumns(columns);
                try {
                    check(check, columns, row);
                } catch (InputException | NamespaceException e) {
                    failed++;
                    terminal.err().println("cannot check line " + row.line() + ": " + e.getMessage());
                }
            }
            symlink = check.sourceSymlink();
        } catch (IOException | InputException e) {
            throw new CommandFailure(ExitCode.FAILED,
                    "cannot read " + list + ": " + (e instanceof InputException ? e.getMessage() : e));
        }
        terminal.err().println(printed + " unchanged, " + kept + " kept, " + failed + " not checked");
        if (symlink != null) {
            throw new CommandFailure(ExitCode.FAILED, symlink + ", so the files below it were not checked;"
                    + " if it leads to an imported tree, replace it by its target in the list,"
                    + " or import the tree again and select source_path");
        }
        if (missing > 0 && missing == printed + kept) {
            throw new CommandFailure(ExitCode.FAILED, "no path of the list starts with a directory of this machine,"
                    + " so they seem to be paths in NoKV; select source_path instead of path, and run recheck on source_host");
        }
        return failed == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    private Instant cutoff() {
        try {
            Instant time = OffsetDateTime.parse(cutoff.replace(' ', 'T')).toInstant();
            if (time.isAfter(Instant.now())) {
                throw new CommandFailure(ExitCode.USAGE,
                        "--cutoff " + cutoff + " is in the future, so every file would count as unused");
            }
            return time;
        } catch (DateTimeParseException _) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--cutoff must be a time with a zone, such as 2026-01-31T08:30Z, not " + cutoff);
        }
    }

    /** Returns the names in lower case. The column {@code source_path} takes the place of {@code path} if the list has no such column. */
    private static List<String> columnsOf(List<String> header) {
        List<String> names = header.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
        return names.contains("path")
                ? names
                : names.stream().map(name -> name.equals("source_path") ? "path" : name).toList();
    }

    private void requireColumns(List<String> columns) {
        if (!columns.containsAll(COLUMNS) || (uid != null && !columns.contains("uid"))) {
            throw new InputException(
                    "it needs a header with the columns " + String.join(", ", COLUMNS) + (uid == null ? "" : ", uid"));
        }
    }

    private void check(PurgeCheck check, List<String> columns, Row row) {
        if (row.error() != null) {
            throw new InputException(row.error());
        } else if (uid != null && number(columns, row, "uid") != uid) {
            return;
        }
        String path = Cells.text(cell(columns, row, "path"));
        PurgeCheck.Objection objection = check
                .check(new PurgeCheck.Candidate(path, number(columns, row, "source_inode"),
                        number(columns, row, "size"), number(columns, row, "mtime_ns"),
                        number(columns, row, "source_ctime_ns")));
        if (objection == null) {
            print(NameEscapes.unescape(path));
        } else if (objection.isError()) {
            throw new InputException(path + ": " + objection.reason());
        } else {
            kept++;
            missing += objection.isMissingTree() ? 1 : 0;
            terminal.err().println("keeping " + path + ": " + objection.reason());
        }
    }

    /** A pipe takes one write of a path whole. The start of a path, which a kill could otherwise leave, may name another file. */
    private void print(byte[] path) {
        terminal.data().write(Arrays.copyOf(path, path.length + 1), 0, path.length + 1);
        if (terminal.data().checkError()) {
            throw new CommandFailure(ExitCode.FAILED, "cannot write to standard output");
        }
        printed++;
    }

    private static Object cell(List<String> columns, Row row, String column) {
        Object value = row.get(columns.indexOf(column));
        if (value == null) {
            throw new InputException(column + " is NULL; only an import of a file tree records it");
        }
        return value;
    }

    private static long number(List<String> columns, Row row, String column) {
        return NumberValues.integer(column, cell(columns, row, column));
    }
}
