package io.nokv.server.console;

import static io.nokv.server.console.ActionsBrowserTest.TEXT;
import static io.nokv.server.console.ActionsBrowserTest.literal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Sources;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.process.ClassArchive;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The tasks of a storage administrator in Chromium. An importer without privileges has read a file system with noatime into /nfs, and a list of objects
 * was loaded into /bucket. The user ada has a grant only on /nfs/team, and uma has a uid.
 */
@Tag(Tier.SYSTEM)
class StorageBrowserTest {
    /** Runs in a mount namespace of its own. The user daemon has the uid 1. */
    private static final String IMPORT = """
            set -e
            mount -t tmpfs -o noatime,size=64m,mode=755 tmpfs "$0"
            cd "$0"
            mkdir -p team/runs team/locked other/private lost+found
            head -c 3145728 /dev/zero > team/runs/Model.CKPT
            head -c 2048 /dev/zero > team/runs/old.ckpt
            head -c 1024 /dev/zero > team/ckpt.txt
            head -c 1048576 /dev/zero > other/private/secret.ckpt
            head -c 4194304 /dev/zero > team/locked/unseen
            touch -d 2019-01-01 team/runs/old.ckpt
            cat team/runs/old.ckpt > /dev/null
            chown 1:1 team/runs/Model.CKPT team/ckpt.txt
            chmod 700 other/private
            chmod 0 team/locked
            cd /
            setpriv --bounding-set=-dac_override,-dac_read_search "$@" || test $? = 1
            """;

    @RegisterExtension
    static final SharedBrowser BROWSER = new SharedBrowser();

    @TempDir
    private static Path directory;
    private static LocalServer server;
    private static ConsoleRequests root;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        Tools.require("the right to mount file systems", new ProcessBuilder("sh", "-c", "unshare -m setpriv true")
                .redirectError(ProcessBuilder.Redirect.DISCARD).start().waitFor() == 0);
        browser = BROWSER.get();
        server = LocalServer.start(directory.resolve("data"));
        String tree = Files.createDirectory(directory.resolve("tree")).toString();
        ProcessBuilder command = ClassArchive.nokv().command("import", tree, "--path", "/nfs", "--addr",
                server.grpcAddress());
        List<String> words = new ArrayList<>(List.of("unshare", "-m", "sh", "-c", IMPORT, tree));
        words.addAll(command.command());
        ChildProcess.run(command.command(words));
        Path list = Files.writeString(directory.resolve("objects.csv"),
                "key,size,mtime\n2019/report.pdf,512,2019-03-01T00:00:00Z\n");
        CapturedRun.of("load", list.toString(), "--path", "/bucket", "--addr", server.grpcAddress()).expect(0);
        new ConsoleRequests(server.httpAddress(), null).write("CREATE USER root SUPERUSER PASSWORD 'p'");
        root = new ConsoleRequests(server.httpAddress(), "root:p");
        root.write("""
                CREATE USER ada PASSWORD 'p'; GRANT SELECT ON DIRECTORY '/nfs/team' TO ada;
                CREATE USER oli PASSWORD 'p'; GRANT SELECT ON DIRECTORY '/nfs/other' TO oli;
                CREATE USER uma PASSWORD 'p' UID 1000 GID 1000; GRANT SELECT ON MOUNT "default" TO uma""");
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @AfterEach
    void noScriptFailed() {
        assertEquals(List.of(), browser.complaints());
    }

    private static void open(String user, String page) throws Exception {
        browser.logIn(user + ":p");
        browser.show("http://" + server.httpAddress() + "/console/", page);
    }

    private static void assertFound(String description, String... names) throws Exception {
        browser.await(".complete .found", description);
        assertEquals(List.of(names), browser.texts(".listing a"));
    }

    @Test
    void theFirstPageHasTheCapacityCoverageAndAgeOfEachSource() throws Exception {
        open("root", "");
        browser.await(".complete .source", "/nfs import");
        assertEquals(List.of("/bucket", "/nfs"), browser.texts(".source h2 a"));
        for (String text : List.of("in 4 files incomplete", "13% used, 56 MiB free of 64 MiB",
                "Indexed 4.0 MiBOther or reserved 4 MiB", "could not read 1 directory:/nfs/team/locked", "Scanned ",
                "no access times", directory.resolve("tree").toString())) {
            browser.await(".source:last-child", text);
        }
        browser.await(".source:first-child",
                "512 B of apparent size in 1 file CapacityUnknownCoverageThe last scan read all");
        browser.assertFitsAPhone();
        browser.click(".source a", "4 files");
        assertFound("in 4 files incomplete", "team/runs/Model.CKPT", "other/private/secret.ckpt", "team/runs/old.ckpt",
                "team/ckpt.txt");

        open("ada", "");
        browser.await(".complete .source:only-child", "/nfs/team import(hidden)3.0 MiB on disk in 3 files incomplete");
        browser.await(".source", "CapacityUnknownCoverageThe last scan could not read 1 directory:/nfs/team/locked");
        open("oli", "sources");
        browser.await(".complete .source:only-child", "The last scan read all directories");
        for (String page : List.of("sources", "coverage", "coverage?path=/nfs/other")) {
            String body = new ConsoleRequests(server.httpAddress(), "oli:p").get(page).json().toString();
            assertFalse(body.contains("locked") || body.contains("tree") || body.contains("bucket"), body);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"root", "ada"})
    void anUnreadableDirectoryMarksEveryTotalAboveIt(String user) throws Exception {
        open(user, "space?path=/nfs/team");
        browser.await(".parts tr", "lockedunreadableunknownunknown");
        browser.await(".usage .big", "in 3 filesincomplete");
        browser.await(".warning", "could not read 1 directory: /nfs/team/locked");
        open(user, user.equals("root") ? "space?path=/nfs" : "space?top=1");
        browser.await(".tile", "incomplete");
        assertEquals(List.of(user.equals("root") ? "teamincomplete" : "/nfs/teamincomplete"),
                browser.texts(".parts th:has(.incomplete)"));
        open(user, "space?by=owner");
        browser.await(".usage .big", "incomplete");
        open(user, "files");
        browser.await(".complete .listing tr:last-child .size", "incomplete");
        open(user, "space?path=/nfs/team/runs");
        browser.await(".complete .big", "in 2 files");
        assertEquals(List.of(), browser.texts(".incomplete, .warning"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/nfs/team", "/bucket"})
    void aSourceWithoutAccessTimesHasNoAgeByAccess(String path) throws Exception {
        open(path.equals("/bucket") ? "root" : "ada", "space?by=age&time=atime&path=" + path);
        browser.await(".parts tbody", "");
        assertEquals(List.of("Unknown"), browser.texts(".parts tbody th"));
        browser.click(".parts a", "Unknown");
        browser.await(".complete .found", path.equals("/bucket") ? "512 B in 1 file" : "3.0 MiB in 3 files");
    }

    @Test
    void accessTimesFollowTheNearestSource() throws Exception {
        LocalNamespace namespace = server.database().namespace();
        root.write("INSERT INTO files (path, atime) VALUES ('/earlier/cold', TIMESTAMP '2019-01-01 00:00:00')");
        namespace.apply(Mutation.SetAttr.refresh("default", inode(namespace, "/earlier/cold"), null,
                new SourceFacts(0, TEXT, "", 0, 0)), null);
        try {
            open("root", "space?by=age&time=atime&measure=files");
            browser.await(".parts tbody", "Over 3 years117%Unknown583%");
            browser.click(".parts a", "Over 3 years");
            assertFound("last accessed over 1,095 days ago", "earlier/cold");
            open("root", "files?owner=" + URLEncoder.encode(TEXT, UTF_8));
            assertFound("of the owner " + TEXT, "earlier/cold");
            assertEquals(List.of(TEXT + ":0"), browser.texts(".listing .owner"));
        } finally {
            root.write("DELETE FROM files WHERE path = '/earlier/cold'; DELETE FROM files WHERE path = '/earlier'");
        }
    }

    private static long inode(LocalNamespace namespace, String path) {
        return namespace.lookupPath("default", path.getBytes(UTF_8), false, 0).inode();
    }

    @Test
    void aPatternFindsFiles() throws Exception {
        open("ada", "files?path=/nfs/team");
        browser.fill("#search", "*.ckpt");
        browser.press("Enter");
        browser.await(".found", "*.ckpt");
        assertEquals(List.of("runs/Model.CKPT", "runs/old.ckpt"), browser.texts(".listing a"));
        browser.fill("#search", "runs/o*.{ckpt,pt}");
        browser.press("Enter");
        assertFound("runs/o*", "runs/old.ckpt");
        browser.fill("#search", "runs/model");
        browser.press("Enter");
        assertFound("“runs/model” in the path", "runs/Model.CKPT");
        open("uma", "files?search=*.ckpt");
        assertFound("3.0 MiB in 2 files", "nfs/team/runs/Model.CKPT", "nfs/team/runs/old.ckpt");
    }

    @Test
    void filtersFindFilesBySizeAgeAndOwner() throws Exception {
        open("ada", "files");
        browser.click("button", "Filters");
        browser.fill("#larger", "1.5 KiB");
        browser.press("Enter");
        assertFound("in your directories, of at least 1.5 KiB", "/nfs/team/runs/Model.CKPT", "/nfs/team/runs/old.ckpt");
        browser.fill("#owner", "daemon");
        browser.press("Enter");
        assertFound("of the owner daemon", "/nfs/team/runs/Model.CKPT");
        assertEquals(1, root.write(browser.texts(".offer pre").getFirst()).at("/results/0/rows").size());
        browser.click(".listing a", "Model");
        browser.await(".details", "daemon (uid 1)");
        browser.assertFitsAPhone();
        open("ada", "files?path=/nfs/team&older=365");
        assertFound("last modified over 365 days ago", "runs/old.ckpt");
        open("ada", "files?path=/nfs/team&newer=1&smaller=1m&owner=1");
        assertFound("1 KiB in 1 file", "ckpt.txt");
    }

    @Test
    void theNameOfAnOwnerFindsPushedFiles() throws Exception {
        LocalNamespace namespace = server.database().namespace();
        namespace.registerMount("pushes");
        Path folder = Files.createDirectory(directory.resolve("folder"));
        Files.writeString(folder.resolve("a"), "1");
        String[] login = {"--addr", server.grpcAddress(), "--user", "root", "--password-file",
                Files.writeString(directory.resolve("password"), "p").toString()};
        try {
            run(login, "mount", "set-storage", "pushes", "--posix-defaults=true", "--blob-store",
                    directory.resolve("blobs").toString());
            root.write(
                    """
                            INSERT INTO files (mount, path, type, uid) VALUES ('pushes', '/one', 'DIRECTORY', 1),
                              ('pushes', '/daemon', 'FILE', 1), ('pushes', '/other', 'FILE', 1), ('pushes', '/uma', 'FILE', 1000),
                              ('pushes', '/listed', 'FILE', 0), ('pushes', '/zero', 'FILE', 0)""");
            for (String name : List.of("daemon", "other", "listed")) {
                long inode = namespace.lookupPath("pushes", ("/" + name).getBytes(UTF_8), false, 0).inode();
                namespace.apply(Mutation.SetAttr.refresh("pushes", inode, null, new SourceFacts(0, name, "", 0, 0)),
                        null);
            }
            run(login, "push", folder.toString(), "/one/set", "--mount", "pushes", "--label", "v1");

            open("root", "files?mount=pushes&owner=daemon");
            assertFound("of the owner daemon", "daemon", "one/set/a");
            open("root", "files?mount=pushes&path=/one&owner=daemon");
            assertFound("1 B in 1 file", "set/a");
            open("root", "files?mount=pushes&owner=uma");
            assertFound("of the owner uma", "uma");
            // A list with names and without uids does not make the uid 0 that owner's.
            open("root", "files?mount=pushes&owner=listed");
            assertFound("of the owner listed", "listed");
            open("root", "space?mount=pushes&by=extension&measure=files&owner=daemon");
            browser.click(".complete .parts td .to-files", "1");
            assertFound("in 1 file", "daemon");
        } finally {
            namespace.retireMount("pushes");
        }
    }

    private static void run(String[] login, String... words) {
        CapturedRun.of(Stream.concat(Stream.of(words), Stream.of(login)).toArray(String[]::new)).expect(0);
    }

    @Test
    void aListingHasTheNamesOfOwners() throws Exception {
        open("ada", "files?path=/nfs/team");
        browser.await(".listing tr:first-child", "daemon:daemon");
    }

    @Test
    void directoriesSortByTheirVisibleSizes() throws Exception {
        open("root", "files?path=/nfs&sort=size&order=desc");
        browser.await(".listing tr:first-child", "3.0 MiB");
        assertEquals(List.of("team", "other", "lost+found"), browser.texts(".listing a"));
        browser.await(".listing tr:nth-child(2)", "1.0 MiB");
        open("uma", "files?path=/nfs&sort=size&order=desc");
        browser.await(".complete .listing tr:first-child", "3.0 MiB");
        assertTrue(browser.texts(".listing .size").get(1).endsWith("\u00a0B"), "uma may not list other/private");
        open("uma", "space?path=/nfs/other");
        browser.await(".parts tr", "privateno access");
        ConsoleRequests ada = new ConsoleRequests(server.httpAddress(), "ada:p");
        assertEquals("[null]",
                ada.get("sizes?inodes=" + inode(server.database().namespace(), "/nfs/other")).json().toString());
        for (String invalid : List.of("sizes", "sizes?inodes=1,x", "browse?sort=age", "browse?sort=size&after=x")) {
            assertEquals(400, root.get(invalid).status(), invalid);
        }
    }

    @Test
    void oneClickLeadsFromEachChartToItsFiles() throws Exception {
        String space = "space?path=/nfs/team";
        open("ada", space);
        browser.click(".complete .parts .to-files", "2");
        assertFound("3.0 MiB in 2 files", "Model.CKPT", "old.ckpt");
        open("ada", space + "/runs");
        browser.click(".complete a.tile", "Model");
        browser.await("section.details h2", "Model.CKPT");
        open("ada", space + "&by=owner");
        browser.click(".parts tr:first-child .share a", "");
        assertFound("of the owner daemon", "runs/Model.CKPT", "ckpt.txt");
        open("ada", space + "&by=group");
        browser.click(".parts tr:last-child .to-files", "1");
        assertFound("of the group root", "runs/old.ckpt");
        open("ada", space + "&by=extension");
        browser.click(".parts a", ".txt");
        assertFound("with the extension .txt", "ckpt.txt");
        open("ada", space + "&by=age&owner=root");
        browser.click(".parts a", "Over 3 years");
        assertFound("of the owner root", "runs/old.ckpt");

        String version = root.write("SELECT read_version FROM SNAPSHOT_SUBTREE('/nfs/team', label => "
                + literal("auto-2026-06-01-0000") + ")").at("/results/0/rows/0/0").asText();
        open("ada", space + "&since=" + version);
        browser.click(".complete .parts td .to-files", "3.0 MiB");
        assertFound("in 2 files", "Model.CKPT", "old.ckpt");
        browser.await("#version :checked", "auto-2026-06-01");
        open("ada", space);
        browser.click(".complete .growth .plot", "");
        assertFound("in 3 files", "runs/Model.CKPT", "runs/old.ckpt", "ckpt.txt");
        browser.await("#version :checked", "auto-2026-06-01");
    }

    @Test
    void unfinishedScansAreReported() throws Exception {
        LocalNamespace namespace = server.database().namespace();
        namespace.registerMount("scans");
        Path tree = Files.createDirectory(directory.resolve("renamed"));
        String[] command = {"import", tree.toString(), "--mount", "scans", "--path", "/scanned", "--addr",
                server.grpcAddress(), "--user", "root", "--password-file",
                Files.writeString(directory.resolve("password"), "p").toString()};
        try {
            Files.writeString(tree.resolve("a"), "1");
            CapturedRun.of(command).expect(0);
            open("root", "space?mount=scans");
            browser.await(".complete .big", "");
            assertEquals(List.of(), browser.texts(".incomplete"));
            namespace.sources().scan("scans", Namespace.ROOT_INODE,
                    new ScanStep.Begin("s3://b/", Import.Kind.IMPORT, new Sources.Identity(0, 0), false, false, false));
            open("root", "space?mount=scans&path=/scanned");
            browser.await(".complete:has(.big .incomplete) .warning", "No scan of / has finished yet");
            open("root", "sources");
            browser.await(".complete .source:has(.incomplete)", "is running, or was interrupted");
        } finally {
            namespace.retireMount("scans");
        }
    }
}
