package io.nokv.server.cli.inspect;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.lsm.ManifestContents;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.DataDirectory;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code nokv manifest}. */
@Command(name = "manifest", description = {
        "Shows the storage engine's manifest.",
        "Lists the tables by level, the value files, and the oldest part of the log that is still "
                + "needed. The data directory must not be in use. The command reads only the manifest, so "
                + "it works even if the database cannot be opened."}, footer = {
                        "", "Example: nokv manifest --data /var/lib/nokv --json"})
public final class ManifestCommand implements Callable<Integer> {
    private static final JsonMapper JSON = JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).enable(SerializationFeature.INDENT_OUTPUT)
            .build();

    private final Terminal terminal;

    @Option(names = "--json", description = "Prints JSON instead of text.")
    private boolean json;

    @Mixin
    private ConfigArguments where;

    ManifestCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws JsonProcessingException {
        where.requireDatabase();
        ManifestContents contents = ManifestContents.read(new RealVfs(where.dataDirectory()), DataDirectory.ENGINE);
        if (json) {
            terminal.out().println(JSON.writeValueAsString(contents));
        } else {
            print(contents);
        }
        return ExitCode.OK;
    }

    private void print(ManifestContents contents) {
        terminal.out().println(String.format(Locale.ROOT,
                "manifest %d: %,d edits, log starts at segment %d, flushed up to sequence %d, next file %d",
                contents.number(), contents.edits(), contents.firstSegment(), contents.flushedSequence(),
                contents.nextNumber()));
        if (!contents.tables().isEmpty()) {
            Table tables = new Table("level", "table", "bytes", "entries", "deletions", "ranges", "from_sequence",
                    "to_sequence", "smallest", "largest");
            contents.tables().forEach(t -> tables.row(t.level(), t.number(), t.bytes(), t.entries(), t.deletions(),
                    t.rangeDeletions(), t.minSequence(), t.maxSequence(), t.smallest(), t.largest()));
            tables.print(terminal.out(), false);
        }
        if (!contents.valueFiles().isEmpty()) {
            Table files = new Table("value_file", "bytes", "family", "generation", "values");
            contents.valueFiles().forEach(f -> files.row(f.number(), f.bytes(),
                    f.family().name().toLowerCase(Locale.ROOT), f.generation(), f.values()));
            files.print(terminal.out(), false);
        }
    }
}
