package io.nokv.server.cli;

import io.nokv.load.directory.ImportReport;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.NativePath;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.transfer.ImportCommand;
import io.nokv.server.cli.transfer.ImportSummary;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.SharedDatabases;
import io.nokv.server.database.SharedDatabases.Lease;
import io.nokv.server.project.DatabaseChoice;
import io.nokv.sqlline.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv quickstart}. */
@Command(name = "quickstart", description = {
        "Imports a directory tree and runs sample queries on it.",
        "The metadata is stored in the database that nokv status shows, or else in a new project in the working directory. If standard "
                + "input is a terminal, the SQL shell opens afterwards. Running the command again updates "
                + "the imported tree."}, footer = {"",
                        "Example: nokv quickstart /usr/share"})
final class QuickstartCommand implements Callable<Integer> {
    /** What is asked, with what it asks for people. */
    private record Question(String about, String sql) {}

    /** The questions for a terminal. The first parameter is the mount, and the second the target directory. */
    private static final List<Question> TOUR = List.of(
            new Question("Which directories take the most space?",
                    "SELECT path, files, pg_size_pretty(allocated_bytes) AS on_disk FROM DU('%2$s', 1) ORDER BY allocated_bytes DESC NULLS LAST LIMIT 6"),
            new Question("Which files are the largest, and where are they on your disk?",
                    "SELECT source_path, pg_size_pretty(size) AS size FROM files f ORDER BY f.size DESC LIMIT 5"),
            new Question("Which kinds of files are there?",
                    "SELECT extension, count(*) AS files, pg_size_pretty(sum(size)) AS total FROM files WHERE extension IS NOT NULL "
                            + "GROUP BY extension ORDER BY sum(size) DESC LIMIT 5"));

    /** The questions for a pipe, whose output scripts may parse. */
    private static final List<Question> QUESTIONS = List.of(
            new Question("How many entries are there?", "SELECT count(*) AS entries FROM entries WHERE mount = '%s'"),
            new Question("Which types of entries are there?",
                    "SELECT type, count(*) AS entries, sum(size) AS bytes FROM entries WHERE mount = '%s' "
                            + "GROUP BY type ORDER BY entries DESC, type"),
            new Question("Which directories use the most space?",
                    "SELECT path, files, directories, bytes FROM TABLE(DU('%s:%s', 1)) ORDER BY bytes DESC LIMIT 5"),
            new Question("Which files are the largest?",
                    "SELECT path, size FROM TABLE(SUBTREE('%s:%s')) WHERE type = 'FILE' ORDER BY size DESC, path LIMIT 5"),
            new Question("How is a name looked up? With a single read by its key:",
                    "EXPLAIN PLAN FOR SELECT type, size FROM entries WHERE mount = '%s' AND parent = INODE_OF('%1$s:%2$s') "
                            + "AND name = 'doc'"));

    private final Terminal terminal;

    @Parameters(arity = "0..1", paramLabel = "DIR", description = "The directory tree to import. Default: /usr/share.")
    private String source = "/usr/share";

    @Option(names = "--init", description = "First makes the working directory a project, as nokv init does.")
    private boolean init;

    @Option(names = "--same-path", description = "Imports the tree under its absolute path as it is given, with its symlinks.")
    private boolean samePath;

    @Mixin
    private NamespaceArguments where;

    QuickstartCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        ImportCommand.requireDirectory(source);
        if (init || (where.choice().source() == DatabaseChoice.Source.DEFAULT && where.choice().url() == null)) {
            if (where.choice().source().compareTo(DatabaseChoice.Source.WORKING_DIRECTORY) < 0) {
                throw new CommandFailure(ExitCode.USAGE, "--init cannot be combined with " + where.choice().reason());
            }
            where.use(DatabaseChoice.ofProject(new InitCommand(terminal).initialize()), null);
        }
        Path directory = where.dataDirectory();
        String mount = where.config().mount();
        String url = where.jdbcUrl(mount);
        boolean isEmbedded = where.address() == null;
        terminal.out()
                .println("Importing the metadata of " + source + " into " + (isEmbedded ? directory : where.address()));
        try (OpenNamespace open = isEmbedded ? share(directory) : where.openExisting()) {
            String tree = NativePath.logical(source);
            String target = ImportCommand.defaultTarget(open.forLoading(), mount, tree, samePath,
                    ScanOrigin.hostName());
            ImportReport report = ImportCommand.run(terminal, open.forLoading(), mount, tree, target, directory);
            ImportSummary.print(terminal, report, target, isEmbedded ? DataDirectory.bytes(directory) : -1);
            int code = ask(url, mount, target);
            if (code != ExitCode.OK || !terminal.interactiveInput()) {
                return code;
            }
            terminal.out()
                    .println("Opening the SQL shell. Type !help for commands, !tables for tables, or !quit to exit.");
            terminal.out().flush();
            return Shell.run(url, List.of(), null, terminal.shell());
        } catch (PosixException e) {
            throw new CommandFailure(ExitCode.FAILED, e.getMessage());
        }
    }

    /** Opens the database so that the shell's connections share it. */
    private OpenNamespace share(Path directory) {
        Lease lease = SharedDatabases.ofDirectory(directory, DatabaseOptions.of(where.config()));
        return new OpenNamespace(lease.database().namespace(), lease::close);
    }

    private int ask(String url, String mount, String target) {
        String quoted = mount.replace("'", "''");
        for (Question question : terminal.outputIsTerminal() ? TOUR : QUESTIONS) {
            String sql = question.sql().formatted(quoted, target.replace("'", "''"));
            terminal.out().println();
            terminal.out().println(question.about());
            terminal.out().println("nokv:" + mount + "> " + sql + ";");
            terminal.out().flush();
            int code = Shell.run(url, List.of(sql), null, terminal.shell());
            if (code != Shell.OK) {
                return code;
            }
        }
        terminal.out().println();
        return ExitCode.OK;
    }
}
