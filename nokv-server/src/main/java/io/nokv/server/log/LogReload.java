package io.nokv.server.log;

import io.nokv.server.config.LogSection;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Takes over what the configuration says of the log when its file changes while the server runs. Used by one thread. */
public final class LogReload {
    private static final System.Logger LOG = System.getLogger("io.nokv.server");
    private static final long LOOK_MILLIS = 1_000;

    private final Path file;
    private final Supplier<LogSection> read;
    private LogSection current;
    private String seen;

    /** @param read the configuration anew; what it throws is logged */
    LogReload(Path file, LogSection current, Supplier<LogSection> read) {
        this.file = file;
        this.current = current;
        this.read = read;
        this.seen = state();
    }

    /** Looks once a second, for as long as the process lives. */
    public static void start(Path file, LogSection current, Supplier<LogSection> read) {
        LogReload reload = new LogReload(file, current, read);
        Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("log-reload").factory())
                .scheduleWithFixedDelay(reload::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    void look() {
        String now = state();
        if (now == null || Objects.equals(now, seen)) {
            return;
        }
        seen = now;
        try {
            LogSection changed = read.get();
            if (!changed.equals(current)) {
                current = changed;
                ProcessLog.configure(changed);
                LOG.log(Level.INFO, "reloaded the log settings: level {0}, by package {1}", changed.level(),
                        changed.levels());
            }
        } catch (RuntimeException e) {
            LOG.log(Level.WARNING,
                    "the changed configuration is invalid; keeping the previous settings: " + e.getMessage());
        }
    }

    /** Null while there is no file: an editor may be replacing it. */
    private String state() {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return attributes.lastModifiedTime() + " " + attributes.size() + " " + attributes.fileKey();
        } catch (IOException e) {
            return null;
        }
    }
}
