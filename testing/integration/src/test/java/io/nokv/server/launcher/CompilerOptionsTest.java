package io.nokv.server.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The benchmark starts its JVMs itself, and must give them the compiler options that users get from the launcher. */
class CompilerOptionsTest {
    private static final String PROGRAM = "benchmark/src/main/java/io/nokv/benchmark/process/NokvProgram.java";
    private static final Pattern OPTION = Pattern.compile("-XX:\\w+=\\w+");

    /** Returns the options with a value that a file has between two texts. */
    private static List<String> options(String file, String from, String to) throws IOException {
        String text = Files.readString(SourceTree.resolve(file));
        int start = text.indexOf(from);
        assertTrue(start >= 0, file + " does not contain " + from);
        List<String> found = OPTION.matcher(text.substring(start, text.indexOf(to, start))).results()
                .map(MatchResult::group).sorted().toList();
        assertFalse(found.isEmpty(), file + " has no options after " + from);
        return found;
    }

    @Test
    void aServerHasTheSameOptions() throws IOException {
        assertEquals(options("nokv", "\n  \"server \"*)\n    compilers=", ";;"),
                options(PROGRAM, "static NokvProgram server(", "\n    }"));
    }

    @Test
    void anImportHasTheSameInlining() throws IOException {
        assertEquals(options("nokv", "\"load \"*) compilers+=", ";;"),
                options(PROGRAM, "static NokvProgram bulkTool(", "\n    }"));
    }

    @Test
    void aSingleImportHasTheSameThresholds() throws IOException {
        assertEquals(options("nokv", "# A single import", "\nfi"),
                options(PROGRAM, "-XX:-C1ProfileCalls", "\n    }"));
    }
}
