package io.nokv.load.list;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.luben.zstd.Zstd;
import io.nokv.load.input.InputFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads what other programs print. Each sample gives the same entries however it was saved, and with its detected format named. */
class ProgramOutputTest {
    private static final String TIME = " 2026-12-29T15:06:57Z";
    private static final String SHA256 = "2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824";

    private static ParsedList assertRead(String format, String text, String... entries) {
        ParsedList list = ParsedList.of(text);
        assertEquals(List.of(entries), list.valid());
        assertEquals("detected format: " + format, list.notices().getFirst());
        String windows = "\uFEFF" + text.replace("\n", "\r\n");
        for (byte[] saved : List.of(windows.getBytes(UTF_8), windows.getBytes(UTF_16LE),
                text.stripTrailing().getBytes(UTF_8),
                ("\n" + text + "\n\n").getBytes(UTF_8), Zstd.compress(text.getBytes(UTF_8)))) {
            assertEquals(list.entries(), ParsedList.of(saved).valid());
        }
        assertEquals(list.entries(), ParsedList.of(text, "format", format).valid());
        if (InputFormat.valueOf(format.toUpperCase(Locale.ROOT).replace('-', '_')).isListing()) {
            ParsedList.of(text.replace("\n", "  \n")).assertError("the lines of the listing end with spaces",
                    "--spaces trim");
            assertEquals(list.entries(), ParsedList.of(text.replace("\n", "  \n"), "spaces", "trim").valid());
        }
        return list;
    }

    @Test
    void awsS3Ls() {
        assertRead("aws-s3-ls", """
                2026-12-29 15:06:57          5  lead
                2026-12-29 15:06:57          5 Bytes x
                2026-12-29 15:06:57          0 empty/
                2026-12-29 15:06:57 12345678901 sub/a+b%20ü\\n.txt

                Total Objects: 4
                   Total Size: 12345678911
                """, "/ lead FILE 5" + TIME, "/Bytes x FILE 5" + TIME, "/empty DIRECTORY 0",
                "/sub/a+b%20ü\\x5cn.txt FILE 12345678901" + TIME);
        assertRead("aws-s3-ls", """
                                           PRE deep/
                2026-12-29 15:06:57    5 Bytes a
                2026-12-29 15:06:57    4.9 KiB b
                """, "/a FILE 5" + TIME, "/b FILE ~5018" + TIME, "/deep DIRECTORY");
        assertEquals(List.of("/a FILE 5" + TIME),
                ParsedList.of("2026-12-29 16:06:57          5 a\n", "time_zone", "Europe/Berlin").valid());
    }

    @Test
    void mcLs() {
        String standard = TIME + " user.storage_class=STANDARD";
        assertRead("mc-ls", """
                [2026-12-29 15:06:57 UTC]     5B STANDARD STANDARD x
                [2026-12-29 16:06:57 CET] 4.9KiB STANDARD sub/big
                [2026-12-29 19:06:57 +04]     5B z z
                [2026-12-29 15:07:42 UTC]     0B deep/
                """, "/STANDARD x FILE 5" + standard, "/deep DIRECTORY 0", "/sub/big FILE ~5018" + standard,
                "/z z FILE 5" + TIME);
        String china = "[2026-12-29 23:06:57 CST]     5B a\n";
        ParsedList.of(china).assertError("line 1: ", "--time-zone");
        ParsedList.of(china, "time_zone", "UTC").assertError("line 1: ", "CST");
        assertEquals(List.of("/a FILE 5" + TIME), ParsedList.of(china, "time_zone", "Asia/Shanghai").valid());
        ParsedList.of("[2026-12-29 15:06:57 UTC]     5B STANDARD null v1 PUT a.txt\n").assertError("line 1: ",
                "--versions");
        assertRead("mc-json",
                """
                        {"status":"success","type":"file","lastModified":"2026-12-29T15:06:57Z","size":5,"key":"a\\\\b","etag":"5d41","versionOrdinal":1}
                        {"status":"success","type":"folder","lastModified":"2026-12-29T15:07:42.76726945Z","size":0,"key":"deep/","etag":"","versionOrdinal":1}
                        {"totalObjects":2,"totalSize":5}
                        """,
                "/a\\x5cb FILE 5" + TIME + " user.status=success user.etag=5d41 user.version_ordinal=1",
                "/deep DIRECTORY 0");
    }

    @Test
    void hdfsDfsLs() {
        assertRead("hdfs-ls", """
                Found 2 items
                drwxrwxrwt   - hdfs domain users          0 2026-12-29 15:06 /tmp
                -rw-r--r--+  3 ada  staff              1234 2026-12-29 15:06 /tmp/a  b
                -rw-r--r--   3 ada  staff             1.2 K 2026-12-29 15:06 /tmp/c
                """, "/tmp DIRECTORY 0 01777 2026-12-29T15:06:00Z user.owner=hdfs user.group=domain users",
                "/tmp/a  b FILE 1234 0644 2026-12-29T15:06:00Z user.owner=ada user.group=staff user.replication=3",
                "/tmp/c FILE ~1229 0644 2026-12-29T15:06:00Z user.owner=ada user.group=staff user.replication=3");
        assertEquals(List.of("hdfs://nn:8020/a"),
                ParsedList.of("-rw-r--r--   3 ada staff 1 2026-12-29 15:06 hdfs://nn:8020/a\n",
                        "strip_prefix", "hdfs://nn:8020").contents());
    }

    @Test
    void lsRecursive() {
        String rest = " 2020-03-04T00:00:00Z uid 7";
        assertRead("ls", """
                t:
                total 28
                drwxr-xr-x  5 7 8 4096 Mar  4  2020 ./
                drwxr-xr-x  5 7 8 4096 Mar  4  2020 ../
                -rw-r--r--. 1 7 8    1 Mar  4  2020  a -> b
                drwxr-xr-x+ 2 7 8 4096 Mar  4  2020 dir: x/
                lrwxrwxrwx  1 7 8    6 Mar  4  2020 l -> m -> n -> o/
                crw-r--r--  1 7 8 1, 3 Mar  4  2020 null

                t/dir: x:
                total 8.0K
                -rwsr-xr-x 1 7 8 4.9K Mar  4  2020 run*
                """, "/t/ a -> b FILE 1 0644" + rest, "/t/dir: x DIRECTORY 4096 0755" + rest,
                "/t/dir: x/run FILE ~5018 04755" + rest,
                "/t/l -> m SYMLINK 6 0777" + rest + " -> n -> o", "/t/null CHAR_DEVICE 0644" + rest + " rdev 259");
    }

    @Test
    void lsInOtherLanguagesAndTimeStyles() {
        for (String time : List.of("Mär  4  2020", " 4. Mär 2020", "mars   4  2020", " 4 mrt  2020", "мар  4  2020",
                " 3月  4  2020",
                "2020-03-04 ", "2020-03-04 00:00", "2020-03-04 01:00:00.000000000 +0100", "Mar  4 00:00:00 2020")) {
            assertRead("ls", ".:\ninsgesamt 4\n-rw-r--r-- 1 ada domain users 5 " + time + " 2020 a\n",
                    "/2020 a FILE 5 0644 2020-03-04T00:00:00Z user.owner=ada user.group=domain users");
        }
        ParsedList.of("-rw-r--r-- 1 a b 5 maalis  4  2020 a\n").assertError("line 1: ", "LC_ALL=C");
        LocalDate recent = LocalDate.now(ZoneOffset.UTC).minusMonths(5);
        assertRead("ls",
                "-rw-r--r-- 1 7 8 5 " + DateTimeFormatter.ofPattern("MMM ppd", Locale.ENGLISH).format(recent)
                        + " 09:30 a\n",
                "/a FILE 5 0644 " + recent + "T09:30:00Z uid 7");
    }

    @Test
    void anUnclearNameOfLsIsRejected() {
        String line = "-rw-r--r-- 1 7 8 5 Mar  4  2020 ";
        ParsedList.of(line + "new\nline\n").assertError("line 2: ", "line break");
        ParsedList.of(line + "a\nls: cannot open directory 'x': Permission denied\n").assertError("line 2: ",
                "error message");
        ParsedList.of(line + "'a b'\n").assertError("line 1: ", "quotes");
        ParsedList.of(line + "a\\nb\n").assertError("line 1: ", "--no-escaped");
        assertTrue(ParsedList.of(line + "a\\nb\n", "escaped", "true").valid().getFirst().startsWith("/a\nb "));
        assertTrue(ParsedList.of(line + "a\\nb\n", "escaped", "false").valid().getFirst().startsWith("/a\\x5cnb "));
    }

    @Test
    void tarOfGnuAndBsd() {
        String rest = " 2020-03-04T00:00:00Z uid 7";
        String[] entries = {"/ DIRECTORY 0 0755" + rest, "/a FILE 5 0644" + rest,
                "/l SYMLINK 0 0777" + rest + " -> x y",
                "/z\nü FILE 5 0644" + rest + " = /a"};
        assertRead("tar", """
                drwxr-xr-x 7/8               0 2020-03-04 00:00 ./
                -rw-r--r-- 7/8               5 2020-03-04 00:00 ./z\\n\\303\\274
                lrwxrwxrwx 7/8               0 2020-03-04 00:00 ./l -> x y
                hrw-r--r-- 7/8               0 2020-03-04 00:00 ./a link to ./z\\n\\303\\274
                """, entries);
        assertRead("tar", """
                drwxr-xr-x  0 7      8           0 Mar  4  2020 ./
                -rw-r--r--  0 7      8           5 Mar  4  2020 ./z\\nü
                lrwxrwxrwx  0 7      8           0 Mar  4  2020 ./l -> x y
                hrw-r--r--  0 7      8           0 Mar  4  2020 ./a link to ./z\\nü
                """, entries);
        ParsedList.of("-rw-r--r-- 7/8 5 2020-03-04 00:00 a\n-rw-r--r-- 7/8 6 2020-03-04 00:00 a\n").assertError("line ",
                "appears twice");
    }

    @Test
    void checksums() {
        String[] entries = {"/a b FILE", "/d/new\nline FILE"};
        assertEquals(List.of(SHA256, SHA256),
                assertRead("sha256sum", SHA256 + " *a b\n\\" + SHA256 + "  ./d/new\\nline\n", entries).contents());
        assertRead("sha256sum", "SHA256 (a b) = " + SHA256 + "\n\\SHA256 (d/new\\nline) = " + SHA256 + "\n", entries);
        assertEquals(List.of(entries), ParsedList.of(SHA256 + "  a b\0" + SHA256 + "  d/new\nline\0").valid());
        assertRead("sha256sum", SHA256.substring(32) + "  a\n", "/a FILE user.md5=" + SHA256.substring(32));
    }

    @Test
    void rcloneLsjson() {
        assertEquals(List.of("9dd4"),
                assertRead("rclone",
                        """
                                [
                                {"Path":"d","Name":"d","Size":-1,"ModTime":"","IsDir":true},
                                {"Path":"d/a\\\\b␊‛␊","Name":"a\\\\b␊‛␊","Size":1,"ModTime":"2026-12-29T16:06:57+01:00","IsDir":false,"Hashes":{"md5":"9dd4"}}
                                ]
                                """,
                        "/d DIRECTORY", "/d/a\\x5cb\n␊ 1" + TIME + " user.md5=9dd4").contents());
    }

    @Test
    void s3apiResponses() {
        String object = "{\"Key\": \"d/a\", \"LastModified\": \"2026-12-29T15:06:57+00:00\", \"ETag\": \"\\\"5d41\\\"\", \"Size\": 5";
        String entry = "/d/a FILE 5" + TIME + " user.etag=5d41";
        assertRead("s3api",
                "{\n  \"Contents\": [\n" + object
                        + "}\n  ],\n  \"CommonPrefixes\": [{\"Prefix\": \"e/\"}],\n  \"RequestCharged\": null\n}\n",
                entry, "/e DIRECTORY");
        assertRead("s3api", "{\"Versions\":[" + object + ",\"IsLatest\":true}," + object + "0,\"IsLatest\":false}],"
                + "\"DeleteMarkers\":[{\"Key\":\"gone\",\"IsLatest\":true}]}", entry);
        assertEquals(List.of(), ParsedList.of("{\n \"RequestCharged\": null,\n \"Prefix\": \"nothing\"\n}\n").valid());
        String page = "{\n\"Contents\": [" + object + "}], \"NextToken\": \"x\"}\n";
        ParsedList.of(page).assertError("line 1: ", "incomplete");
        assertEquals(List.of(entry), ParsedList.of(page + "{\"Contents\": []}").valid());
    }

    @Test
    void jsonArrays() {
        assertRead("json", "[{\"path\":\"a\",\"size\":1},\n {\"path\":\"b\",\"label\":\"cat\"}]", "/a 1",
                "/b user.label=cat");
        assertRead("json", "[\"a\", \"b\"]", "/a", "/b");
        assertRead("json", "{\n \"count\": 1,\n \"files\": [{\"path\": \"a\"}]\n}", "/a");
        assertRead("json", "{\n \"path\": \"a\"\n}\n{\n \"path\": \"b\"\n}", "/a", "/b");
        assertEquals(List.of("/a 1"), ParsedList.of("[[\"a\", 1]]", "columns", "path,size").valid());
        ParsedList.of("[[\"a\", 1]]").assertError("line 1: ", "--columns");
        ParsedList.of("[\n{\"path\":\"a\"},\n{\"path\":\"b\",\"size\":-1}]").assertError("line 3, column \"size\": ",
                "integer");
        ParsedList.of("[\n{\"path\":\"a\"},\n{\"path\":\"b\"}").assertError("line 3, character ", "truncated");
        ParsedList.of("[\n{\"path\":\"a\"},\n").assertError("line 3, character ", "truncated");
        ParsedList.of("[\n{\"path\":\"a\"}\n{\"path\":\"b\"}]").assertError("line 3, character ", "expected a comma");
        ParsedList.of("[{\"path\":\"a\"},]").assertError("line 1, character ", "a comma must not follow");
    }

    @Test
    void onlyEachElementOfAnArrayIsLimited() {
        String half = "{\"path\":\"a\",\"x\":\"" + "x".repeat(9 << 20) + "\"";
        assertEquals(List.of("/a"), ParsedList.of("[" + half + "}," + half + "}]", "ignore", "x").valid());
        ParsedList.of("[" + half + ",\"y\":" + half + "}}]", "ignore", "x,y").assertError("line 1: ",
                "exceeds the limit");
    }

    @Test
    void inventoryOfGcs(@TempDir Path directory) throws IOException {
        String rows = "p,photos,d/a b,US,5,2026-12-29T15:06:57Z,\np,photos,d/a b,US,4,2026-01-01T00:00:00Z,2026-12-29T15:06:57Z\n";
        String header = "project,bucket,name,location,size,updated,timeDeleted";
        ParsedList list = assertRead("gcs-inventory", header + "\n" + rows,
                "/d/a b FILE 5" + TIME + " user.project=p user.bucket=photos user.location=US");
        assertEquals(List.of("gs://photos/d/a b"), list.contents());
        Files.writeString(directory.resolve("r_0.csv"), rows.replace(',', ';'));
        ParsedList whole = ParsedList.of(Files.writeString(directory.resolve("r_manifest.json"),
                """
                        {"report_config": {"csvOptions": {"delimiter": ";"}, "objectMetadataReportOptions": {"metadataFields": ["%s"]}},
                         "shard_count": 1, "report_shards_file_names": ["r_0.csv"]}"""
                        .formatted(header.replace(",", "\",\""))));
        assertEquals(List.of(list.entries(), list.contents()), List.of(whole.valid(), whole.contents()));
    }

    @Test
    void inventoryOfAzure(@TempDir Path directory) throws IOException {
        String csv = """
                Name,Last-Modified,Content-Length,hdi_isfolder,Snapshot,VersionId,IsCurrentVersion,Deleted
                c/empty,"Tue, 29 Dec 2026 15:06:57 GMT",0,true,,,,
                c/a b,2026-12-29T15:06:57.0000000Z,5,,,,,
                c/a b,2026-01-01T00:00:00Z,4,,2026-02-01T00:00:00Z,,,
                c/a b,2026-01-01T00:00:00Z,3,,,2026-01-01T00:00:00Z,,
                c/gone,2026-01-01T00:00:00Z,2,,,,,true
                """;
        assertRead("azure-inventory", csv, "/c/a b 5" + TIME, "/c/empty DIRECTORY 0" + TIME);
        Files.writeString(directory.resolve("Rule.csv"), csv);
        String manifest = """
                {"destinationContainer": "reports", "endpoint": "https://account.example", "status": "%s",
                 "files": [{"blob": "2026/12/29/Rule/Rule.csv", "size": %d}]}""";
        Path file = directory.resolve("Rule-manifest.json");
        assertEquals(List.of("https://account.example/c/a%20b"),
                ParsedList.of(Files.writeString(file, manifest.formatted("Succeeded", csv.length()))).contents());
        ParsedList.of(Files.writeString(file, manifest.formatted("Pending", csv.length())))
                .assertError("the inventory is incomplete", "Pending");
        ParsedList.of(Files.writeString(file, manifest.formatted("Succeeded", 9999))).assertError("Rule.csv: ", "9999");
    }

    @Test
    void powerShellCsv() {
        String csv = """
                #TYPE Selected.System.IO.DirectoryInfo
                "FullName","Length","LastWriteTime"
                "C:\\data\\empty",,"12/29/2026 3:06:57 PM"
                "C:\\data\\d\\a b.txt","5","12/29/2026 3:06:57 PM"
                """;
        assertRead("powershell", csv, "/C:/data/d/a b.txt 5" + TIME, "/C:/data/empty DIRECTORY" + TIME);
        assertEquals("/d/a b.txt 5" + TIME, ParsedList.of(csv, "strip_prefix", "C:\\data").valid().getFirst());
        ParsedList.of(csv + "Total,5,\n").assertError("line 5: ", "looks like a total");
        assertRead("powershell", """
                "PSIsContainer";"Mode";"Length";"FullName";"LastWriteTimeUtc"
                "False";"-a----";"5";"\\\\nas\\share\\a";"29.12.2026 15:06:57"
                """, "/nas/share/a 5" + TIME + " user.mode=-a---- user.last_write_time_utc=29.12.2026 15:06:57");
    }

    @Test
    void partitionsOfParquetWithBrotliBecomeAttributes(@TempDir Path directory) throws IOException {
        for (String partition : List.of("split=train/type=a%2Fb+c", "split=__HIVE_DEFAULT_PARTITION__/type=x")) {
            try (InputStream file = getClass()
                    .getResourceAsStream(partition.endsWith("x") ? "b.brotli.parquet" : "a.brotli.parquet")) {
                Files.copy(file, Files.createDirectories(directory.resolve(partition)).resolve("part-0.parquet"));
            }
        }
        Files.createFile(directory.resolve("_SUCCESS"));
        assertEquals(List.of("/a 1 user.split=train user.type=a/b+c", "/b 2 user.type=x"),
                ParsedList.of(directory).valid());
        assertEquals(List.of("/a 1 user.split=train", "/b 2"), ParsedList.of(directory, "ignore", "type").valid());
        Files.createFile(directory.resolve("split=train/notes.txt"));
        ParsedList.of(directory).assertError(directory.toString(), "nokv import");
    }

    @Test
    void columnsOfAnUnknownFormatAreNoPaths() {
        for (String text : List.of("        5 a.txt\n     5000 d/big\n", "a/x.txt 6\nb.txt 7\n",
                "5 a.txt\n5000 d/big\n",
                "         5  2026-12-29T15:06:57Z  gs://b/a\n", "12/29/2026  03:06 PM               234 a.txt\n",
                "644 5 ./a\n",
                "  1234      4 -rw-r--r--   1 root     root            5 Mar  4  2020 ./a\n")) {
            ParsedList.of(text).assertError("lines such as ", "--format list");
            assertEquals(text.lines().count(), ParsedList
                    .of(text.replace("://", "").replace("./", ""), "format", "list", "spaces", "keep").valid().size());
        }
        for (String text : List.of("01 Intro.mp3\n02 Song.mp3\n", "2024 Trip/a.jpg\n2024 Trip/b.jpg\n",
                "2024-03-04 05.06.07.jpg\n", "Chapter 1\nChapter 2\n",
                "[2024] Album/a.mp3\n", SHA256 + "\n", "total 1\n")) {
            assertEquals(text.lines().map(line -> "/" + line).toList(), ParsedList.of(text).valid());
        }
    }

    @Test
    void equalInodeNumbersOnTwoDevicesAreDistinctFiles() {
        assertEquals(List.of("/a 1 user.device=1", "/b 2 user.device=2", "/c 1 = /a user.device=1"),
                ParsedList.of("1 7 1 a\n2 7 2 b\n1 7 1 c\n", "printf", "%D %i %s %p\\n").valid());
        assertEquals(List.of("/a", "/b"),
                ParsedList.of("1 7 a\n2 7 b\n", "printf", "%D %i %p\\n", "ignore", "device").valid());
    }

    @Test
    void aFormatCanSkipFields() {
        assertEquals(List.of("/a b 5"),
                ParsedList.of("4711 65538 0  5 -- /a b\n", "printf", "%i %* %*  %s -- %p\\n").valid());
        assertEquals(List.of("/a 5"),
                ParsedList.of("12||5|a|[0x2:0x1:0x0]\n", "printf", "%LP|%Lp|%s|%p|%LF\\n").valid());
    }

    @Test
    void allocatedBytesCanHaveTheFormsOfASize() {
        assertEquals(List.of("4096::", "100000::", "-1::"),
                ParsedList.of("path,allocated_bytes\na,4096.0\nb,1e+05\nc,many\n").facts());
    }

    @Test
    void allocatedBytesCanHaveThousandsSeparators() {
        ParsedList list = ParsedList.of("path,size,allocated_bytes\na,\"208,000\",\"208,896\"\nb,1,many\n");
        assertEquals(List.of("208896::", "-1::"), list.facts());
        assertTrue(list.notices().toString().contains("many"), list::toString);
    }

    @Test
    void theFractionOfANegativeTimeOfFindIsPositive() {
        assertEquals(List.of("/a 1969-12-31T23:59:58.250Z"),
                ParsedList.of("-2.2500000000 a\n", "printf", "%T@ %p\\n").valid());
    }
}
