package io.nokv.server.cli.namespace;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.UsageReport;
import io.nokv.server.cli.support.ByteSize;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code nokv quota}: limits and usage of directories. */
@Command(name = "quota", description = {
        "Sets, shows and checks quotas.",
        "A quota limits the bytes and inodes of a directory tree, a user or a group."}, footer = {
                "",
                "Example: nokv quota set /home/ada --bytes 10G"}, subcommands = {
                        QuotaCommand.Set.class, QuotaCommand.Get.class, QuotaCommand.ListQuotas.class,
                        QuotaCommand.Check.class})
public final class QuotaCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private HelpOption help;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing subcommand; use set, get, list or check");
    }

    /** A directory, or all that somebody owns in the mount. */
    private static final class Scope {
        @Parameters(paramLabel = "PATH", arity = "0..1", description = "The directory. Use / for the whole mount.")
        private String path;

        @Option(names = "--uid", paramLabel = "N", description = "Selects the inodes that this user owns in the mount, instead of a directory.")
        private Long uid;

        @Option(names = "--gid", paramLabel = "N", description = "Selects the inodes that this group owns in the mount, instead of a directory.")
        private Long gid;

        long find(Namespace namespace, String mount) {
            if ((path == null ? 0 : 1) + (uid == null ? 0 : 1) + (gid == null ? 0 : 1) != 1) {
                throw new CommandFailure(ExitCode.USAGE, "specify exactly one of a directory, --uid and --gid");
            }
            if (path != null) {
                return NamespacePath.find(namespace, mount, path).inode();
            }
            long owner = uid == null ? gid : uid;
            if (owner >>> Integer.SIZE != 0) {
                throw new CommandFailure(ExitCode.USAGE, "a uid or gid must be between 0 and 4294967295, not " + owner);
            }
            return uid == null ? QuotaScope.ofGroup((int) owner) : QuotaScope.ofUser((int) owner);
        }
    }

    private static String shown(long scope) {
        return !QuotaScope.isOwner(scope)
                ? Long.toString(scope)
                : (QuotaScope.isUser(scope) ? "uid " : "gid ") + QuotaScope.owner(scope);
    }

    private static Table table(List<Quota> quotas) {
        Table table = new Table("mount", "scope", "limit_bytes", "limit_inodes", "used_bytes", "used_inodes");
        for (Quota quota : quotas) {
            table.row(quota.mount(), QuotaScope.isOwner(quota.scope()) ? shown(quota.scope()) : quota.scope(),
                    quota.limitBytes(), quota.limitInodes(), quota.usedBytes(),
                    quota.usedInodes());
        }
        return table;
    }

    @Command(name = "set", description = {
            "Sets the quota of a directory, user or group.",
            "A limit that is 0 or omitted means unlimited. If the usage already exceeds a limit, the "
                    + "entries are kept and further growth is rejected."}, footer = {"",
                            "Example: nokv quota set /home/ada --bytes 10G --inodes 100000"})
    static final class Set extends NamespaceCommand.InMount {
        @Mixin
        private final Scope scope = new Scope();

        @Option(names = "--bytes", paramLabel = "N", converter = ByteSize.class, description = "The maximum total size, such as 10G or 500M. G is a power of 1024, and GB is a power of "
                + "1000.")
        private long bytes;

        @Option(names = "--inodes", paramLabel = "N", description = "The maximum number of inodes.")
        private long inodes;

        Set(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            if (bytes < 0 || inodes < 0) {
                throw new CommandFailure(ExitCode.USAGE, (bytes < 0 ? "--bytes" : "--inodes") + " must not be"
                        + " negative; use 0 for no limit");
            }
            return table(List.of(namespace.setQuota(mount(), scope.find(namespace, mount()), bytes, inodes)));
        }
    }

    @Command(name = "get", description = "Shows the limits and exact usage of a quota or of a whole mount.", footer = {
            "", "Example: nokv quota get /"})
    static final class Get extends NamespaceCommand.InMount implements NamespaceCommand.Inspection {
        @Mixin
        private final Scope scope = new Scope();

        Get(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            return table(List.of(namespace.quota(mount(), scope.find(namespace, mount()))));
        }
    }

    @Command(name = "list", description = "Lists the quotas of a mount.", footer = {"",
            "Example: nokv quota list --json"})
    static final class ListQuotas extends NamespaceCommand.InMount implements NamespaceCommand.Inspection {
        ListQuotas(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            return table(namespace.quotas(mount()));
        }
    }

    @Command(name = "check", description = {
            "Compares the recorded usage of a mount with a recount.",
            "Writes can continue during the check. Exits with 1 if there are differences and they "
                    + "were not repaired."}, footer = {"", "Example: nokv quota check --repair"})
    static final class Check extends NamespaceCommand.InMount implements NamespaceCommand.Inspection {
        @Option(names = "--repair", description = "Corrects the recorded usage.")
        private boolean repair;

        private UsageReport report;

        Check(Terminal terminal) {
            super(terminal);
        }

        @Override
        public boolean onlyReads() {
            return !repair;
        }

        @Override
        protected Table ask(Namespace namespace) {
            report = namespace.checkUsage(mount(), repair, _ -> {});
            Table table = new Table("mount", "scope", "what", "kept_bytes", "counted_bytes", "kept_inodes",
                    "counted_inodes");
            for (UsageReport.Difference d : report.differences()) {
                table.row(mount(), QuotaScope.isOwner(d.scope()) ? shown(d.scope()) : d.scope(),
                        d.directory() ? "DIRECTORY" : "QUOTA", d.keptBytes(), d.countedBytes(), d.keptInodes(),
                        d.countedInodes());
            }
            return table;
        }

        @Override
        protected Optional<String> summary() {
            String found = report.found() == 0
                    ? "clean"
                    : String.format(Locale.ROOT, "%,d differences%s", report.found(), repair ? ", repaired" : "");
            return Optional.of(String.format(Locale.ROOT, "%,d directories: %s", report.directories(), found));
        }

        @Override
        protected int exitCode() {
            return report.found() == 0 || repair ? ExitCode.OK : ExitCode.FAILED;
        }
    }
}
