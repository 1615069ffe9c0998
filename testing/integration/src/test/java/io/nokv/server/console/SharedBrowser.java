package io.nokv.server.console;

import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A JUnit extension that starts one browser for all test classes, and opens a fresh tab for each test. */
final class SharedBrowser implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback {
    private record Running(Path profile, Browser browser) implements AutoCloseable {
        static Running start() {
            try {
                Path profile = Files.createTempDirectory("nokv-browser");
                return new Running(profile, new Browser(profile));
            } catch (Exception e) {
                throw new IllegalStateException("cannot start Chromium", e);
            }
        }

        @Override
        public void close() throws IOException {
            browser.close();
            try (Stream<Path> files = Files.walk(profile)) {
                // A child process of the browser may still be writing, so a file that remains is no failure.
                files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
            }
        }
    }

    private Browser browser;

    Browser get() {
        return browser;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        Tools.require("chromium", Browser.find() != null);
        browser = context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL)
                .computeIfAbsent(Running.class, _ -> Running.start(), Running.class).browser();
    }

    @Override
    public void beforeEach(ExtensionContext context) throws Exception {
        browser.openTab();
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        browser.closeTab();
    }
}
