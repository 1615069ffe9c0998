package io.nokv.sql.table;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.base.codec.Bytes;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.References;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Values;
import io.nokv.testing.SourceTree;
import io.nokv.testing.TestSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Pins the bytes of rows and keys, and checks that keys compare as their values do. */
final class TableFormatTest {
    private static final HexFormat HEX = HexFormat.of();

    private static Object parse(Column.Type type, String text) {
        return DataTypes.of(type).parse(text, ZoneOffset.UTC);
    }

    private static TableDefinition table(Column.Type type) {
        return new TableDefinition("t", "t", "", List.of(TableColumn.of("c", type, 0, 0, true)),
                List.of(new TableDefinition.Field(1, "c", null, null, TableDefinition.Identity.NONE, null)), List.of(),
                List.of(), TableDefinition.OnCommit.PRESERVE_ROWS, 2, References.NONE, null);
    }

    /** Databases contain these bytes, so a line of the fixture must never change. */
    @Test
    void rowsAndKeysHaveThePinnedBytes() throws IOException {
        List<String> lines = Files.readAllLines(SourceTree.resolve("nokv-sql/src/test/resources/table-format.tsv"));
        List<String> written = new ArrayList<>();
        for (String line : lines) {
            String[] fields = line.split("\t", -1);
            Column.Type type = Column.Type.valueOf(fields[0]);
            Object value = fields[1].equals("NULL") ? null : parse(type, fields[1]);
            byte[] row = new TableLayout(table(type)).valueOf(new Object[]{value});
            written.add(String.join("\t", fields[0], fields[1], HEX.formatHex(row),
                    type == Column.Type.JSON ? "-" : HEX.formatHex(KeyCodec.of(type, value))));
            Object read = new RowCodec(table(type), null, 0).read(row)[0];
            assertEquals(fields[1], read == null ? "NULL" : DataTypes.of(type).format(read, ZoneOffset.UTC));
        }
        assertEquals(String.join("\n", lines), String.join("\n", written));
    }

    @Test
    void indexEntriesHaveThePinnedBytes() {
        TableLayout layout = new TableLayout(table(Column.Type.INTEGER));
        TableDefinition.Index unique = new TableDefinition.Index(2, "u", List.of(0), List.of(), true, false, false);
        TableDefinition.Index plain = new TableDefinition.Index(3, "i", List.of(0), List.of(), false, false, false);
        byte[] rowKey = TableLayout.hiddenKey(7);
        List<TableLayout.Entry> entries = List.of(layout.entry(unique, new Object[]{5}, rowKey),
                layout.entry(unique, new Object[]{null}, rowKey), layout.entry(plain, new Object[]{5}, rowKey));
        assertEquals(List.of("8105 008107", "fe8107 02", "81058107 02"),
                entries.stream().map(entry -> HEX.formatHex(entry.key()) + " " + HEX.formatHex(entry.value()))
                        .toList());
        entries.forEach(entry -> assertArrayEquals(rowKey, TableLayout.rowKeyOf(entry.key(), entry.value())));
    }

    @Test
    void aRowOfAnUnknownFormatIsRejected() {
        assertEquals("XX001", assertThrows(SqlFailure.class,
                () -> new RowCodec(table(Column.Type.INTEGER), null, 0).read(new byte[]{2, 1, 0})).sqlState());
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static String some(Random random, String separator, Function<Random, String> element) {
        return IntStream.range(0, random.nextInt(4)).mapToObj(_ -> element.apply(random))
                .collect(Collectors.joining(separator));
    }

    private static String decimal(Random random) {
        return pick(random, "", "-") + pick(random, "0", "1", "10", "100", "101", "99", "12345678901234567890")
                + pick(random, "", ".0", ".00", ".1", ".10", ".01", ".001", ".101", ".99");
    }

    private static String json(Random random) {
        return switch (random.nextInt(8)) {
            case 0 -> "[" + some(random, ",", TableFormatTest::json) + "]";
            case 1 -> "{" + some(random, ",", _ -> pick(random, "\"a\":", "\"b\":", "\"aa\":") + json(random)) + "}";
            case 2, 3 -> decimal(random);
            default -> pick(random, "null", "true", "false", "\"\"", "\"a\"", "\"ab\"", "[]", "{}");
        };
    }

    @Test
    void keysCompareAsTheirValuesAndNoneIsAPrefixOfAnother() {
        Map<Column.Type, Function<Random, String>> generators = Map.of(
                Column.Type.BIGINT, random -> Long.toString(random.nextLong() >> random.nextInt(Long.SIZE)),
                Column.Type.DECIMAL, TableFormatTest::decimal,
                Column.Type.DOUBLE, random -> random.nextBoolean()
                        ? decimal(random)
                        : pick(random, "NaN", "Infinity", "-Infinity", "0", "-0", "1e-300"),
                Column.Type.TEXT,
                random -> some(random, "", _ -> pick(random, "a", "A", " ", "\\", "\\x41", "\\x61", "\\x00",
                        "\\xff", "\\xFF", "\\x5c", "x", "é", "\\xc3", "\\xa9", "\uFFFD", "😀")),
                Column.Type.VARBINARY, random -> "\\x" + some(random, "", _ -> pick(random, "00", "01", "02", "ff")),
                Column.Type.INTERVAL,
                random -> pick(random, "0", "1", "-1") + " mons " + pick(random, "0", "30", "-30", "1")
                        + " days " + pick(random, "0", "24", "-24", "1", "-1") + " hours",
                Column.Type.INTEGER_ARRAY, random -> random.nextInt(8) == 0
                        ? pick(random, "{{1},{2}}", "{{1,2}}", "[0:1]={1,2}")
                        : "{" + some(random, ",", _ -> pick(random, "1", "2", "-1", "NULL")) + "}",
                Column.Type.JSONB, TableFormatTest::json);
        TestSeed.check(TableFormatTest.class, random -> {
            for (Column.Type type : generators.keySet().stream().sorted().toList()) {
                List<Object> values = IntStream.range(0, 200)
                        .mapToObj(_ -> parse(type, generators.get(type).apply(random))).toList();
                List<byte[]> keys = values.stream().map(value -> KeyCodec.of(type, value)).toList();
                for (int i = 0; i < values.size(); i++) {
                    for (int j = 0; j < values.size(); j++) {
                        int order = Integer.signum(Values.compare(values.get(i), values.get(j)));
                        String pair = values.get(i) + " and " + values.get(j);
                        assertEquals(order, Integer.signum(Arrays.compareUnsigned(keys.get(i), keys.get(j))), pair);
                        assertFalse(order != 0 && Bytes.startsWith(keys.get(i), keys.get(j)), pair);
                    }
                }
            }
        });
    }
}
