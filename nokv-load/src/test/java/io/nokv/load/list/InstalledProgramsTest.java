package io.nokv.load.list;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.load.posix.OddTree;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists a tree with awkward names with the installed ls, tar and sha256sum, and compares the entries with the output of find. */
@Tag(Tier.SYSTEM)
class InstalledProgramsTest {
    private static final String FIND = "%y %m %U %Ts %p\\0%l\\0";

    @TempDir
    private static Path tree;
    @TempDir
    private static Path outputs;

    @BeforeAll
    static void makeTree() throws Exception {
        OddTree.run(tree, "bash", "-c",
                """
                        set -e
                        mkdir -p 'dir: x/deep' empty
                        for name in ' lead' 'trail ' 'a -> b' $'tab\\there' $'new\\nline' 'back\\slash' $'\\303\\274' $'\\351' 'Mar  4  2020 x' 'total 5'; do
                          printf x > "dir: x/deep/$name"
                        done
                        printf hello > file; chmod 4750 file; ln file empty.link; ln -s 'dir: x' symlink; mkfifo fifo
                        find . -exec touch -h -d '2020-03-04 05:06:07 UTC' {} +
                        """);
    }

    private static List<String> read(String command, String... options) throws Exception {
        Path output = outputs.resolve("listing");
        OddTree.run(tree, "bash", "-c", "export LC_ALL=C TZ=Asia/Kolkata; " + command + " > " + output);
        return ParsedList.of(output, options).valid();
    }

    /** Removes the sizes, which tar lacks for links and directories, and the hard links, which ls lacks. */
    private static List<String> common(List<String> entries) {
        return entries.stream()
                .map(entry -> entry.replaceFirst("([A-Z]) \\d+ 0(?=\\d)", "$1 0").replaceFirst(" = /.*", "")).toList();
    }

    @Test
    void lsAndTarAgreeWithFind() throws Exception {
        List<String> expected = read("find . -printf '" + FIND + "'", "printf", FIND);
        List<String> archive = read("tar c . | tar tv --full-time --numeric-owner", "time_zone", "Asia/Kolkata");
        assertEquals(expected, common(archive));
        assertTrue(archive.contains("/file FILE 5 04750 2020-03-04T05:06:07Z uid "
                + Files.getAttribute(tree, "unix:uid") + " = /empty.link"), archive::toString);
        for (String flags : List.of("-nRb", "-naRbF")) {
            assertEquals(expected.subList(1, expected.size()),
                    common(read("ls --time-style=full-iso " + flags, "escaped", "true")));
        }
    }

    @Test
    void sha256sumNamesTheFilesOfFind() throws Exception {
        List<String> expected = read("find . -type f -print0", "encoding", "bytes");
        for (String flags : List.of("", "--tag", "-z", "-b")) {
            assertEquals(expected,
                    read("find . -type f -exec sha256sum " + flags + " {} +", "encoding", "bytes").stream()
                            .map(entry -> entry.substring(0, entry.lastIndexOf(" FILE"))).toList());
        }
    }
}
