package io.nokv.server.cli.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.server.cli.support.CommandFailure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The option --mount of {@code nokv sql} together with a URL. */
class MountOptionTest {
    @ParameterizedTest
    @CsvSource({"jdbc:nokv://h:1, jdbc:nokv://h:1?mount=m", "jdbc:nokv://h/?user=u, jdbc:nokv://h/?user=u&mount=m",
            "jdbc:nokv://h/m, jdbc:nokv://h/m", "jdbc:nokv:file:/d, jdbc:nokv:file:/d;mount=m",
            "jdbc:nokv:mem:x;mount=m, jdbc:nokv:mem:x;mount=m"})
    void appliesToAUrlWithoutAnotherMount(String url, String expected) {
        assertEquals(expected, SqlCommand.withMount(url, "m"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:nokv://h/other", "jdbc:nokv://h?user=u&mount=other", "jdbc:nokv:file:/d;mount=other"})
    void isRejectedIfTheUrlNamesAnotherMount(String url) {
        assertThrows(CommandFailure.class, () -> SqlCommand.withMount(url, "m"));
    }
}
