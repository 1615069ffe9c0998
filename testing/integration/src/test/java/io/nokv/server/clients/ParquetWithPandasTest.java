package io.nokv.server.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.Programs;
import io.nokv.server.cli.CommandLineRun;
import io.nokv.server.cli.support.Terminal;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exchanges Parquet files with pandas in both directions. */
@Tag(Tier.SYSTEM)
class ParquetWithPandasTest {
    private static final String SCRIPT = "testing/integration/src/test/resources/io/nokv/server/clients/parquet_with_pandas.py";

    @TempDir
    private Path directory;

    private void nokv(String... arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(output, true, UTF_8);
        int code = CommandLineRun.run(new Terminal(InputStream.nullInputStream(), stream, stream, false, false),
                Stream.concat(Stream.of(arguments), Stream.of("--data", file("data"))).toArray(String[]::new));
        assertEquals(0, code, output.toString(UTF_8));
    }

    private static void pandas(String... arguments) throws InterruptedException {
        Stream<String> script = Stream.of(Programs.installed("python/bin/python").toString(), SCRIPT);
        assertEquals(new Programs.Ended(0, ""),
                Programs.run(Map.of(), Stream.concat(script, Stream.of(arguments)).toArray(String[]::new)));
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    @Test
    void filesKeepTheirValuesInBothDirections() throws InterruptedException {
        Tools.require("the conda-forge environment python", Files.exists(Programs.installed("python/installed")));
        pandas("write", file("list.parquet"));
        nokv("load", file("list.parquet"));
        nokv("export", file("export.parquet"));
        nokv("sql", "-o", file("result.parquet"), "-e", """
                SELECT name, CAST(size AS DECIMAL(5, 2)) AS fixed, CAST(mtime AS DATE) AS d, ARRAY[size, 1] AS list,
                    name_bytes, NULLIF(name, 'é') AS absent
                FROM entries WHERE name = 'é'""");
        pandas("check", file("export.parquet"), file("result.parquet"));
    }
}
