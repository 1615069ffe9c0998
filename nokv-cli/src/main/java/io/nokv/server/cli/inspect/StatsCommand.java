package io.nokv.server.cli.inspect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ConnectionArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HostPort;
import io.nokv.server.cli.support.OperatorClient;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.support.Unreachable;
import io.nokv.server.database.Database;
import io.nokv.server.doctor.Doctor;
import io.nokv.server.http.StatsText;
import java.io.IOException;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code nokv stats}. */
@Command(name = "stats", description = {
        "Shows the internal statistics of a database.",
        "Reads them from the server, or from the data directory if none is running. Prints one line per statistic, in the form \"group.field value\"."}, footer = {
                "",
                "Example: nokv stats --http 127.0.0.1:9101 --json"})
public final class StatsCommand implements Callable<Integer> {
    private static final String USUAL_PORT = "the default HTTP port is 9101";

    private final Terminal terminal;

    @Option(names = "--http", paramLabel = "HOST:PORT", description = "The HTTP address of a running server.")
    private String address;

    @Option(names = "--names", description = "Shows file names in hot keys. A server allows this only for administrators on its own "
            + "machine.")
    private boolean names;

    @Option(names = "--json", description = "Prints JSON instead of text.")
    private boolean json;

    @Mixin
    private ConnectionArguments where;

    StatsCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
        OperatorClient client = address == null
                ? where.http()
                : where.httpAt(HostPort.parse(address), where.config().tls());
        String text = client == null ? offline() : online(client);
        if (json) {
            terminal.out().print(text);
        } else {
            print("", new ObjectMapper().readTree(text), terminal.out());
        }
        return ExitCode.OK;
    }

    private String offline() {
        try (Database database = where.openToRead()) {
            return StatsText.json(database.statsGroups(), names);
        }
    }

    private String online(OperatorClient client) {
        String path = "/debug/vars" + (names ? "?names=true" : "");
        try {
            Doctor.Answer answer = client.get(path);
            if (answer.status() != 200) {
                throw new CommandFailure(ExitCode.FAILED, client + path + " returned HTTP status " + answer.status()
                        + " instead of the statistics"
                        + (answer.status() == 405 ? "; " + USUAL_PORT : ""));
            }
            return answer.body();
        } catch (IOException e) {
            throw Unreachable.failure(client.at(), e, USUAL_PORT);
        }
    }

    private static void print(String path, JsonNode node, PrintStream out) {
        if (node.isObject()) {
            node.properties().forEach(field -> print(path.isEmpty() ? field.getKey() : path + "." + field.getKey(),
                    field.getValue(), out));
        } else if (node.isArray()) {
            for (int i = 0; i < node.size(); i++) {
                print(path + "." + i, node.get(i), out);
            }
        } else {
            out.println(path + " " + node.asText());
        }
    }
}
