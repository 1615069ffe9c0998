package io.nokv.server.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.luben.zstd.Zstd;
import io.nokv.base.codec.Bytes;
import io.nokv.load.input.InputFormat;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cuts each input format off at random points, also in UTF-16 and compressed, and loads it with {@code --delete}. No load may invent an entry. It may
 * delete entries only if the cut leaves whole records, because that input is a valid shorter list. {@code -Dnokv.seconds=N} continues for N seconds.
 */
@Tag(Tier.SYSTEM)
class TruncatedInputsTest {
    private static final int CUTS = 4;
    private static final String TIME = "2026-12-29T15:06:57Z";

    /** The text of a format. In a record, {@code <p>} is the path and {@code <s>} the size. A layout with a footer is one document. */
    private record Layout(String header, String record, String footer, List<String> options) {
        static Layout lines(String header, String record, String... options) {
            return new Layout(header, record, "", List.of(options));
        }

        static Layout document(String header, String record, String footer) {
            return new Layout(header, record, footer, List.of());
        }
    }

    private static LocalServer server;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start(@TempDir Path data) {
        server = LocalServer.start(data);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static List<Layout> layouts(InputFormat format) {
        return switch (format) {
            case AUTO, PARQUET -> List.of();
            case CSV -> List.of(Layout.lines("path,size\n", "<p>,<s>\n"),
                    Layout.lines("path,label\r\n", "\"<p>\",label <s>\r\n"),
                    Layout.lines("path,mtime\n", "<p>," + TIME + "\n"),
                    Layout.lines("path,mtime\n", "<p>,2026-12-29 15:06:57\n"),
                    Layout.lines("path,checksum\n", "<p>,abc<s>\n"));
            case TSV -> List.of(Layout.lines("size\tpath\n", "<s>\t<p>\n"));
            case JSONL -> List.of(Layout.lines("", "{\"path\":\"<p>\",\"size\":<s>}\n"));
            case JSON -> List.of(Layout.document("[\n", "{\"path\":\"<p>\"}", "]"));
            case LIST -> List.of(Layout.lines("", "./<p>\n"), Layout.lines("", "./<p>\0"));
            case FIND -> List.of(Layout.lines("", "f <s> ./<p>\n", "--printf", "%y %s %p\\n"),
                    Layout.lines("", "<p>\t644\n", "--printf", "%P\\t%m\\n"),
                    Layout.lines("", "<p>\t1797777000.123456789\n", "--printf", "%P\\t%T@\\n"),
                    Layout.lines("", "<p>\0<s>\0", "--printf", "%P\\0%s\\0"));
            case S3_INVENTORY -> List.of(Layout.lines("", "\"b\",\"<p>\",\"<s>\"\n", "--format", "s3-inventory",
                    "--columns", "Bucket,Key,Size"));
            case HDFS -> List.of(Layout.lines("",
                    "/<p>\t3\t2026-12-29 15:06\t2026-12-29 15:06\t128\t1\t<s>\t0\t0\t-rw-r--r--\tada\tstaff\n",
                    "--format", "hdfs"));
            case AWS_S3_LS -> List.of(Layout.lines("", "2026-12-29 15:06:57      <s> <p>\n"));
            case MC_LS -> List.of(Layout.lines("", "[2026-12-29 15:06:57 UTC]     5B STANDARD <p>\n"));
            case HDFS_LS -> List.of(Layout.lines("", "-rw-r--r--   3 ada staff <s> 2026-12-29 15:06 /<p>\n"));
            case LS -> List.of(Layout.lines(".:\ntotal 28\n", "-rw-r--r-- 1 7 8 <s> Mar  4  2020 <p>\n"));
            case TAR -> List.of(Layout.lines("", "-rw-r--r-- 7/8 <s> 2020-03-04 00:00 ./<p>\n"),
                    Layout.lines("", "lrwxrwxrwx 7/8 0 2020-03-04 00:00 ./<p> -> target<s>\n"));
            case SHA256SUM -> List.of(Layout.lines("", "a".repeat(59) + "<s>  <p>\n"),
                    Layout.lines("", "SHA256 (<p>) = <s>" + "a".repeat(59) + "\n"));
            case S3API -> List.of(Layout.document("{\"Contents\": [",
                    "{\"Key\":\"<p>\",\"LastModified\":\"" + TIME + "\",\"ETag\":\"1\"}", "]}"));
            case MC_JSON -> List.of(Layout.lines("",
                    "{\"status\":\"success\",\"type\":\"file\",\"key\":\"<p>\",\"versionOrdinal\":1}\n"));
            case RCLONE -> List.of(
                    Layout.document("[\n", "{\"Path\":\"<p>\",\"Name\":\"n\",\"ModTime\":\"\",\"IsDir\":false}", "]"));
            case GCS_INVENTORY -> List.of(Layout.lines("project,bucket,name,size\n", "p,b,<p>,<s>\n"));
            case AZURE_INVENTORY -> List.of(Layout.lines("Name,Content-Length,BlobType\n", "<p>,<s>,BlockBlob\n"));
            case POWERSHELL -> List.of(Layout.lines("\"FullName\",\"Length\"\r\n", "\"C:\\<p>\",\"<s>\"\r\n"));
        };
    }

    @Test
    void aCutInsideARecordDeletesAndInventsNothing() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", 0));
        TestSeed.check(TruncatedInputsTest.class, random -> {
            LoadTarget target = new LoadTarget(server);
            do {
                try {
                    for (InputFormat format : InputFormat.values()) {
                        for (Layout layout : layouts(format)) {
                            cutText(target, layout, random);
                        }
                    }
                    for (String name : List.of("export.jsonl", "export.jsonl.gz", "export.parquet")) {
                        Path export = directory.resolve(name);
                        target.run("", List.of("export", export.toString())).expect(0);
                        cut(target, Files.readAllBytes(export), List.of(), Set.of(), random);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            } while (System.nanoTime() < end);
        });
    }

    @Test
    void aCutInTheHeaderOfAGzipMemberIsDetected() throws IOException {
        LoadTarget target = new LoadTarget(server);
        byte[] first = gzip("a\n".getBytes(UTF_8));
        byte[] both = Bytes.concat(first, gzip("b\n".getBytes(UTF_8)));
        // Tapes and some archivers pad a file with zeros.
        load(target, Arrays.copyOf(both, 512), List.of()).expect(0);
        for (int header : new int[]{1, 2, 9, 10}) {
            load(target, Arrays.copyOf(both, first.length + header), List.of()).expect(1);
        }
        assertEquals("a b", target.paths());
    }

    private void cutText(LoadTarget target, Layout layout, Random random) throws IOException {
        Set<String> paths = new LinkedHashSet<>();
        while (paths.size() < 6) {
            paths.add(List.of("", "dir/", "dir/sub/", "dür x/").get(random.nextInt(4)) + "file"
                    + "1".repeat(random.nextInt(3))
                    + (random.nextBoolean() ? ".txt" : ""));
        }
        List<String> records = paths.stream().map(path -> layout.record.replace("<p>", path).replace("<s>",
                String.valueOf(random.nextInt(10_000, 100_000)))).toList();
        List<String> pieces = new ArrayList<>(
                layout.footer.isEmpty() ? records : List.of(String.join(",\n", records) + layout.footer));
        int encoding = random.nextInt(8);
        Charset charset = encoding == 0 && layout.options.isEmpty() ? StandardCharsets.UTF_16LE : UTF_8;
        pieces.set(0, (charset.equals(UTF_8) ? "" : "\uFEFF") + layout.header + pieces.getFirst());
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        Set<Integer> recordEnds = new HashSet<>();
        for (String piece : pieces) {
            byte[] bytes = piece.getBytes(charset);
            file.writeBytes(encoding == 1 ? gzip(bytes) : encoding == 2 ? Zstd.compress(bytes) : bytes);
            int lineEnd = encoding == 1 || encoding == 2
                    ? 0
                    : piece.length() - piece.replaceFirst("[\r\n\0]+\\z", "").length();
            for (int missing = 0; missing <= lineEnd; missing++) {
                recordEnds.add(file.size() - missing * "\n".getBytes(charset).length);
            }
        }
        target.sync("", "--partial").expect(0);
        cut(target, file.toByteArray(), layout.options, recordEnds, random);
    }

    private void cut(LoadTarget target, byte[] whole, List<String> options, Set<Integer> recordEnds, Random random)
            throws IOException {
        load(target, whole, options).expect(0);
        Set<String> paths = target.entries().keySet();
        List<Integer> ends = recordEnds.stream().sorted().toList();
        for (int i = 0; i < CUTS; i++) {
            // A cut in the last field is the most likely to leave a valid record.
            int length = ends.isEmpty() || random.nextBoolean()
                    ? random.nextInt(whole.length)
                    : Math.max(0, ends.get(random.nextInt(ends.size())) - random.nextInt(12));
            List<String> all = new ArrayList<>(options);
            if (random.nextInt(4) == 0) {
                all.addAll(List.of("--rejects", directory.resolve("rejects").toString()));
            }
            CapturedRun run = load(target, Arrays.copyOf(whole, length), all);
            Set<String> left = target.entries().keySet();
            String message = all + " " + new String(whole, 0, length, UTF_8) + "\n" + run + "\n" + paths + " became "
                    + left;
            assertTrue(run.code() <= 1 && !run.err().contains("Exception") && paths.containsAll(left), message);
            assertTrue(left.equals(paths) || recordEnds.contains(length), message);
            if (run.code() == 0) {
                load(target, whole, options).expect(0);
            }
        }
    }

    private CapturedRun load(LoadTarget target, byte[] input, List<String> options) throws IOException {
        return target.sync(Files.write(directory.resolve("input"), input), options.toArray(String[]::new));
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
            gzip.write(bytes);
        }
        return out.toByteArray();
    }
}
