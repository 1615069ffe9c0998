package io.nokv.server.cli.transfer;

import io.nokv.base.error.Warning;
import io.nokv.base.error.WarningCode;
import io.nokv.load.directory.ImportReport;
import io.nokv.server.cli.support.HeapPeak;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.sqlline.ControlCharacters;
import java.util.Locale;

/** What an import did, for people and for programs. */
public final class ImportSummary {
    private ImportSummary() {}

    /** @param databaseBytes what the data directory takes now, or -1 when it is not here */
    public static void print(Terminal terminal, ImportReport report, long databaseBytes) {
        for (Warning warning : report.warnings()) {
            terminal.warn(warning.code(), warning.text());
        }
        long told = report.warnings().size();
        long all = report.vanished() + report.failed();
        if (all > told) {
            terminal.warn(WarningCode.UNREAD_SOURCE, (all - told) + " more warnings were not shown");
        }
        line(terminal, "%,d entries: %,d directories, %,d files, %,d symlinks, %,d special; %,d further hard links",
                report.entries(), report.directories(), report.files(), report.symlinks(), report.special(),
                report.links());
        line(terminal,
                "%,d bytes; %,d created, %,d updated, %,d deleted, %,d unchanged, %,d excluded, %,d disappeared, %,d failed",
                report.bytes(), report.created(), report.updated(), report.deleted(), report.unchanged(),
                report.excluded(), report.vanished(), report.failed());
        if (report.stale() > 0) {
            line(terminal,
                    "%,d stale entries of %,d bytes are no longer in the source, and still count in totals; pass --delete to remove them",
                    report.stale(), report.staleBytes());
        }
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

    static Table table(ImportReport report, long databaseBytes) {
        Table table = new Table("entries", "directories", "files", "symlinks", "special", "links", "bytes", "created",
                "updated", "deleted", "unchanged", "excluded", "vanished", "failed", "transactions", "elapsed_ms",
                "database_bytes", "peak_heap_bytes", "stale", "stale_bytes");
        table.row(report.entries(), report.directories(), report.files(), report.symlinks(), report.special(),
                report.links(), report.bytes(), report.created(), report.updated(), report.deleted(),
                report.unchanged(),
                report.excluded(), report.vanished(), report.failed(), report.transactions(),
                report.elapsedNanos() / 1_000_000, databaseBytes < 0 ? null : (Long) databaseBytes, HeapPeak.bytes(),
                report.stale(), report.staleBytes());
        return table;
    }

    private static void line(Terminal terminal, String format, Object... values) {
        terminal.out().println(String.format(Locale.ROOT, format, values));
    }
}
