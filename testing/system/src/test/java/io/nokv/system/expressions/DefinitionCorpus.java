package io.nokv.system.expressions;

import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * A data directory of release 0.9.0 with generated definitions, and that release's results for them. Each generated
 * query is a view {@code vN}. A query of one expression also is a default and a check of a table {@code tN}.
 */
enum DefinitionCorpus {
    /** A database without PostgreSQL mode. */
    PLAIN,
    /** A database in PostgreSQL mode. */
    MODE,
    /** A database in PostgreSQL mode, with RE2's rules. */
    RE2;

    /** The file beside the directory {@code data} with the {@link Entry entries}. */
    static final String RESULTS = "results.txt";

    /**
     * A statement and its result.
     *
     * @param source the dialect and the query from which the statement's object was generated
     */
    record Entry(String source, String statement, String result) {
        String line() {
            return String.join("\t", Stream.of(source, statement, result)
                    .map(text -> text.replace("\\", "\\\\").replace("\t", "\\t").replace("\n", "\\n").replace("\r",
                            "\\r"))
                    .toList());
        }

        static Entry of(String line) {
            List<String> fields = Stream.of(line.split("\t", -1)).map(String::translateEscapes).toList();
            return new Entry(fields.get(0), fields.get(1), fields.get(2));
        }
    }

    Path archive() {
        return SourceTree.resolve(
                "testing/system/src/test/resources/definitions/" + name().toLowerCase(Locale.ROOT) + ".zip");
    }

    /** Returns the types and the sorted rows of a statement, or its SQLSTATE. */
    static String result(WireClient client, String statement) throws IOException {
        client.send(statement, List.of(), false);
        Result result = client.receive();
        return result.failed()
                ? result.state()
                : result.types() + " " + result.rows().stream()
                        .map(row -> row.stream().map(value -> value == null ? "NULL" : "'" + value + "'").toList())
                        .map(List::toString).sorted().toList();
    }

    /** Returns a description of each entry whose statement has another result now. */
    static List<String> differences(WireClient client, List<Entry> entries) throws IOException {
        List<String> differences = new ArrayList<>();
        for (Entry entry : entries) {
            String actual = result(client, entry.statement);
            if (!actual.equals(entry.result)) {
                differences.add("\n" + entry.statement + " of " + entry.source + "\n  recorded: " + entry.result
                        + "\n  now: " + actual);
            }
        }
        return differences;
    }

    /** Unpacks the data directory as {@code data}, and returns the entries. */
    List<Entry> unpack(Path directory) throws IOException {
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(archive()))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path target = directory.resolve(entry.getName());
                Files.createDirectories(target.getParent());
                Files.copy(in, target);
            }
        }
        return Files.readAllLines(directory.resolve(RESULTS)).stream().map(Entry::of).toList();
    }

    void pack(Path directory) throws IOException {
        Files.createDirectories(archive().getParent());
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(archive()));
                Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                out.putNextEntry(new ZipEntry(directory.relativize(file).toString()));
                Files.copy(file, out);
            }
        }
    }
}
