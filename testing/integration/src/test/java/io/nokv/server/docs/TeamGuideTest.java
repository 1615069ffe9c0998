package io.nokv.server.docs;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.Programs;
import io.nokv.server.process.ClassArchive;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Minio;
import io.nokv.testing.Tier;
import io.nokv.testing.team.Host;
import io.nokv.testing.team.TestBed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the team guide on six hosts. Only its placeholders are replaced. */
@Tag(Tier.CLUSTER)
final class TeamGuideTest {
    private static final Pattern HOST = Pattern.compile("db\\d|ada|ben");

    private final Page page = Page.of("docs/guides/team.md");
    private final Deque<String> steps = new ArrayDeque<>(page.headings(2));
    private final Map<String, Host> hosts = new HashMap<>();
    /** The latest cd command of each host. */
    private final Map<Host, String> directories = new HashMap<>();
    private final List<ChildProcess> running = new ArrayList<>();
    /** The output of all commands so far, from which the placeholders are filled in. */
    private final StringBuilder output = new StringBuilder();

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    @Tag(Tier.SLOW)
    void aProjectServesATeamGrowsAndIsRestored(@TempDir Path directory) throws Exception {
        Programs.require("Python's libraries", "/usr/bin/python3", "-c", "import grpc, google.protobuf, fsspec");
        Programs.require("fuse3", "fusermount3", "-V");
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            List<Host> nodes = List.of(bed.add("db1"), bed.add("db2"), bed.add("db3"));
            Host first = nodes.getFirst();
            Host bucket = bed.addObjectStore("team");
            Host ada = bed.add("ada");
            Host ben = bed.add("ben");
            Stream.concat(nodes.stream(), Stream.of(ada, ben)).forEach(host -> hosts.put(host.name(), host));

            follow("Secure");
            follow("Invite");
            follow("Log in");
            assertEquals(2, follow("Work").replace("\"", "").lines().filter("rows.txt,488894"::equals).count());
            assertRows(ada, "cat work/samples/more.txt", ben);
            assertReadsFilesOf(ada, ben);
            assertPrivateFilesStayPrivate(ada, ben);
            String console = "curl -sS --cacert " + printed("(/home/ben/.*\\.crt)") + " -u ben:"
                    + printed("--user ben --fingerprint .*\n *(.*)")
                    + " https://10.0.0.1:9101/console/api/content?path=/vision/token";
            assertContains("is private to user ada", ben.run(console));
            assertContains("NOT_FOUND", ben.attempt("python3 -c 'import nokv; nokv.Client().mkdir(\"/other\")'").err());

            follow("bucket");
            first.run("rm -r project/nokv-data-blobs");
            assertReadsFilesOf(ben, ada);
            ada.run("cp samples/rows.txt vision/moved.txt");
            assertRows(ben, "nokv pull /vision/samples@v1 moved >&2; cat moved/rows.txt", ada);
            ada.run("fusermount3 -u vision");
            ben.run("fusermount3 -u vision");
            running.stream().skip(1).forEach(Host::kill);

            assertFalse(follow("three nodes").contains("depend on"));
            assertContains("is private to user ada", ben.attempt(python("key")).err());
            follow("Back up");
            Host.kill(running.getFirst());
            first.run("rm -r project .aws node.tar");
            directories.remove(first);
            assertRows(ben, python("moved.txt"), ada);

            Stream.concat(nodes.stream().skip(1), Stream.of(bucket)).forEach(Host::powerOff);
            follow("Restore");
            assertEquals("['mine', 'v1', 'v2']\nrows.txt\n", ben.run(
                    "python3 -c 'import nokv; print(sorted(one.label for one in nokv.Client().snapshots()))'; ls restored-v1"));
            assertRows(ben, "cat restored-v1/rows.txt", ada);
            assertRows(ben, "cat restored-v2/rows.txt", ada);
            assertRows(ben, "cat restored-v2/more.txt", ben);
            assertRows(ada, python("moved.txt"), ada);
            assertContains("is private to user ada", ben.attempt(python("key")).err());
            assertEquals(List.of(), List.copyOf(steps));
        }
    }

    /** Writes secrets through a mount, and requests them through each client of a colleague. */
    private static void assertPrivateFilesStayPrivate(Host author, Host colleague) throws IOException {
        author.run(
                "cd vision; mkdir -p keys/sub; cp ../samples/rows.txt keys/sub/open; (umask 077; cp ../samples/rows.txt key; echo secret > token)");
        // The colleague's mount now has a lease on the inner directory.
        colleague.run("ls vision/keys/sub");
        assertContains("Permission denied", colleague.attempt("cat vision/key").err());
        author.run("chmod 700 vision/keys");
        for (String file : List.of("key", "token", "keys/sub/open")) {
            for (String command : List.of("cat vision/" + file, "echo >> vision/" + file, "chmod 644 vision/" + file,
                    python(file),
                    "curl -fsS -K s3.curl https://10.0.0.1:9000/vision/" + file)) {
                Host.Result result = colleague.attempt(command);
                assertEquals("", result.out(), command);
                assertNotEquals(0, result.code(), command);
            }
        }
        assertRows(author, "cat vision/keys/sub/open", author);
        assertRows(author, "curl -fsS -K s3.curl https://10.0.0.1:9000/vision/key", author);
        String listing = colleague.run("curl -fsS -K s3.curl 'https://10.0.0.1:9000/vision?list-type=2'");
        assertContains("<Key>key</Key>", listing);
        assertFalse(listing.contains("keys/sub"), listing);
        assertContains("key," + author.name(),
                colleague.run("nokv sql --format csv -e \"SELECT name, creator FROM files WHERE path = '/vision/key'\"")
                        .replace("\"", ""));

        assertContains("despite their private mode: ., notes", author.run(
                "(umask 077; mkdir work/mine; echo shared > work/mine/notes); ! nokv track work/mine /vision/mine --label mine 2>&1"));
        author.run("nokv track work/mine /vision/mine --label mine --accept");
        // The mount shows that the grantees can read and change a pushed file.
        assertEquals("660\nshared\n", colleague.run("stat -c %a vision/mine/notes; cat vision/mine/notes"));
    }

    /** Reads each file through another interface than the one that wrote it. */
    private static void assertReadsFilesOf(Host reader, Host author) throws IOException {
        assertRows(reader, "cat vision/" + author.name() + "-s3.txt", author);
        assertRows(reader, "curl -fsS -K s3.curl https://10.0.0.1:9000/vision/" + author.name() + "-python.txt",
                author);
        assertRows(reader, python(author.name() + "-fuse.txt"), author);
    }

    private static String python(String file) {
        return "python3 -c \"import fsspec, sys; sys.stdout.buffer.write(fsspec.filesystem('nokv').cat('/default/vision/"
                + file + "'))\"";
    }

    private static void assertRows(Host reader, String command, Host author) throws IOException {
        assertEquals(author.run("sha256sum < samples/rows.txt"), reader.run(command + " | sha256sum"), command);
    }

    /** Runs the next step, and returns its output. */
    private String follow(String title) throws IOException, InterruptedException {
        String heading = steps.remove();
        assertContains(title, heading);
        int start = output.length();
        for (Page.Block block : page.section(heading).blocks()) {
            List<String> lines = block.text().lines().toList();
            List<Host> named = HOST.matcher(lines.getFirst().toLowerCase(Locale.ROOT)).results()
                    .map(name -> hosts.get(name.group())).toList();
            assertFalse(named.isEmpty(), "no host in line " + block.line());
            for (Host host : named) {
                for (String line : lines.subList(1, lines.size())) {
                    System.out.println(Instant.now() + " " + host.name() + "$ " + line);
                    output.append(run(host, fillIn(host, line)));
                }
            }
        }
        return output.substring(start);
    }

    private String fillIn(Host host, String line) {
        if (line.endsWith("FINGERPRINT")) {
            String start = line.replace("NAME", host.name()).replace("FINGERPRINT", "");
            return start + printed(Pattern.quote(start) + "(.*\n.*)").replace("\n", " <<< ");
        } else if (line.contains("KEY_ID")) {
            return line.replace("KEY_ID:KEY_SECRET", printed(host.name() + " +(NK\\w+ +\\w+)").replaceAll(" +", ":"))
                    .replace("CA_FILE", printed("(/home/" + host.name() + "/.*\\.crt)"));
        }
        return line.replace("ADDRESS", host.address()).replace("ACCESS_KEY", Minio.ACCESS_KEY).replace("SECRET_KEY",
                Minio.SECRET_KEY);
    }

    private String printed(String pattern) {
        Matcher found = Pattern.compile(pattern).matcher(output);
        assertTrue(found.find(), () -> pattern + " is not in: " + output);
        return found.group(1);
    }

    private String run(Host host, String line) throws IOException, InterruptedException {
        String script = directories.getOrDefault(host, "") + "\n" + line;
        if (line.startsWith("cd ")) {
            directories.put(host, line);
        } else if (line.startsWith("tar xf ")) {
            Objects.requireNonNull(hosts.get("db1")).copyTo(host, "node.tar");
        } else if (line.endsWith(" &")) {
            running.add(host.start(script.substring(0, script.length() - 1)));
            return running.getLast().awaitLine("") + "\n";
        } else if (line.equals("nokv cluster status")) {
            return Await.value("three replicas", () -> host.attempt(script),
                    status -> status.out().contains("1 more of its nodes may fail")).out();
        }
        return host.run(script);
    }
}
