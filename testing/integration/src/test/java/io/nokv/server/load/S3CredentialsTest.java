package io.nokv.server.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each source of AWS credentials, against one mock of S3, STS and SSO on loopback. The SDK reads its settings from the environment, so the
 * commands run in another process. That process has the mock as every endpoint and as its proxy, and no instance metadata service.
 */
@Tag(Tier.SYSTEM)
class S3CredentialsTest {
    private static final String EXPIRY = "2100-01-01T00:00:00Z";
    private static final String ROLE = "role_arn = arn:aws:iam::123456789012:role/";
    private static final String ACCOUNT = "sso_account_id = 123456789012\nsso_role_name = reader\n";

    @TempDir
    private Path home;

    /** The program that runs one import for each argument, and prints one line for each. */
    static final class Imports {
        private Imports() {}

        /** An argument is a list of options, or of system properties as NAME=VALUE. */
        public static void main(String[] cases) {
            for (String options : cases) {
                List<String> command = new ArrayList<>(List.of("import", "s3://bucket", "--data", "data"));
                List<String> properties = new ArrayList<>();
                for (String word : options.split(" ", -1)) {
                    if (word.startsWith("aws.")) {
                        String[] parts = word.split("=", 2);
                        System.setProperty(parts[0], parts[1]);
                        properties.add(parts[0]);
                    } else if (!word.isEmpty()) {
                        command.add(word);
                    }
                }
                CapturedRun run = CapturedRun.of(command.toArray(String[]::new));
                System.out.println("RESULT " + run.code() + " " + run.err().replace('\n', ' '));
                properties.forEach(System::clearProperty);
            }
        }
    }

    /** S3 rejects every request with the access key and the region that have signed it. */
    private static void handle(HttpExchange exchange) throws IOException {
        String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String signer = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"))
                .replaceFirst(".*Credential=(\\w+)/\\d+/([\\w-]+)/.*", "$1@$2");
        String path = exchange.getRequestURI().getPath();
        if (path.equals("/federation/credentials")) {
            reply(exchange,
                    """
                            {"roleCredentials": {"accessKeyId": "%s", "secretAccessKey": "s", "sessionToken": "t", "expiration": %d}}
                            """
                            .formatted(exchange.getRequestHeaders().getFirst("x-amz-sso_bearer_token"),
                                    Instant.parse(EXPIRY).toEpochMilli()));
        } else if (path.equals("/container")) {
            reply(exchange, """
                    {"AccessKeyId": "container", "SecretAccessKey": "s", "Token": "t", "Expiration": "%s"}
                    """.formatted(EXPIRY));
        } else if (form.contains("Action=AssumeRoleWithWebIdentity") && form.contains("WebIdentityToken=jwt")) {
            assumed(exchange, "AssumeRoleWithWebIdentity", "web");
        } else if (form.contains("Action=AssumeRole&") && form.contains("reader") && signer.startsWith("keys@")) {
            assumed(exchange, "AssumeRole", "role");
        } else if (form.contains("Action=")) {
            S3Server.send(exchange, 403, ("<ErrorResponse><Error><Code>AccessDenied</Code><Message>not allowed to "
                    + "assume this role</Message></Error></ErrorResponse>").getBytes(UTF_8));
        } else {
            S3Server.error(exchange, 403, "SignedBy:" + signer);
        }
    }

    private static void assumed(HttpExchange exchange, String action, String key) throws IOException {
        reply(exchange,
                """
                        <%1$sResponse><%1$sResult><Credentials><AccessKeyId>%2$s</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
                        <SessionToken>t</SessionToken><Expiration>%3$s</Expiration></Credentials></%1$sResult></%1$sResponse>
                        """
                        .formatted(action, key, EXPIRY));
    }

    private static void reply(HttpExchange exchange, String body) throws IOException {
        S3Server.send(exchange, 200, body.getBytes(UTF_8));
    }

    private void writeProfiles() throws Exception {
        Path cache = Files.createDirectories(home.resolve(".aws/sso/cache"));
        for (Map.Entry<String, String> login : Map.of("https://sso.invalid/a", "legacy", "work", "session")
                .entrySet()) {
            byte[] digest = MessageDigest.getInstance("SHA-1").digest(login.getKey().getBytes(UTF_8));
            Files.writeString(cache.resolve(HexFormat.of().formatHex(digest) + ".json"),
                    "{\"accessToken\": \"" + login.getValue() + "\", \"expiresAt\": \"" + EXPIRY + "\"}");
        }
        Files.writeString(home.resolve("token"), "jwt");
        String keys = "aws_access_key_id = keys\naws_secret_access_key = s\n";
        Files.writeString(home.resolve("roles"), "[keys]\n" + keys + "[default]\nregion = eu-north-1\n" + ROLE
                + "reader\nsource_profile = keys\n");
        StringBuilder config = new StringBuilder(
                "[sso-session work]\nsso_start_url = https://sso.invalid/b\nsso_region = eu-west-1\n");
        Map.of("keys", keys, "role", ROLE + "reader\nsource_profile = keys\n",
                "denied", ROLE + "admin\nsource_profile = keys\n",
                "orphan", ROLE + "reader\nsource_profile = absent\n",
                "web", ROLE + "reader\nweb_identity_token_file = " + home.resolve("token") + "\n",
                "notoken", ROLE + "reader\nweb_identity_token_file = " + home.resolve("absent") + "\n",
                "legacy", ACCOUNT + "sso_start_url = https://sso.invalid/a\nsso_region = eu-west-1\n",
                "loggedout", ACCOUNT + "sso_start_url = https://sso.invalid/c\nsso_region = eu-west-1\n",
                "session", ACCOUNT + "sso_session = work\n")
                .forEach((name, body) -> config.append("[profile " + name + "]\nregion = eu-west-1\n" + body));
        Files.writeString(home.resolve(".aws/config"), config);
    }

    private List<String> run(int port, List<String> cases) throws Exception {
        Jvm jvm = Jvm.of(Imports.class).with("-Duser.home=" + home, "-Dhttp.nonProxyHosts=127.0.0.1");
        for (String scheme : List.of("http", "https")) {
            jvm = jvm.with("-D" + scheme + ".proxyHost=127.0.0.1", "-D" + scheme + ".proxyPort=" + port);
        }
        ProcessBuilder builder = jvm.command(cases).directory(home.toFile());
        builder.environment().clear();
        builder.environment().putAll(Map.of("HOME", home.toString(), "AWS_EC2_METADATA_DISABLED", "true",
                "AWS_ENDPOINT_URL", "http://127.0.0.1:" + port));
        return ChildProcess.run(builder).lines().filter(line -> line.startsWith("RESULT ")).toList();
    }

    @Test
    void eachSourceSignsRequestsOrFailsWithAClearMessage() throws Exception {
        writeProfiles();
        HttpServer mock = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        mock.createContext("/", S3CredentialsTest::handle);
        mock.start();
        try {
            int port = mock.getAddress().getPort();
            String container = "aws.containerCredentialsFullUri=http://127.0.0.1:" + port + "/container";
            List<Map.Entry<String, String>> cases = List.of(Map.entry("--profile keys", "SignedBy:keys@eu-west-1"),
                    Map.entry("--profile keys --region us-west-2", "SignedBy:keys@us-west-2"),
                    Map.entry("--profile role", "SignedBy:role@eu-west-1"),
                    Map.entry("aws.profile=role", "SignedBy:role@eu-west-1"),
                    Map.entry("--credentials-file roles", "SignedBy:role@eu-north-1"),
                    Map.entry("--profile web", "SignedBy:web@eu-west-1"),
                    Map.entry("aws.webIdentityTokenFile=" + home.resolve("token")
                            + " aws.roleArn=arn:aws:iam::123456789012:role/reader aws.region=ap-south-1",
                            "SignedBy:web@ap-south-1"),
                    Map.entry("--profile legacy", "SignedBy:legacy@eu-west-1"),
                    Map.entry("--profile session", "SignedBy:session@eu-west-1"),
                    Map.entry(container, "SignedBy:container@us-east-1"),
                    Map.entry("aws.accessKeyId=own aws.secretAccessKey=s aws.profile=role", "SignedBy:own@eu-west-1"),
                    Map.entry("--no-sign-request", "SignedBy:null"),
                    Map.entry("aws.profile=denied " + container, "from the profile denied: not allowed to assume"),
                    Map.entry("--profile orphan", "cannot get credentials from the profile orphan"),
                    Map.entry("--profile notoken", home.resolve("absent").toString()),
                    Map.entry("--profile loggedout", "run aws sso login"),
                    Map.entry("--profile typo", "the AWS profile typo does not exist"),
                    Map.entry("", "no AWS credentials were found"));
            List<String> results = run(port, cases.stream().map(Map.Entry::getKey).toList());
            assertEquals(cases.size(), results.size(), results.toString());
            for (int i = 0; i < cases.size(); i++) {
                String result = results.get(i);
                assertTrue(result.startsWith("RESULT 1 ") && result.contains(cases.get(i).getValue())
                        && !result.contains("unexpected failure"), cases.get(i) + " in\n" + String.join("\n", results));
            }
        } finally {
            mock.stop(0);
        }
    }
}
