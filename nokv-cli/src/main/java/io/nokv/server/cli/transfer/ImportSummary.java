package io.nokv.server.cli.transfer;

import io.nokv.base.error.Warning;
import io.nokv.base.error.WarningCode;
import io.nokv.load.directory.ImportReport;
import io.nokv.server.cli.support.HeapPeak;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.log.Amounts;
import io.nokv.sqlline.ControlCharacters;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** What an import did, for people and for programs. */
public final class ImportSummary {
    private ImportSummary() {}

    /**
     * Prints the warnings and the summary. A terminal gets sentences, and a pipe gets all counters.
     *
     * @param target the directory in the mount
     * @param databaseBytes the size of the data directory, or -1 if it is on a server
     */
    public static void print(Terminal terminal, ImportReport report, String target, long databaseBytes) {
        for (Warning warning : report.warnings()) {
            terminal.warn(warning.code(), warning.text());
        }
        long told = report.warnings().size();
        long all = report.vanished() + report.failed();
        if (all > told) {
            terminal.warn(WarningCode.UNREAD_SOURCE, (all - told) + " more warnings were not shown");
        }
        if (terminal.outputIsTerminal()) {
            explain(terminal, report, target);
            return;
        }
        line(terminal, "%,d entries: %,d directories, %,d files, %,d symlinks, %,d special; %,d further hard links",
                report.entries(), report.directories(), report.files(), report.symlinks(), report.special(),
                report.links());
        line(terminal,
                "%,d bytes; %,d created, %,d updated, %,d deleted, %,d unchanged, %,d excluded, %,d disappeared, %,d failed",
                report.bytes(), report.created(), report.updated(), report.deleted(), report.unchanged(),
                report.excluded(), report.vanished(), report.failed());
        if (!report.retained().isEmpty()) {
            terminal.out().println(ControlCharacters.escape(report.retained()));
        }
        line(terminal, "%.2f s, %,.0f entries/s, %,d transactions, peak heap at most %,d MiB",
                report.elapsedNanos() / 1e9, report.entriesPerSecond(), report.transactions(),
                HeapPeak.bytes() >> 20);
        if (databaseBytes >= 0 && report.entries() > 0) {
            line(terminal, "database: %,d bytes, %,d per imported entry", databaseBytes,
                    databaseBytes / report.entries());
        }
    }

    private static void explain(Terminal terminal, ImportReport report, String target) {
        line(terminal, "%s: %s and %s, %s, read in %s", ControlCharacters.escape(target),
                Amounts.count(report.entries() - report.directories(), "file", "files"),
                Amounts.count(report.directories(), "directory", "directories"), Amounts.bytes(report.bytes()),
                Amounts.time(report.elapsedNanos()));
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put("new", report.created());
        counts.put("updated", report.updated());
        counts.put("deleted", report.deleted());
        counts.put("excluded", report.excluded());
        counts.put("removed from the source meanwhile", report.vanished());
        counts.put("failed", report.failed());
        counts.values().removeIf(count -> count == 0);
        line(terminal, "%s", counts.isEmpty()
                ? "No entry has changed."
                : counts.entrySet().stream()
                        .map(each -> String.format(Locale.ROOT, "%,d %s", each.getValue(), each.getKey()))
                        .collect(Collectors.joining(", ", "Entries: ", ".")));
        if (!report.retained().isEmpty()) {
            terminal.out().println(ControlCharacters.escape(report.retained()));
        }
    }

    static Table table(ImportReport report, long databaseBytes) {
        Table table = new Table("entries", "directories", "files", "symlinks", "special", "links", "bytes", "created",
                "updated", "deleted", "unchanged", "excluded", "vanished", "failed", "transactions", "elapsed_ms",
                "database_bytes", "peak_heap_bytes");
        table.row(report.entries(), report.directories(), report.files(), report.symlinks(), report.special(),
                report.links(), report.bytes(), report.created(), report.updated(), report.deleted(),
                report.unchanged(),
                report.excluded(), report.vanished(), report.failed(), report.transactions(),
                report.elapsedNanos() / 1_000_000, databaseBytes < 0 ? null : (Long) databaseBytes, HeapPeak.bytes());
        return table;
    }

    private static void line(Terminal terminal, String format, Object... values) {
        terminal.out().println(String.format(Locale.ROOT, format, values));
    }
}
