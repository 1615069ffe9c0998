package io.nokv.server.team;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.Programs;
import io.nokv.server.cli.UserShell;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.project.PrivateFiles;
import io.nokv.server.project.Project;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.tls.CertificateFiles;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands secure, user invite and login, and the clients that use their files. */
@Tag(Tier.SYSTEM)
final class SecuredProjectTest {
    private static final String WHO = "SELECT current_user";

    @TempDir
    private Path top;

    private UserShell owner;
    private UserShell ada;
    private @Nullable LocalServer server;
    private String url = "";

    @BeforeEach
    void createProject() throws IOException {
        owner = account("owner").cd("project");
        ada = account("ada");
        owner.ok("init");
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    private UserShell account(String name) throws IOException {
        return UserShell.at(Files.createDirectories(top.resolve(name)));
    }

    private NokvConfig config() {
        return Project.read(owner.directory()).layers().config();
    }

    private void serve() {
        int http = HeldPorts.reserve();
        owner = owner.with("NOKV_HTTP_PORT", Integer.toString(http));
        server = LocalServer.start(owner.file("nokv-data"),
                config().withPorts("127.0.0.1", 0, 0, http).withPostgresPort(0));
        url = "nokv://" + server.grpcAddress().replace("127.0.0.1", "localhost");
    }

    /** Returns the login command and the password. */
    private List<String> serveAndInvite() {
        owner.ok("secure --host localhost");
        serve();
        return owner.ok("user invite ada --path /teams/vision").out().replace("nokv login", "login").lines().skip(1)
                .toList();
    }

    private Path otherProjectsSecrets() throws IOException {
        UserShell other = account("other");
        other.ok("init");
        other.ok("secure --host localhost");
        return other.file("nokv-secrets");
    }

    private static String python(UserShell shell, String code) throws Exception {
        return ChildProcess.run(shell.with("PYTHONPATH", SourceTree.resolve("clients/python/src").toString())
                .prepare(new ProcessBuilder(Programs.python("grpc, google.protobuf, fsspec"), "-Bc", """
                        import fsspec, nokv
                        fsspec.register_implementation("nokv", "nokv.filesystem.NokvFileSystem", clobber=True)
                        """ + code))).strip();
    }

    @Test
    void neitherGitNorAPushTakesTheSecrets() throws Exception {
        Files.writeString(owner.file(".gitignore"), "!*.key\n", StandardOpenOption.APPEND);
        owner.ok("secure --host db.example");
        owner.copy("nokv-secrets", "copy");
        String selected = ChildProcess
                .run(owner.prepare(new ProcessBuilder("sh", "-ec", "rm -r copy/.git; git init -q; git add -An")))
                + owner.ok("push ./ /all --dry-run").out();
        assertContains("nokv.json", selected);
        assertFalse(selected.matches("(?s).*(secrets|\\.key|\\.password).*"), selected);
        owner.fails(1, "NoKV stores its own data", "push ./nokv-secrets /keys --label v1");
    }

    @Test
    void anExistingCertificateAndUsersStayAndItsKeyIsNotPushed() throws IOException {
        Path other = otherProjectsSecrets();
        for (String file : List.of("server.crt", "server.key")) {
            Files.copy(other.resolve(file), owner.file(file));
        }
        Files.writeString(owner.file("nokv.json"),
                "{\"tls\": {\"certificate\": \"server.crt\", \"key\": \"server.key\"}}");
        owner.withInput("secret", "user create root --superuser").expect(0);
        String selected = owner.ok("push ./ /all --dry-run").out();
        assertTrue(selected.contains("server.crt") && !selected.contains("server.key"), selected);
        owner.fails(2, "your own certificate", "secure --host db");
        owner.ok("secure");
        assertTrue(Files.readAllLines(owner.file(".gitignore")).contains("/server.key"));
        serve();
        owner.withInput("secret", "login " + url + " --user root --sslrootcert " + other.resolve("ca.crt")).expect(0);
        assertEquals("root", owner.sql(WHO));
    }

    @Test
    void securingKeepsCommentsAndClosesTheStorage() throws IOException {
        Files.writeString(owner.file("nokv.json"), """
                // {é
                { "listen": "127.0.0.1" /* here */, "insecure": true, "tls": {}, "backup": {"destination": "backups"} }
                """);
        List<String> directories = List.of("backups", "nokv-data", "nokv-data-blobs");
        for (String name : directories) {
            Files.setPosixFilePermissions(owner.cd(name).directory(), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        owner.fails(2, "--host", "secure");
        owner.fails(2, "without a port", "secure --host db:8090");
        owner.fails(1, "nokv secure", "user invite ada --path /");
        ada.fails(2, "nokv init", "secure --host db");
        assertFalse(Files.exists(owner.file("nokv-secrets")));
        owner.ok("secure --host db.example,2001:db8::1");
        assertContains("\"0.0.0.0\" /* here */, \"insecure\": false,", Files.readString(owner.file("nokv.json")));
        assertContains("\"dataPages\" : \"all\"", Files.readString(owner.file("nokv.json")));
        for (String name : directories) {
            assertTrue(PrivateFiles.isPrivate(owner.file(name)), name);
        }
        assertContains("nokv login nokv://db.example:8090/default", owner.ok("user invite ada --path /").out());
    }

    @Test
    void anotherRunCompletesOrRenewsWithTheSameFingerprint() throws IOException {
        serve();
        owner.fails(3, "stop the server", "secure --host localhost");
        stop();
        String unsecured = Files.readString(owner.file("nokv.json"));
        String fingerprint = owner.ok("secure --host localhost").out().lines().toList().getLast();
        Files.writeString(owner.file("nokv.json"), unsecured);
        Files.delete(owner.file("nokv-secrets/server.crt"));
        assertContains(fingerprint, owner.ok("secure --host db1").out());
        serve();
        String renewed = owner.ok("secure --host db2").out();
        assertContains(fingerprint, renewed);
        assertContains("db1, localhost, 127.0.0.1, db2 until", renewed);
        assertEquals("admin", owner.sql(WHO));
        Files.delete(owner.file("nokv-secrets/ca.key"));
        owner.fails(1, "ca.key is missing", "secure");
    }

    @Test
    void aPackagedServerIsSecuredWithItsConfiguration() throws IOException {
        Path data = Files.createDirectories(top.resolve("var/lib/nokv"));
        Path config = Files.writeString(Files.createDirectory(top.resolve("etc")).resolve("nokv.json"), Files
                .readString(SourceTree.resolve("build-tools/package/nokv.json"))
                .replace("/var/lib/nokv", data.toString()));
        Path blobs = Files.createDirectory(top.resolve("var/lib/nokv-blobs"));
        boolean isRoot = (int) Files.getAttribute(data, "unix:uid") == 0;
        if (isRoot) {
            Files.setAttribute(data, "unix:uid", 4321);
            Files.setAttribute(blobs, "unix:uid", 4321);
        }
        ada.fails(2, "--config", "secure --host localhost");
        String first = ada.ok("secure --host localhost --config " + config).out();
        assertContains("Restart the server", first);
        try (Stream<Path> files = Files.list(data)) {
            assertEquals(0, files.count(), "the command does not open the database");
        }

        server = LocalServer.start(data,
                ConfigFile.find(config, top).withPorts("127.0.0.1", 0, 0, 0).withPostgresPort(0));
        Path secrets = top.resolve("etc/nokv-secrets");
        ada.withInput(Files.readString(secrets.resolve("admin.password")), "login nokv://" + server.grpcAddress()
                + " --user admin --sslrootcert " + secrets.resolve("ca.crt")).expect(0);
        assertContains(first.lines().toList().getLast(), ada.ok("secure --host 127.0.0.2 --config " + config).out());
        assertEquals("admin", ada.sql(WHO));
        assertContains("--fingerprint", ada.ok("user invite ben --path /vision").out());
        for (String file : List.of("server.crt", "server.key", "admin.password", "ca.key")) {
            assertTrue(PrivateFiles.isPrivate(secrets.resolve(file)), file);
            assertEquals(Files.getOwner(file.equals("ca.key") ? config : data), Files.getOwner(secrets.resolve(file)),
                    file);
        }
        assertEquals(isRoot, !PrivateFiles.isPrivate(secrets));
    }

    @Test
    void aBrowserIsToldToTrustOnlyTheServersOwnCertificate() throws IOException {
        String output = owner.ok("secure --host localhost").out();
        X509Certificate own = CertificateFiles.read(owner.file("nokv-secrets/server.crt")).getFirst();
        assertContains(CertificateFiles.fingerprint(own).substring("sha256:".length()) + ", and never install the CA",
                output);
        assertEquals(-1, own.getBasicConstraints(), "it cannot vouch for another site");
        assertContains("Never add the project's CA to a browser",
                Files.readString(SourceTree.resolve("docs/guides/team.md")));
    }

    @Test
    void aLoginIsVerifiedStoredAndUsed() throws Exception {
        List<String> invitation = serveAndInvite();
        String login = invitation.getFirst();
        String password = invitation.getLast();
        assertContains("no credentials were sent",
                ada.withInput(password, login.replaceFirst("sha256:.*", "0".repeat(64))).expect(1).err());
        assertContains("--fingerprint", ada.withInput(password, "login " + url + " --user ada").expect(2).err());
        assertContains("authentication failed", ada.withInput("wrong", login).expect(1).err());
        ada.fails(1, "no default login", "logout");

        ada.withInput(password, login).expect(0);
        assertEquals("ada", ada.sql(WHO));
        ada.ok("mount list --addr " + url.substring("nokv://".length()));
        assertEquals("admin", ada.with("NOKV_USER", "admin")
                .with("NOKV_PASSWORD", Files.readString(owner.file("nokv-secrets/admin.password")).strip()).sql(WHO));
        ada.fails(2, "needs --password-file", "mount list --user admin");
        assertEquals("True", python(ada, "nokv.Client().mkdir('/teams/vision/a'); print(fsspec.open('" + url
                + "/default').fs.exists('/default/teams/vision/a'))"));
        assertEquals("True", python(owner, "print(nokv.Client().exists('/teams/vision/a'))"));
        // Another name of the same server stands for a host that must not receive the password.
        ada.fails(1, "a user name and a password are required", "mount list --sslmode require --url " + url + ","
                + url.replace("nokv://localhost", "127.0.0.1"));

        Path stored = ada.file(".config/nokv/logins/" + url.replace("nokv://localhost:", "localhost_") + ".json");
        assertTrue(PrivateFiles.isPrivate(stored));
        Files.writeString(stored,
                Files.readString(stored).replaceFirst("\\w+\\.crt", otherProjectsSecrets() + "/ca.crt"));
        for (String weaker : List.of("sslmode=require", "sslrootcert=" + owner.file("nokv-secrets/ca.crt"))) {
            ada.fails(3, "cannot be reached", "user list --url " + url + "?" + weaker);
        }
        Files.setPosixFilePermissions(stored, PosixFilePermissions.fromString("rw-r--r--"));
        ada.fails(2, "chmod 600", "mount list");
        ada.ok("logout");
        assertFalse(Files.exists(stored));
        assertContains("the default outside a project", ada.run("status").out());
    }

    @Test
    void changingTheOwnPasswordKeepsTheStoredLoginValid() throws IOException {
        List<String> invitation = serveAndInvite();
        ada.withInput(invitation.getLast(), invitation.getFirst()).expect(0);
        ada.withInput("chosen", "user password ada").expect(0);
        assertEquals("ada", ada.sql(WHO));
        owner.withInput("second", "user password admin").expect(0);
        owner.withInput("reset", "user password ada").expect(0);
        assertEquals("second\n", Files.readString(owner.file("nokv-secrets/admin.password")));
        ada.fails(1, " at " + url.substring("nokv://".length()) + " failed", "mount list");

        owner.withInput("second", invitation.getFirst().replace("--user ada", "--user admin")).expect(0);
        owner.withInput("third", "user password admin").expect(0);
        assertEquals("admin", owner.sql(WHO));
    }

    @Test
    void aFailedInvitationChangesNoUser() {
        serveAndInvite();
        String users = owner.ok("user list").out();
        owner.fails(1, "ada", "user invite ada --path /other");
        owner.fails(1, "missing", "user invite ben --path /missing --read-only");
        owner.fails(2, "absolute", "user invite ben --path vision");
        assertEquals(users, owner.ok("user list").out());
    }

    @Test
    void aFolderDoesNotDependOnTheCaFileOfItsAuthor() throws IOException {
        String password = serveAndInvite().getLast();
        ada = ada.with("NOKV_USER", "ada").with("NOKV_PASSWORD", password);
        Files.copy(owner.file("nokv-secrets/ca.crt"), ada.file("ca.crt"));
        Files.writeString(ada.cd("data").file("file"), "text");
        ada.ok("push ./data /teams/vision/data --label v1 --sslrootcert ./ca.crt --url " + url);
        ada.cd("data").ok("pull");
        String target = Files.readString(ada.file("data/.nokv-push-target"));
        String earlier = target.replace("verify-full", "verify-full&sslrootcert=" + ada.file("gone.crt"));
        Files.delete(ada.file("ca.crt"));
        for (String text : List.of(target, earlier)) {
            UserShell laptop = account("laptop" + text.length()).with("NOKV_USER", "ada")
                    .with("NOKV_PASSWORD", password).cd("data");
            Files.writeString(laptop.file(".nokv-push-target"), text);
            laptop.fails(2, "not accepted", "pull");
            laptop.ok("pull --accept --sslrootcert " + owner.file("nokv-secrets/ca.crt"));
            assertEquals("text", Files.readString(laptop.file("file")));
        }
        assertFalse(target.contains("sslrootcert"), target);
    }

    @Test
    void theAuthorityOfClientsNeedNotHaveSignedTheServer() throws Exception {
        owner.ok("secure --host localhost");
        Files.writeString(owner.file("nokv.json"),
                Files.readString(owner.file("nokv.json")).replace("nokv-secrets/ca.crt",
                        otherProjectsSecrets() + "/ca.crt"));
        serve();
        assertEquals("admin", owner.sql(WHO));
        owner.ok("mount list");
        assertEquals("True", python(owner, "print(nokv.Client().exists('/'))"));
    }

    @Test
    void aPythonUrlTakesTheSettingsOfTheVariableWithItsHost() throws Exception {
        String password = serveAndInvite().getLast();
        assertEquals("True", python(ada.with("NOKV_URL", url + "?sslrootcert=" + owner.file("nokv-secrets/ca.crt"))
                .with("NOKV_USER", "ada").with("NOKV_PASSWORD", password),
                "print(fsspec.open('" + url + "/default').fs.exists('/default/teams/vision'))"));
    }

    @Test
    void theDoctorLogsInAndWarnsOfWhatItCannotCheck() {
        String password = serveAndInvite().getLast();
        String denied = owner.with("NOKV_USER", "ada").with("NOKV_PASSWORD", password).run("doctor").out();
        assertContains("warning  blobs: not checked", denied);
        owner.sql("ALTER USER ada SUPERUSER");
        String checked = owner.with("NOKV_USER", "ada").with("NOKV_PASSWORD", password).run("doctor").out();
        assertFalse(checked.contains("not checked"), checked);
    }
}
