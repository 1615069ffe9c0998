package io.nokv.content;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** A database for a test class, and a directory for each test. The subclass opens {@link #files} before each test. */
abstract class MountFixture {
    static ContentDatabase database;

    @TempDir
    Path directory;
    MountContents files;

    @BeforeAll
    static void open() {
        database = new ContentDatabase();
    }

    @AfterAll
    static void close() {
        database.close();
    }

    @AfterEach
    void closeContents() {
        files.close();
    }
}
