package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sqlline.Shell;
import org.junit.jupiter.api.Test;

/** The positional argument of {@code nokv sql}. */
final class SqlArgumentTest {
    @Test
    void aStatementInPlaceOfTheUrlSuggestsTheOption() {
        String error = CapturedRun.of("sql", "SELECT 1").expect(Shell.USAGE).err();
        assertTrue(error.contains("pass a statement with -e"), error);
    }
}
