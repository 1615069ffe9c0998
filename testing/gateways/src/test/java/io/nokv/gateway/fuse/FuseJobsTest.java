package io.nokv.gateway.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What people do with file systems, on the mount and in a local directory: the tools print the same, and leave the same files. */
@Tag(Tier.SYSTEM)
class FuseJobsTest {
    /** Names, modes, sizes and contents below the working directory. */
    private static final String FINGERPRINT = """
            find . -printf '%P %M %n %l\\n' | sort
            find . -type f -print0 | sort -z | xargs -0 -r sha256sum
            """;

    @TempDir
    Path scratch;
    private MountedNamespace namespace;

    /** Returns the server of one test. */
    TestServer server(Path directory) throws IOException {
        return TestServer.standalone(directory);
    }

    @BeforeEach
    void mount() throws IOException {
        namespace = new MountedNamespace(scratch, this::server);
    }

    @AfterEach
    void unmount() {
        if (namespace != null) {
            namespace.close();
        }
    }

    @Test
    void setUserIdBitsAndDevicesAreNotHonoured() throws IOException {
        String prefix = " " + namespace.mounted.toRealPath() + " fuse.nokv ";
        String mount = Files.readAllLines(Path.of("/proc/self/mounts")).stream().filter(line -> line.contains(prefix))
                .findFirst().orElseThrow();
        assertTrue(mount.contains(",nosuid,nodev"), mount);
    }

    /** Returns what the script printed. */
    private String same(String tool, String script) throws IOException, InterruptedException {
        Tools.require(tool, run(scratch, "command -v " + tool).startsWith("0\n"));
        Path local = Files.createDirectories(scratch.resolve("local"));
        String expected = run(local, script + FINGERPRINT);
        assertTrue(expected.startsWith("0\n"), expected);
        assertEquals(expected, run(namespace.mounted, script + FINGERPRINT));
        return expected;
    }

    private String run(Path directory, String script) throws IOException, InterruptedException {
        Path out = Files.createTempFile(scratch, "out", "");
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script).directory(directory.toFile())
                .redirectErrorStream(true).redirectOutput(out.toFile());
        shell.environment().putAll(Map.of("LC_ALL", "C", "SOURCES",
                SourceTree.resolve("nokv-gateways/src/main/java/io/nokv/gateway").toRealPath().toString(),
                "GIT_CONFIG_GLOBAL", "/dev/null", "GIT_AUTHOR_DATE", "2026-01-01T00:00:00Z", "GIT_COMMITTER_DATE",
                "2026-01-01T00:00:00Z", "GIT_AUTHOR_NAME", "a", "GIT_AUTHOR_EMAIL", "a@b.example"));
        shell.environment().putAll(Map.of("GIT_COMMITTER_NAME", "a", "GIT_COMMITTER_EMAIL", "a@b.example"));
        int code = shell.start().waitFor();
        return code + "\n" + Files.readString(out);
    }

    @Test
    @Tag(Tier.SLOW)
    void gitClonesAndCollects() throws IOException, InterruptedException {
        same("git", """
                git init -q -b main origin
                cp -r "$SOURCES" origin/src
                git -C origin add -A
                git -C origin commit -q -m first
                git clone -q --no-hardlinks origin clone
                git -C clone -c gc.auto=0 -c pack.threads=1 gc -q
                git -C clone fsck
                git -C clone status --porcelain
                git -C clone mv src moved
                git -C clone commit -q -m second
                git -C clone log --stat --format=%H
                rm -rf origin/.git clone/.git
                """);
    }

    @Test
    @Tag(Tier.SLOW)
    void tarRsyncAndRm() throws IOException, InterruptedException {
        String printed = same("rsync", """
                tar cf "$PWD.tar" -C "$SOURCES" .
                tar xf "$PWD.tar"
                mkdir copied
                ln fuse/*.java copied
                rsync -aH fuse s3 copied copy
                echo second
                rsync -aHi fuse s3 copied copy
                echo end
                diff -r s3 copy/s3
                ls -d copy/*/* s3 | xargs -P 4 -n 1 rm -rf
                mkdir wide
                (cd wide; seq 3000 | xargs touch)
                printf '%s\\n' wide wide wide | xargs -P 3 -n 1 rm -rf
                """);
        assertTrue(printed.contains("second\nend\n"), "the second rsync copies nothing: " + printed);
    }

    @Test
    @Tag(Tier.SLOW)
    void makeBuildsOnce() throws IOException, InterruptedException {
        same("cc", """
                for i in 1 2 3 4 5 6 7 8 9; do echo "int f$i(void) { return $i; }" > f$i.c; done
                echo 'int f7(void); int main(void) { return f7() - 7; }' > main.c
                printf 'prog: $(patsubst %%.c,%%.o,$(wildcard *.c))\\n\\tcc -o $@ $^\\n' > Makefile
                make -s -j2
                make
                ./prog
                touch f3.c
                make -n
                rm -f *.o prog
                """);
    }

    @Test
    void aDatabaseOfFilesWorks() throws IOException, InterruptedException {
        same("sqlite3",
                """
                        sqlite3 db "CREATE TABLE t(a); WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 9999)
                            INSERT INTO t SELECT i FROM n; PRAGMA journal_mode = wal; DELETE FROM t WHERE a % 3 = 0; SELECT sum(a) FROM t;"
                        for i in 1 2 3; do sqlite3 -cmd '.timeout 60000' db "INSERT INTO t VALUES (1)" & done
                        wait
                        sqlite3 db 'SELECT count(*) FROM t; PRAGMA integrity_check'
                        """);
    }
}
