package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** SUBTREE suspends the listings that are far above the current directory, and resumes them on its way back. */
final class DeepSubtreeTest {
    private static final int DEPTH = 100;

    @Test
    void everyLevelComesInOrder() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
            List<String> directories = new ArrayList<>();
            List<String> files = new ArrayList<>();
            long at = NamespaceUnderTest.ROOT;
            String path = "";
            for (int depth = 1; depth <= DEPTH; depth++) {
                sql.fs.file(at, "z");
                files.add(path + "/z|" + depth);
                at = sql.fs.mkdir(at, "d");
                path += "/d";
                directories.add(path + "|" + depth);
            }
            for (int most : List.of(1, 63, 64, 65, 66, DEPTH)) {
                List<String> expected = new ArrayList<>(directories.subList(0, most));
                List<String> backwards = new ArrayList<>(files.subList(0, most));
                Collections.reverse(backwards);
                expected.addAll(backwards);
                assertEquals(expected, sql.lines("SELECT path, depth FROM TABLE(SUBTREE('/', " + most + "))"));
                assertEquals(expected, sql.lines("SELECT path, depth FROM TABLE(SUBTREE('/')) WHERE depth <= " + most));
            }
        }
    }
}
