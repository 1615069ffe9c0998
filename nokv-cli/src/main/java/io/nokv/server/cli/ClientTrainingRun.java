package io.nokv.server.cli;

/** The scripts of {@code nokv sql} that a process runs against the server of a {@link TrainingRun}, for the launcher's small cache. */
public final class ClientTrainingRun {
    private ClientTrainingRun() {}

    /** Runs the scripts. The arguments are the server's data directory and a configuration file. */
    public static void main(String[] arguments) {
        Main.prepareProcess();
        for (String format : new String[]{"table", "csv", "json"}) {
            TrainingRun.run("sql", "--data", arguments[0], "--config", arguments[1], "--format", format, "-e",
                    "SELECT path, size, mtime FROM files LIMIT 2; UPDATE files SET size = 1 WHERE path = '/many/1'");
        }
    }
}
