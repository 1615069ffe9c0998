package io.nokv.server.cli.transfer;

import io.nokv.base.error.WarningCode;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.server.cli.support.HeapPeak;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.sqlline.ControlCharacters;
import java.util.Locale;

/** Prints the outcome of a load, or of the import of a bucket. */
final class LoadSummary {
    private final Terminal terminal;
    private final LoadCounters counters;
    private final LoadOptions options;
    private final long startNanos = System.nanoTime();

    LoadSummary(Terminal terminal, LoadCounters counters, LoadOptions options) {
        this.terminal = terminal;
        this.counters = counters;
        this.options = options;
    }

    /** @param path the target directory */
    void print(String path, long rejected, boolean json) {
        if (!counters.refreshWarning().isEmpty()) {
            terminal.warn(WarningCode.ALTERED_ATTRIBUTES, counters.refreshWarning());
        }
        if (!counters.retainedNotice().isEmpty()) {
            StatusLine.print(terminal, counters.retainedNotice());
        }
        if (counters.invalidAcls.sum() > 0) {
            terminal.warn(WarningCode.ALTERED_ATTRIBUTES,
                    "skipped " + counters.invalidAcls.sum() + " malformed or empty ACLs");
        }
        if (json) {
            Table table = new Table("rows", "created", "updated", "deleted", "unchanged", "rejected", "transactions",
                    "elapsed_ms", "peak_heap_bytes", "matched_by_attributes", "bytes");
            table.row(counters.read.sum(), counters.created.sum(), counters.updated.sum(), counters.deleted.sum(),
                    counters.unchanged.sum(), rejected, counters.transactions.sum(),
                    (System.nanoTime() - startNanos) / 1_000_000, HeapPeak.bytes(), counters.matchedByAttributes.sum(),
                    counters.bytes.sum());
            table.print(terminal.out(), true);
            return;
        }
        if (options.dryRun()) {
            String target = path.endsWith("/") ? path : path + "/";
            counters.deletions()
                    .forEach(deleted -> terminal.out()
                            .println(ControlCharacters.escape("would delete " + target + deleted)));
            terminal.out().println("Nothing was changed (--dry-run). What would be done:");
        }
        String changes = String.format(Locale.ROOT, ", %,d updated, %,d deleted, %,d unchanged", counters.updated.sum(),
                counters.deleted.sum(), counters.unchanged.sum());
        if (counters.matchedByAttributes.sum() > 0) {
            changes += String.format(Locale.ROOT, ", %,d matched by attributes", counters.matchedByAttributes.sum());
        }
        terminal.out().println(String.format(Locale.ROOT, "%,d entries created", counters.created.sum())
                + (options.sync() || counters.unchanged.sum() + counters.updated.sum() > 0 ? changes : "")
                + String.format(Locale.ROOT, "; the files have %,d bytes", counters.bytes.sum()));
    }
}
