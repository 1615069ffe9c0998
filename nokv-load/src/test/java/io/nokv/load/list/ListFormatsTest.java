package io.nokv.load.list;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.luben.zstd.Zstd;
import io.nokv.testing.TestSeed;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/** Checks that a list gives the same entries however it was saved, or an error that names the line and the cause. */
class ListFormatsTest {
    private static final String CSV = """
            path,size,mtime,label
            /b/2.jpg,2,2026-01-02T03:04:00Z,cat
            "/a/é ""x"".jpg",1234,2026-12-20T14:30:00Z,
            """;
    private static final List<String> ENTRIES = List.of("/a/é \"x\".jpg 1234 2026-12-20T14:30:00Z",
            "/b/2.jpg 2 2026-01-02T03:04:00Z user.label=cat");

    private static void assertError(ParsedList list, String start, String cause) {
        list.assertError(start, cause);
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(bytes);
        }
        return compressed.toByteArray();
    }

    @Test
    void layoutsOfATableGiveTheSameEntries() {
        for (String variant : List.of(CSV, CSV.replace(',', ';'), CSV.replace(',', '\t'), CSV.replace(',', '|'),
                CSV.replace("\n", "\r\n"), CSV.replace('\n', '\r'), CSV.strip(), CSV.replace("\n", "\n\n,,,\n"),
                "Files of 2026, first half\n\n" + CSV, "sep=;\n" + CSV.replace(',', ';'), CSV.replace(",", " , "),
                CSV.replace("\n", ",,\n"), CSV.replace("cat\n", "cat\npath,size,mtime,label\n"),
                CSV.replace("path,size,mtime,label", "File Path,Size (bytes),LastModified,LABEL"),
                CSV.replace("/a", "./a").replace("/b", "b"),
                "," + CSV.replace("\n/", "\n0,/").replace("\n\"", "\n1,\""))) {
            assertEquals(ENTRIES, ParsedList.of(variant).valid(), variant);
        }
    }

    @Test
    void encodingsAndCompressionGiveTheSameEntries() throws IOException {
        for (String name : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE")) {
            assertEquals(ENTRIES, ParsedList.of(("\uFEFF" + CSV).getBytes(Charset.forName(name))).valid(), name);
        }
        assertEquals(ENTRIES, ParsedList.of(CSV.getBytes(UTF_16LE)).valid());
        assertEquals(ENTRIES, ParsedList.of(CSV.getBytes(ISO_8859_1), "encoding", "windows-1252").valid());
        assertEquals(ENTRIES, ParsedList.of(gzip(CSV.getBytes(UTF_8))).valid());
        assertEquals(ENTRIES, ParsedList.of(Zstd.compress(CSV.getBytes(UTF_8))).valid());
        assertEquals(List.of("/caf\\xe9"), ParsedList.of("café\n".getBytes(ISO_8859_1), "encoding", "bytes").valid());
    }

    @Test
    void damagedTextIsReportedAtItsLine() throws IOException {
        String valid = IntStream.range(0, 30_000).mapToObj(i -> "/file-" + i + "\r\n").collect(Collectors.joining());
        assertError(ParsedList.of((valid + "/café\n").getBytes(ISO_8859_1)), "line 30001, character 5: ",
                "byte 0xe9 is not valid UTF-8");
        byte[] wide = "\uFEFF/a\n/b".getBytes(UTF_16LE);
        assertError(ParsedList.of(Arrays.copyOf(wide, wide.length - 1)), "line 2: ", "UTF-16LE");
        for (byte[] whole : List.of(gzip(valid.getBytes(UTF_8)), Zstd.compress(valid.getBytes(UTF_8)))) {
            assertError(ParsedList.of(Arrays.copyOf(whole, whole.length - 12)), "line ", "runcated");
        }
        assertError(ParsedList.of("{}\n" + "x".repeat((16 << 20) + 1)), "line 2: ", "limit");
        assertError(ParsedList.of("path,size\n\"a,1\nb,2\n"), "line 2, column 1: ", "never closed");
        assertError(ParsedList.of("PK\3\4....."), "the file is", "spreadsheet");
    }

    @Test
    void optionsNameTheColumns() {
        String rows = CSV.substring(CSV.indexOf('\n') + 1);
        assertError(ParsedList.of(rows), "line 1: ", "--columns");
        assertEquals(ENTRIES, ParsedList.of(rows, "columns", "path,size,mtime,label").valid());
        assertEquals(ENTRIES, ParsedList.of(CSV, "columns", "path,size,mtime,label").valid());
        assertEquals(ENTRIES, ParsedList.of("Datei;Umfang;Zeit;type\n" + rows.replace(',', ';'), "map",
                "path=Datei,size=2,mtime=zeit,user.label=type").valid());
        assertEquals(List.of("/a"), ParsedList.of("path,size,x\na,n/a,1\n", "ignore", "x", "null", "n/a").valid());
        assertError(ParsedList.of(CSV, "map", "size=Bytes"), "--map", "Bytes");
        assertError(ParsedList.of(CSV, "map", "label=label"), "--map", "user.label");
    }

    @Test
    void furtherColumnsBecomeAttributes() {
        assertEquals(List.of("/d/a user.name=x user.target=3 user.image_width=5 trusted.Exact=y user.note=two\nlines"),
                ParsedList.of("name,path,target,ImageWidth,trusted.Exact,note\nx,d/a,3,5,y,\"two\nlines\"\n").valid());
        assertEquals(List.of("/d/a.jpg"), ParsedList.of("folder,filename\nd,a.jpg\n").valid());
        assertEquals(List.of("/a user.box={\"w\":1.5} user.ok=true", "/b user.x=1"), ParsedList.of("""
                {"path":"/a","box":{"w":1.5},"ok":true}
                {"path":"/b","xattrs":{"user.x":"1"}}
                """).valid());
    }

    @Test
    void aPlainListHasOnePathPerLine() {
        assertEquals(List.of("/ DIRECTORY", "/a DIRECTORY", "/a/\"b\", c", "/a/file", "/e DIRECTORY", "/w\\x5cx"),
                ParsedList.of(".\n./a\n\n./a/\"b\", c\n./a/file\ne/\nw\\x\n").valid());
        assertEquals(List.of("/a\nb", "/c "), ParsedList.of("a\nb\0c \0").valid());
        assertEquals(List.of("/a/b", "/path"), ParsedList.of("a/b\npath\n").valid());
        assertError(ParsedList.of("a \n"), "line 1: ", "--spaces trim");
        assertEquals(List.of("/a "), ParsedList.of("a \n", "spaces", "keep").valid());
        assertError(ParsedList.of("s3://photos/a\n"), "line 1: ", "--strip-prefix s3://photos/");
        assertEquals(List.of("/a"), ParsedList.of("s3://photos/a\n", "strip_prefix", "s3://photos").valid());
    }

    @Test
    void theOutputOfFindIsReadByItsFormat() {
        assertEquals(
                List.of("/ DIRECTORY 4096 0755 1970-01-01T00:00:01.500Z", "/a b\nc FILE 3 04755 1970-01-01T00:00:00Z",
                        "/l SYMLINK 1 0777 2023-11-14T22:13:20.123456789Z -> x y"),
                ParsedList.of(String.join("\0", "d 4096 755 1.5000000000 ", "", "f 3 4755 0.0 a b\nc", "",
                        "l 1 777 1700000000.1234567890 l", "x y", ""), "printf", "%y %s %m %T@ %P\\0%l\\0").valid());
        assertEquals(List.of("/x,y/z 7 2026-01-02T03:04:00Z user.owner=ada"),
                ParsedList.of("./x,y/z,   7,2026-01-02 03:04,ada\n", "printf", "%p,%4s,%TY-%Tm-%Td %TH:%TM,%u\\n")
                        .valid());
        assertError(ParsedList.of("a 1\nb\n", "printf", "%p %s\\n"), "line 2: ", "does not match");
        assertError(ParsedList.of("l a b c\n", "printf", "%y %p %l\\n"), "line 1: ", "ambiguous");
        assertError(ParsedList.of("", "printf", "%p"), "the find -printf format", "\\n");
    }

    @Test
    void aRepeatedHeaderIsSkippedWhateverItsFirstCell() {
        for (String first : List.of("", "\"\"", " ", " id ")) {
            String header = first + ",path,label\n";
            assertEquals(ParsedList.of(header + "0,a,cat\n1,b,dog\n", "spaces", "keep").valid(),
                    ParsedList.of(header + "0,a,cat\n" + header + "1,b,dog\n", "spaces", "keep").valid(), header);
        }
    }

    @Test
    void listingsGiveAllocatedBytesAndTheNamesOfOwners() {
        assertEquals(List.of("1536:ada:staff", "0::"),
                ParsedList.of("2 3 ada staff a\n0 0 1234 99 b\n", "printf", "%k %b %u %g %P\\n").facts());
        assertEquals(List.of("2048::"), ParsedList.of("2 a\n", "printf", "%k %P\\n").facts());
        assertEquals(List.of("-1:ada:domain users"),
                ParsedList.of("-rw-r--r-- 1 ada domain users 5 2026-01-02 03:04 a\n").facts());
        assertEquals(List.of("-1:ada:staff"), ParsedList.of("-rw-r--r-- ada/staff 5 2026-01-02 03:04 a\n").facts());
        assertEquals(List.of("-1:ada:staff"),
                ParsedList.of("path,mode,UserName,GroupName\na,0644,ada,staff\n").facts());
        // In a table of labels, these names have other meanings.
        assertEquals(List.of("-1::"), ParsedList.of("path,owner,group,blocks\na,ada,cats,3\n").facts());
        ParsedList named = ParsedList.of("path,allocated_bytes,owner_name\na,4096,ada\nb,n/a,\n");
        assertEquals(List.of("4096:ada:", "-1::"), named.facts());
        assertEquals("/a user.allocated_bytes=4096 user.owner_name=ada", named.valid().getFirst());
        ParsedList.of("path,used\na,-5\n", "map", "allocated_bytes=used").assertError("", "an integer from 0");
    }

    @Test
    void anHdfsListingIsRecognizedByItsHeader() {
        String header = "Path,Replication,ModificationTime,AccessTime,PreferredBlockSize,BlocksCount,FileSize,NSQUOTA,DSQUOTA,"
                + "Permission,UserName,GroupName\n";
        String rows = """
                /tmp,0,2026-01-02 03:04,1970-01-01 00:00,0,0,0,-1,-1,drwxrwxrwt+,hdfs,super
                /tmp/a%x0Ab ,3,2026-01-02 03:05,2026-01-02 03:05,128,1,9,0,0,-rw-r--r--,ada,staff
                """;
        List<String> expected = List.of(
                "/tmp DIRECTORY 0 01777 2026-01-02T02:04:00Z user.user_name=hdfs user.group_name=super",
                "/tmp/a\nb  FILE 9 0644 2026-01-02T02:05:00Z user.replication=3 user.preferred_block_size=128"
                        + " user.blocks_count=1 user.user_name=ada user.group_name=staff");
        assertEquals(expected, ParsedList.of((header + rows).replace(',', '\t'), "time_zone", "Europe/Berlin").valid());
        assertEquals(expected, ParsedList.of(rows, "format", "hdfs", "time_zone", "+01:00").valid());
    }

    @Test
    void keysThatATreeCannotHoldAreAllReported() {
        ParsedList list = ParsedList.of("Key,Size\na,1\na-b,2\na/c,3\nd/,0\ne/,4\n/f,5\ng//h,6\ni/../j,7\n"
                + "k".repeat(256) + ",8\nd,9\na-b,10\na/c,3\n");
        assertEquals(List.of("/a/c FILE 3", "/a-b FILE 2", "/d DIRECTORY 0"), list.entries());
        assertEquals(List.of("line 6", "line 7", "line 8", "line 9", "line 10", "line 2", "line 12", "line 11"),
                list.errors().stream().map(error -> error.substring(0, error.indexOf(':'))).toList());
        assertTrue(list.errors().get(5).contains("\"/a/c\" (line 4) needs a directory"), list.errors().get(5));
    }

    @Test
    void spellingsOfTimesGiveTheSameInstant() {
        for (String time : List.of("2026-12-20 14:30", "2026-12-20T15:30:00+01:00", "2026-12-20 09:30:00.000 -0500",
                "2026-12-20 14:30:00+00", "2026/12/20 14:30:00", "20261220T143000Z", "20.12.2026 14:30",
                "20/12/2026 14:30:00",
                "12/20/2026 2:30:00 PM", "Sun, 20 Dec 2026 14:30:00 GMT", "Sun Dec 20 14:30:00 UTC 2026",
                "December 20th, 2026 at 2:30 pm", "20-Dec-26 14:30", "2026-12-20+14:30:00.0000000000", "1797777000",
                "1797777000.0", "1797777000000", "1797777000000000000")) {
            assertEquals(List.of("/a 2026-12-20T14:30:00Z"), ParsedList.of("path;mtime\na;" + time).valid(), time);
        }
    }

    @Test
    void anAmbiguousDateNeedsAnOptionOrAnotherRow() {
        String file = "path,mtime\na,01/02/2026\n";
        assertError(ParsedList.of(file), "line 2, column \"mtime\": ", "--date-order dmy");
        assertEquals("/a 2026-02-01T00:00:00Z", ParsedList.of(file, "date_order", "dmy").valid().getFirst());
        assertEquals("/a 2026-01-02T00:00:00Z", ParsedList.of(file + "b,12/20/2026\n").valid().getFirst());
        assertError(ParsedList.of(file + "b,12/20/2026\nc,20/12/2026\n"), "line 2, ", "ambiguous");
    }

    @Test
    void spellingsOfNumbersAndModes() {
        for (String size : List.of("1234567", "1234567.0", "\"1,234,567\"", "1.234.567", "1 234 567", "1.234567E+06")) {
            assertEquals(List.of("/a 1234567"), ParsedList.of("path,size\na," + size).valid(), size);
        }
        for (String mode : List.of("420", "644", "0644", "rw-r--r--")) {
            assertEquals(List.of("/a 0644"), ParsedList.of("path,mode\na," + mode).valid(), mode);
        }
        assertEquals(List.of("/a FILE 0644"), ParsedList.of("path,mode\na,33188").valid());
        assertEquals(List.of("/a 0444", "/b 0755"), ParsedList.of("path,mode\na,444\nb,755").valid());
    }

    @Test
    void aModeIsOctalIfOnlyThatReadingIsUsual() {
        for (String mode : List.of("444", "440", "400", "550", "1777", "2775", "4755")) {
            assertEquals(List.of("/a 0" + mode), ParsedList.of("path,mode\na," + mode).valid());
            assertEquals(List.of("/a 0" + mode), ParsedList.of("{\"path\":\"a\",\"mode\":" + mode + "}").valid());
        }
        for (int mode : new int[]{0644, 0755, 0777, 0640, 0600, 0444, 0400, 0500, 0555, 0770, 0711, 01777}) {
            assertEquals(List.of("/a 0" + Integer.toOctalString(mode)), ParsedList.of("path,mode\na," + mode).valid());
        }
        assertError(ParsedList.of("path,mode\na,500"), "line 2, ", "write 0500 or 0764");
        assertEquals(List.of("/a 0500", "/b 0444"), ParsedList.of("path,mode\na,500\nb,444").valid());
        assertEquals(List.of("/a 0764", "/b 0644"), ParsedList.of("path,mode\na,500\nb,420").valid());
        assertEquals(List.of("/a 0674 rdev 0"), ParsedList.of("path,mode,rdev,link_count\na,444,0,1").valid());
    }

    @Test
    void anHdfsNameCanContainTheDelimiter() {
        String values = "\t1\t2026-01-02 03:05\t2026-01-02 03:05\t0\t0\t9\t0\t0\t-rw-r--r--\tada\tstaff\n";
        assertEquals(List.of("/a\tb", "/c\t\t d\t", "/e,\tf"),
                ParsedList.of("/a\tb" + values + "/c\t\t d\t" + values + "\"/e,\tf\"" + values, "format", "hdfs")
                        .valid().stream().map(entry -> entry.substring(0, entry.indexOf(" FILE 9 0644"))).toList());
    }

    @Test
    void anInvalidCellIsReportedWithLineAndColumn() {
        for (String[] cell : new String[][]{{"size", "n/a", "integer"}, {"size", "-1", "integer"},
                {"size", "1.5", "integer"},
                {"size", "1.234", "thousands"}, {"size", "1.23457E+11", "lost digits"},
                {"uid", "4294967296", "4294967295"},
                {"mtime", "46376.6", "--time-unit"}, {"mtime", "20261220", "--time-unit"},
                {"mtime", "2026-02-30", "a time"},
                {"mtime", "Sun Dec 20 14:30:00 CST 2026", "a time"}, {"mtime", "9999-01-01", "between the years"},
                {"type", "cat", "--map user.type=type"}, {"label", "x".repeat(65_537), "limit"}}) {
            assertError(ParsedList.of("path," + cell[0] + "\n\"two\nlines\",\na," + cell[1]),
                    "line 4, column \"" + cell[0] + "\": ", cell[2]);
        }
        assertError(ParsedList.of("path,size\na\n"), "line 2: ", "\"size\" is missing");
        assertError(ParsedList.of("path,size\na,b,1\n"), "line 2: ", "found 3");
        assertError(ParsedList.of("path,size\na,1\nTotal,1\n"), "line 3: ", "total");
        assertError(ParsedList.of("path,size,Size\na,1,2\n"), "line 2, column \"Size\": ", "earlier column");
    }

    @Test
    void anInvalidJsonLineIsReportedWithItsNumber() {
        """
                {"path":"/f"}{"path":"/g"}                 | exactly one JSON object
                [{"path":"/f"}]                            | exactly one JSON object
                {"path":"/f"},                             | invalid JSON
                {"path":"/f","path":"/g"}                  | the field "path" appears twice
                {"path":"/f"                               | must be complete on one line
                {"path":"/f                                | must be complete on one line
                {'path':'/f'}                              | need double quotes
                {path:"/f"}                                | a field name in double quotes
                {"path":"/f",}                             | a comma must not follow
                {"path":"/\u00e4" "size":1}                | at character 14, near
                {"path":"C:\\data"}                        | must be escaped
                {"path":"/f","size":01}                    | the number is malformed
                {"path":"/f","size":NaN}                   | expected a string in double quotes, a number
                // files                                   | comments are not allowed
                {"name":"/f"}                              | "path" is missing
                {"path":"/a/.."}                           | the component ".."
                {"path":"/w\\\\x"}                         | backslash
                {"path":"/a"}                              | appears twice
                {"path":"/f","gid":-1}                     | expected an integer
                {"path":"/f","mount":5}                    | expected a string
                {"path":"/f","type":"FILE","target":"/a"}  | "target" is required for a SYMLINK
                {"path":"/f","type":"SYMLINK","target":7}  | expected a string
                {"path":"/f","xattrs":"user.a=b"}          | a list of objects
                {"path":"/f","xattrs":[{"name":"user.a"}]} | a list of objects
                {"path":"/f","limit_bytes":10}             | only a DIRECTORY can have a quota
                {"path":"/f","inode":7}                    | more hard links than its "link_count"
                {"path":"/f","inode":8,"size":2}           | different attributes in an earlier line
                """.lines().map(line -> line.split(" *\\| ", -1)).forEach(line -> assertError(ParsedList.of("""
                {"path":"/a","inode":7,"link_count":1}
                {"path":"/b","inode":8,"size":1}
                """ + line[0] + "\n{\"path\":\"/z\"}\n"), "line 3", line[1]));
    }

    @Test
    void rowsWithOneInodeAreLinksToTheFirstInTreeOrder() {
        assertEquals(List.of("/a/x 5", "/a-b 5 = /a/x", "/z 5 = /a/x"),
                ParsedList.of("path,inode,size\nz,7,5\na-b,7,\na/x,7,\n").valid());
    }

    @Test
    void aListLargerThanTheSortBufferComesBackInTreeOrder() {
        TestSeed.check(getClass(), random -> {
            List<String[]> paths = new ArrayList<>();
            for (int i = 0; i < 8_000; i++) {
                String directory = List.of("a", "a-b", "a.b", "a0", "é").get(random.nextInt(5));
                paths.add(new String[]{directory, "d" + random.nextInt(30), "x".repeat(random.nextInt(60)) + i});
            }
            String file = paths.stream().map(names -> String.join("/", names) + "\n").collect(Collectors.joining());
            paths.sort((a, b) -> Arrays.compare(a, b, Comparator.<String>naturalOrder()));
            assertEquals(paths.stream().map(names -> "/" + String.join("/", names)).toList(),
                    ParsedList.of(file + file).valid());
        });
    }
}
