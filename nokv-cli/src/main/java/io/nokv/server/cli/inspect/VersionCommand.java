package io.nokv.server.cli.inspect;

import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.Terminal;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "version", description = "Prints the NoKV version, the Java version and the source commit.", footer = {
        "",
        "Example: nokv version"})
public final class VersionCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private HelpOption help;

    VersionCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    public static String versions() {
        String version = VersionCommand.class.getPackage().getImplementationVersion();
        return (version == null ? "of an unpackaged build" : version) + ", Java " + Runtime.version();
    }

    /** Returns the commit that the build recorded in the jar's manifest. */
    private static String commit() throws IOException {
        URL self = VersionCommand.class.getResource("VersionCommand.class");
        String commit = self.openConnection() instanceof JarURLConnection jar
                ? jar.getMainAttributes().getValue("Implementation-Commit")
                : null;
        return commit == null ? "unknown" : commit;
    }

    @Override
    public Integer call() throws IOException {
        terminal.out().println("nokv " + versions() + ", commit " + commit());
        return ExitCode.OK;
    }
}
