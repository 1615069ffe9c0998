package io.nokv.server.cli.team;

import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.project.ServerUrl;
import io.nokv.server.project.StoredLogins;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code nokv logout}. */
@Command(name = "logout", description = {"Deletes a stored login.",
        "The password stays valid on the server."}, footer = {
                "", "Example: nokv logout"})
public final class LogoutCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Parameters(arity = "0..1", paramLabel = "URL", description = "The servers: nokv://HOST[:PORT][,...]. Default: those of the latest login.")
    private @Nullable String address;

    @Mixin
    @SuppressWarnings("UnusedVariable") // Picocli reads it.
    private @Nullable HelpOption help;

    LogoutCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        StoredLogins logins = new StoredLogins(terminal.environment());
        ServerUrl url = address == null
                ? logins.defaultUrl()
                : ServerUrl.parse(address, "the command line", terminal.environment().directory());
        if (url == null || !logins.remove(url.servers())) {
            throw new CommandFailure(ExitCode.FAILED,
                    url == null
                            ? "there is no default login; specify a URL"
                            : "there is no stored login for " + url.text());
        }
        terminal.out().println("Logged out of " + ServerUrl.SCHEME + String.join(",", url.servers()) + ".");
        return ExitCode.OK;
    }
}
