package io.nokv.server.cli.inspect;

import io.nokv.lsm.EngineStats.ValueFile;
import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.Database;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code nokv vlog}. */
@Command(name = "vlog", description = {
        "Shows the storage engine's value files, and collects their garbage.",
        "Lists each file with its contents and its known garbage. The data directory must not be "
                + "in use."}, footer = {"", "Example: nokv vlog --data /var/lib/nokv --gc"})
public final class VlogCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Option(names = "--gc", description = "Collects garbage first: rewrites the tables to find all garbage, then moves the live "
            + "values out of every file that has any.")
    private boolean collect;

    @Option(names = "--json", description = "Prints JSON instead of text.")
    private boolean json;

    @Mixin
    private ConfigArguments where;

    VlogCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (Database database = collect ? where.openExistingDatabase() : where.openToRead()) {
            if (collect) {
                database.collectValues();
            }
            List<ValueFile> files = database.valueFiles();
            Table table = new Table("file", "family", "generation", "bytes", "values", "live_values", "live_bytes",
                    "garbage_bytes");
            files.forEach(file -> table.row(file.number(), file.family().name().toLowerCase(Locale.ROOT),
                    file.generation(), file.bytes(), file.values(), file.liveValues(), file.liveBytes(),
                    file.garbageBytes()));
            if (json || !files.isEmpty()) {
                table.print(terminal.out(), json);
            }
            if (!json) {
                terminal.out()
                        .println(String.format(Locale.ROOT, "%,d files, %,d bytes, %,d bytes live, %,d bytes garbage",
                                files.size(), files.stream().mapToLong(ValueFile::bytes).sum(),
                                files.stream().mapToLong(ValueFile::liveBytes).sum(),
                                files.stream().mapToLong(ValueFile::garbageBytes).sum()));
            }
            return ExitCode.OK;
        }
    }
}
