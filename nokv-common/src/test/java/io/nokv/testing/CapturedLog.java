package io.nokv.testing;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** The messages that one logger receives until this is closed. Thread-safe. */
public final class CapturedLog implements AutoCloseable {
    private final Logger logger;
    private final List<String> messages = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord entry) {
            messages.add(entry.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    public CapturedLog(String name) {
        logger = Logger.getLogger(name);
        logger.addHandler(handler);
    }

    public List<String> messages() {
        return List.copyOf(messages);
    }

    /** Returns whether a message starts with {@code prefix}. */
    public boolean has(String prefix) {
        return messages.stream().anyMatch(message -> message.startsWith(prefix));
    }

    @Override
    public void close() {
        logger.removeHandler(handler);
    }
}
