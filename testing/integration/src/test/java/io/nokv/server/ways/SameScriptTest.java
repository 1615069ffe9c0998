package io.nokv.server.ways;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * One script, every driver, the bytes of one file. {@code -Drewrite=true} writes what is answered now into the file, from
 * Avatica's driver; read the difference.
 */
@Tag(Tier.CLUSTER)
class SameScriptTest {
    static final Path FILE = SourceTree.resolve("testing/integration/src/test/resources/ways/same.iq");
    private static final long GROUP_SIZE = 1L << 24;
    /** The script makes fewer entries in one directory; other numbers are not inode numbers. */
    private static final int MAX_GROUP_ENTRIES = 4_096;

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(Way.class)
    void everyDriverGivesTheAnswersOfTheFile(Way way) throws Exception {
        String written = Files.readString(FILE);
        Script script = Script.parse(written);
        try (OpenWay open = way.open(directory.resolve("data"))) {
            assertEquals(comparable(way, written), comparable(way, answers(way, open, script)),
                    () -> way + "; -Drewrite=true writes what is answered");
        }
    }

    /** A cluster spreads directories over all groups of inode numbers, so its groups are numbered in the order in which they appear. */
    private static String comparable(Way way, String answers) {
        String text = way.isStock() ? answers : Answers.withoutSizes(answers);
        // Allowed: own-numbers
        if (way != Way.CLUSTER) {
            return text;
        }
        Map<Long, Integer> groups = new HashMap<>();
        return Pattern.compile("\\b\\d{8,16}\\b").matcher(text).replaceAll(match -> {
            long number = Long.parseLong(match.group());
            long group = number / GROUP_SIZE;
            long index = number % GROUP_SIZE;
            if (group < 2 || index >= MAX_GROUP_ENTRIES) {
                return match.group();
            }
            groups.putIfAbsent(group, groups.size());
            return "inode " + groups.get(group) + "." + index;
        });
    }

    /** Statements and prepared statements take turns; what one driver does as one, another does as the other. */
    private static String answers(Way way, OpenWay open, Script script) throws SQLException, IOException {
        try (Connection connection = open.connect()) {
            String answered = script.answeredBy(new Answers(way, connection, way.ordinal())::of);
            if (way == Way.STOCK_JSON && Boolean.getBoolean("rewrite")) {
                Files.writeString(FILE, answered);
                return Files.readString(FILE);
            }
            return answered;
        }
    }
}
