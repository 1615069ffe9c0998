package io.nokv.server.cli.inspect;

import io.nokv.fsmeta.api.DatabaseCheck;
import io.nokv.lsm.file.ScrubReport;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code nokv fsck}. */
@Command(name = "fsck", description = {
        "Checks a database for damage and inconsistencies.",
        "Verifies in every mount that all inodes are reachable, that names and inodes agree, and "
                + "that link counts, directory counters and usage match a recount.",
        "It checks a running server or cluster at one version, without blocking "
                + "writes. In a data directory that is not in use, it first verifies "
                + "every stored checksum.",
        "Exits with 1 if it finds a problem. It repairs nothing."}, footer = {"",
                "Example: nokv fsck --data /var/lib/nokv", "         nokv fsck --addr 10.0.0.1:8090"})
public final class FsckCommand implements Callable<Integer> {
    private static final int MAX_LISTED = 1_000;

    private final Terminal terminal;

    @Option(names = "--json", description = "Prints the findings as JSON.")
    private boolean json;

    @Option(names = "--skip-checksums", description = "Skips the verification of checksums, and checks only the mounts.")
    private boolean skipChecksums;

    @Mixin
    private NamespaceArguments where;

    FsckCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Table table = new Table("kind", "mount", "inode", "name", "detail");
        if (where.address() != null && !where.namesServer() && !skipChecksums) {
            terminal.err().println(
                    "note: a server has the database open, so the checksums of its files are not verified; that needs a stopped database");
        }
        // Opening the database replaces the manifest, so the files are verified first.
        if (where.address() == null && !skipChecksums && !verifyChecksums(table)) {
            return ExitCode.FAILED;
        }
        try (OpenNamespace open = where.openToInspect()) {
            long[] listed = {0};
            DatabaseCheck report = open.namespace().checkDatabase(finding -> {
                if (listed[0]++ < MAX_LISTED) {
                    row(table, finding);
                }
            }, _ -> {});
            boolean clean = report.findings() == 0;
            if (json || !clean) {
                table.print(terminal.out(), json);
            }
            if (!json) {
                terminal.out().println(String.format(Locale.ROOT,
                        "%,d mounts, %,d directories, %,d inodes, %,d entries, %,d bytes: %s", report.mounts(),
                        report.directories(), report.inodes(), report.entries(), report.bytes(),
                        clean ? "clean" : String.format(Locale.ROOT, "%,d findings", report.findings())));
            }
            return clean ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    /** Returns whether all files are intact. Otherwise it prints the damaged ones. */
    private boolean verifyChecksums(Table table) {
        ScrubReport report = where.scrub();
        report.notes().forEach(note -> terminal.err().println("note: " + note));
        Map<String, String> damaged = report.damaged();
        if (damaged.isEmpty()) {
            return true;
        }
        damaged.forEach((file, detail) -> table.row("damaged_file", null, null, file, detail));
        table.print(terminal.out(), json);
        terminal.err().println(String.format(Locale.ROOT,
                "nokv: CORRUPTION: %,d damaged %s in %s; the mounts were not checked. Restore a backup, or replace"
                        + " this node if it belongs to a cluster",
                damaged.size(), damaged.size() == 1 ? "file" : "files", where.dataDirectory()));
        return false;
    }

    private static void row(Table table, DatabaseCheck.Finding finding) {
        table.row(finding.kind(), finding.mount(), finding.inode(),
                finding.name() == null ? null : finding.name().escaped(), finding.detail());
    }
}
