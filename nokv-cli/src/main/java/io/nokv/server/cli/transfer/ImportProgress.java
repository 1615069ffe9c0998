package io.nokv.server.cli.transfer;

import io.nokv.load.directory.SourceCount;
import io.nokv.load.directory.TreeImport;
import io.nokv.server.cli.support.Terminal;

/** Shows the progress of the import of a directory tree until it is closed. */
final class ImportProgress implements AutoCloseable {
    private static final int PATH = 40;

    private final TreeImport work;
    private final SourceCount count;
    private final long startNanos = System.nanoTime();
    private final StatusLine line;

    ImportProgress(Terminal terminal, TreeImport work, byte[] source) {
        this.work = work;
        this.count = new SourceCount(source);
        boolean interactive = terminal.interactiveOutput();
        if (interactive) {
            Thread.ofPlatform().daemon().name("nokv-count").start(count);
        }
        line = new StatusLine(terminal,
                () -> (interactive ? StatusLine.bar(work.entriesSoFar(), count.total()) : "importing: ") + numbers());
    }

    private String numbers() {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        long entries = work.entriesSoFar();
        String path = work.directoryNow();
        String shown = path.length() <= PATH ? path : "..." + path.substring(path.length() - PATH + 3);
        return "%,d entries, %,.0f/s, %s".formatted(entries, entries / Math.max(seconds, 1e-3), shown);
    }

    @Override
    public void close() {
        count.stop();
        line.close();
    }
}
