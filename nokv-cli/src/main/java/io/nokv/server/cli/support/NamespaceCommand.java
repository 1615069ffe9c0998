package io.nokv.server.cli.support;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.sqlline.ControlCharacters;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that asks a namespace something, embedded or remote, and prints a {@link Table}. */
public abstract class NamespaceCommand implements Callable<Integer> {
    /** A command that can leave the database unchanged, and then does not migrate it. */
    public interface Inspection {
        /** Returns whether the command changes nothing with its current arguments. */
        default boolean onlyReads() {
            return true;
        }
    }

    private final Terminal terminal;

    @Option(names = "--json", description = "Prints JSON instead of a table.")
    private boolean json;

    @Mixin
    private NamespaceArguments where;

    private @Nullable String outcome;

    public NamespaceCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    protected final void warnOfReplacement(String text) {
        terminal.warn(WarningCode.REPLACED_DIRECTORY, text);
    }

    protected abstract Table ask(Namespace namespace);

    /** Returns whether a person reads the result, so that it should omit internals. {@code --json} has them all. */
    protected final boolean isForPerson() {
        return !json && terminal.outputIsTerminal();
    }

    /** Sets the sentence that a terminal gets instead of the table. */
    protected final void explain(String sentence) {
        outcome = sentence;
    }

    /** Whether a data directory that does not exist is made rather than refused. */
    protected boolean makesDatabase() {
        return false;
    }

    /** Opens the namespace on which the command works. */
    protected OpenNamespace open() {
        if (this instanceof Inspection inspection && inspection.onlyReads()) {
            return where.openToInspect();
        }
        return makesDatabase() ? where.openOrCreate() : where.openExisting();
    }

    protected final NamespaceArguments where() {
        return where;
    }

    @Override
    public final Integer call() {
        try (OpenNamespace open = open()) {
            Table table = ask(open.namespace());
            if (outcome != null && isForPerson()) {
                terminal.out().println(ControlCharacters.escape(outcome));
            } else {
                table.print(terminal.out(), json);
            }
        }
        if (!json) {
            summary().ifPresent(terminal.out()::println);
        }
        return exitCode();
    }

    /** A line for people below the table. */
    protected Optional<String> summary() {
        return Optional.empty();
    }

    /** Of the process, after an answer. */
    protected int exitCode() {
        return ExitCode.OK;
    }

    /** One that concerns a mount. */
    public abstract static class InMount extends NamespaceCommand {
        @Option(names = "--mount", paramLabel = "MOUNT", description = "The mount to use. Default: the configured mount, or \"default\".")
        private String mount;

        public InMount(Terminal terminal) {
            super(terminal);
        }

        public final String mount() {
            return mount == null ? where().config().mount() : mount;
        }
    }
}
